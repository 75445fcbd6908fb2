import { pinoLog, type ServeOptions } from '@tickmesh/server'
import { BotSwarm } from '../../../../tickmesh/src/commands/cluster/bot-swarm.ts'

/** Lets the bots of `file` play on a server. Their problems go to the terminal, or else into the log, as JSON. */
export function startBots(file: string, url: string, count: number, { logLevel }: ServeOptions): BotSwarm | undefined {
  if (count === 0) return undefined
  const log = pinoLog(logLevel === undefined ? {} : { level: logLevel })
  return new BotSwarm({ file, urls: [url], count, sendsMessages: false }, (message) =>
    process.stderr.isTTY ? console.error(`[bots] ${message}`) : log({ level: 'warn', event: 'bots', message }),
  )
}

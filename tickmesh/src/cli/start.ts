/** `tickmesh start`: serves the built game and its page on one port. It needs neither Vite nor the sources. */
import { availableParallelism } from 'node:os'
import { takeFlags } from '@tickmesh/server/advanced'
import { settingsHelp } from '@tickmesh/server/authors'
import { builtFolders, startOptions } from '../project/built-game.ts'
import { builtVariable } from '../project/env-files.ts'
import { pageUrl } from '../project/page-url.ts'
import { ProjectError } from '../project/project-error.ts'
import { startBuilt } from '../project/start-built.ts'
import { SUPERVISED } from '../shards/messages.ts'
import { stopWithNpm } from './stop-with-npm.ts'

/** During a release, twice as many run. */
const MAX_SHARDS = 24

const HELP = `  tickmesh start [flags]

  Serves what was built. The port is 8080 by default. \`options\` of src/server.ts hold where no flag or variable is given.

    --shards auto|N               runs a process for each core, or N, behind the one port. They continue each other's
                                  matches, and SIGHUP releases a new build while people play

${settingsHelp()}
`

export async function run(given: readonly string[]): Promise<number> {
  if (given.includes('--help')) {
    console.log(HELP)
    return 0
  }
  if (process.env[SUPERVISED] !== undefined) return (await import('../shards/supervised.ts')).runSupervised(given)
  const { flag, args } = takeShards(given)
  const build = builtFolders()
  const shards = flag || builtVariable(build.server, 'TICKMESH_SHARDS')
  if (shards) {
    const count = shardCount(shards, flag ? '--shards' : 'The variable TICKMESH_SHARDS')
    const { serveOnAllCores } = await import('../shards/all-cores.ts')
    stopWithNpm()
    return serveOnAllCores(count, args, sayWhere)
  }
  let host: string | undefined
  const server = await startBuilt({
    args,
    build,
    settings(own) {
      const options = startOptions(own, args, process.env)
      host = options.host
      return options
    },
  })
  stopWithNpm()
  sayWhere(pageUrl(server.url, build.page), host)
  return await new Promise<never>(() => {})
}

function sayWhere(page: string, host: string | undefined): void {
  console.log(`The game is at ${page}`)
  if (host === undefined) console.log('All computers of this network can reach it. To keep them out: --host localhost')
}

/** Separates `--shards` from the flags of a server. */
export function takeShards(given: readonly string[]): { flag: string | undefined; args: readonly string[] } {
  try {
    const { values, rest } = takeFlags(given, { shards: { type: 'string' } })
    return { flag: values.shards, args: rest }
  } catch {
    throw new ProjectError(`--shards needs a value. Write --shards auto, or a number from 1 to ${MAX_SHARDS}.`)
  }
}

function shardCount(text: string, from: string): number {
  // A single shard would have no standby.
  if (text.toLowerCase() === 'auto') return Math.max(2, Math.min(MAX_SHARDS, availableParallelism()))
  if (/^[1-9]\d*$/.test(text) && Number(text) <= MAX_SHARDS) return Number(text)
  throw new ProjectError(`${from} is "${text}", but must be auto, or a whole number from 1 to ${MAX_SHARDS}.`)
}

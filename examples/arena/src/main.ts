/** `npm start`: serves the arena's page and runs its rooms. The bots run in a process of their own. */

import { fileURLToPath } from 'node:url'
import { readSettings, type ServeOptions, serve, settingsHelp, stopOnSignals } from '@tickmesh/server'
import { takeFlags } from '@tickmesh/server/internal'
import { NetError } from '@tickmesh/shared'
import { type PageOptions, servePage } from 'tickmesh/server'
import { readCount } from '../../../tickmesh/src/commands/command-line.ts'
import { builtPage } from '../../../tickmesh/src/project/load-built-game.ts'
import { builtExample } from '../../build-example.ts'
import { startBots } from './bots/start-bots.ts'
import { problemOf } from './command-line.ts'
import { arena } from './game.ts'
import { serveRecordings } from './replay/recordings.ts'
import { arenaRules } from './rules.ts'
import { options as ownOptions } from './server-options.ts'
import { MAX_PLAYERS } from './tuning.ts'

const DEFAULT_PORT = 8080
const DEFAULT_BOTS = 6
/**
 * How long players have to read that the server stops, in ms. Matches in the arena have no end that the server could
 * wait for.
 */
const DRAIN_MS = 2_000
const USAGE = `
  npm start -- [flags]

    --bots 6                      how many bots play
    --dev                         rebuilds the client on changes, and turns on strict checks of the game's code
    --duel                        players start face to face

  The port is 8080 by default. Watch matches recorded with --record at /replay.html.

${settingsHelp()}
`

interface Settings {
  readonly options: ServeOptions
  readonly bots: number
  readonly duel: boolean
}

function readCommandLine(args: readonly string[]): Settings {
  const { values, rest } = takeFlags(args, {
    bots: { type: 'string' },
    dev: { type: 'boolean', default: false },
    duel: { type: 'boolean', default: false },
  })
  const own: ServeOptions = {
    port: DEFAULT_PORT,
    development: values.dev,
    ...ownOptions,
    ...(process.env.LOG_LEVEL === undefined ? { logLevel: 'warn' } : {}),
    webrtc: 'auto',
  }
  return {
    options: readSettings(rest, process.env, own),
    bots: readCount(values.bots, '--bots', DEFAULT_BOTS, MAX_PLAYERS - 1, 0),
    duel: values.duel,
  }
}

async function pageHandler({ development, cluster, frameAncestors }: ServeOptions) {
  const root = fileURLToPath(new URL('..', import.meta.url))
  const headers: PageOptions = {
    strict: true,
    cluster: cluster !== undefined,
    ...(frameAncestors && { frameAncestors }),
  }
  // Imported only here, because Vite takes much memory.
  if (development) return (await import('./dev-page.ts')).devPage(root, headers)
  return servePage(builtPage(await builtExample(root)), headers)
}

async function start({ options, bots, duel }: Settings): Promise<void> {
  const { development = false, record, webrtc } = options
  const page = await pageHandler(options)
  const handleRequest = record === undefined ? page : serveRecordings(record.dir, page)
  const rules = arenaRules({ spawns: duel ? 'duel' : 'spread' })
  const server = await serve(arena, rules, { handleRequest, ...options })
  const botProcess = startBots(fileURLToPath(new URL('server.ts', import.meta.url)), server.url, bots, options)
  const pageUrl = new URL(server.url.replace(/^ws/, 'http')).origin
  console.log(`\n  Arena: ${pageUrl}\n`)
  console.log(`  WebSockets (${server.transport})${webrtc === undefined ? '' : ' and WebRTC, where it works'}\n`)
  if (record !== undefined) console.log(`  Recording to ${record.dir}. Watch replays at ${pageUrl}/replay.html\n`)
  console.log(`  ${bots === 0 ? 'No bots' : `${bots} bot${bots === 1 ? '' : 's'}`}. Press Ctrl-C to stop the server.\n`)

  stopOnSignals(server, {
    // In development the next server waits for this one to end, so stop at once.
    timeoutMs: development ? 0 : DRAIN_MS,
    onStopping() {
      console.log('Stopping …')
      void botProcess?.stop()
    },
    async onStopped() {
      await botProcess?.stop()
    },
  })
}

try {
  const args = process.argv.slice(2)
  if (args.includes('--help')) console.log(USAGE)
  else await start(readCommandLine(args))
} catch (error) {
  console.error(`\n  ${problemOf(error)}`)
  if (error instanceof NetError && error.code === 'PORT_IN_USE')
    console.error('  For example: npm start -- --port 8081')
  console.error('')
  process.exit(1)
}

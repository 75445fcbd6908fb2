/**
 * `npm run cluster`: runs a cluster of arena shards on this machine, with bots, and shows a live table of all shards.
 *
 *     --shards 3            how many shards to start
 *     --port 8080           port of the first shard's page; the other shards use the next ports
 *     --cluster-port 7946   cluster port of the first shard; the other shards use the next ports
 *     --bots 12             how many bots play, in two matches per shard
 *     --standby 1           how many other shards keep a live copy of each match
 *     --drain-ms 5000       how long matches may play on when their shard is drained, and cannot give them away
 *     --journal-dir DIR     stores matches and memberships there, so that a stopped cluster can continue
 *     --authority URL       a store that gives one more vote, so that two shards can fail over (or TICKMESH_AUTHORITY)
 *
 * Keys: type a shard's number, then k to kill it, f to freeze it or let it continue, d to drain it, s to start it
 * again. a adds a shard, r restarts all shards in turn, n does so with the build in a folder, q quits. Without a terminal,
 * write the same commands as lines to the standard input: `kill 2`, `freeze 2`, `drain 2`, `start 2`, `add`, `roll`,
 * `roll FOLDER`, `quit`, and `show` to print the table.
 */
import { parseArgs, styleText } from 'node:util'
import { preparePage } from '@tickmesh/example-page-server'
import { BotProcess } from '../bots/process.ts'
import { wholeNumber } from '../command-line.ts'
import { carryOut, KEYS_HELP, listen } from './commands.ts'
import { Screen } from './screen.ts'
import { DRAIN_MS } from './shard-settings.ts'
import { Supervisor } from './supervisor.ts'
import { tableOf } from './table.ts'

const PAINT_MS = 250
/** How often the table is printed if the output is not a terminal, in ms. */
const PRINT_MS = 5_000
const SAID_LINES = 6
const MATCHES_PER_SHARD = 2
const SAME_SIGNAL_MS = 300
const SMALL: Readonly<Record<number, string>> = {
  1: 'With one shard, no other can take over when it dies.',
  2: 'Two shards cannot take over from each other: a silent shard may be dead or only disconnected. Use three, or --authority.',
}

interface Settings {
  readonly shards: number
  readonly bots: number
  readonly port: number
  readonly clusterPort: number
  readonly shardArgs: readonly string[]
  readonly drainMs: number
  readonly dir: string | undefined
  readonly authority: string | undefined
}

function readSettings(): Settings {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      shards: { type: 'string', default: '3' },
      port: { type: 'string', default: process.env.PORT ?? '8080' },
      'cluster-port': { type: 'string', default: '7946' },
      bots: { type: 'string', default: '12' },
      standby: { type: 'string', default: '1' },
      'drain-ms': { type: 'string', default: String(DRAIN_MS) },
      'journal-dir': { type: 'string' },
      authority: { type: 'string' },
    },
  })
  // The error of `parseArgs` would print the value, which may be a URL with a password.
  if (positionals.length > 0)
    throw new Error('A value belongs to no flag. Write flags behind two dashes: npm run cluster -- --shards 3')
  return {
    shards: wholeNumber('--shards', values.shards, 50, 1),
    bots: wholeNumber('--bots', values.bots, 200),
    port: wholeNumber('--port', values.port, 65_000),
    clusterPort: wholeNumber('--cluster-port', values['cluster-port'], 65_000, 1),
    shardArgs: ['--standby', String(wholeNumber('--standby', values.standby, 2))],
    drainMs: wholeNumber('--drain-ms', values['drain-ms'], 86_400_000),
    dir: values['journal-dir'],
    authority: values.authority || process.env.TICKMESH_AUTHORITY || undefined,
  }
}

async function start({ shards, bots, port, clusterPort, shardArgs, drainMs, dir, authority }: Settings): Promise<void> {
  const screen = new Screen()
  const said: string[] = []
  const say = (line: string): void => {
    if (!screen.watched) console.log(line)
    said.push(line)
    if (said.length > SAID_LINES) said.shift()
  }
  // Build the page once here, instead of once in each shard.
  await (await preparePage({ root: new URL('../..', import.meta.url), pages: ['index', 'replay'] })).close()
  let botProcess: BotProcess | undefined
  let stoppingMs: number | undefined
  const stop = async (code: number, why: string): Promise<void> => {
    if (stoppingMs !== undefined) {
      // Under npm, one Ctrl-C arrives as two signals, so ignore the second one. A later Ctrl-C kills all shards.
      if (performance.now() - stoppingMs < SAME_SIGNAL_MS) return
      supervisor.killAll()
      process.exit(1)
    }
    stoppingMs = performance.now()
    say(why)
    await botProcess?.stop()
    await supervisor.stop()
    clearInterval(looking)
    if (screen.watched) look()
    process.exit(code)
  }
  let failed = false
  let allListened = false
  const supervisor = new Supervisor({
    shards,
    port,
    clusterPort,
    cluster: 'arena',
    say,
    shardArgs,
    drainMs,
    dir,
    authority,
    failed(problem) {
      if (failed) return
      failed = true
      void stop(
        1,
        `A shard cannot start: ${problem} If another cluster runs on this machine, choose other ports with --port and --cluster-port.`,
      )
    },
  })
  if (SMALL[shards] !== undefined && (shards === 1 || authority === undefined)) say(SMALL[shards])
  const commands = listen(
    (verb, shard) => {
      if (verb === 'quit') void stop(0, 'Stopping …')
      else if (verb === 'show') look()
      else if (stoppingMs === undefined) say(carryOut(supervisor, verb, shard))
    },
    (shard) => supervisor.find(shard) !== undefined,
  )
  const look = (): void => {
    const { urls } = supervisor
    if (!allListened && stoppingMs === undefined && urls.length >= shards) {
      allListened = true
      supervisor.announce()
      if (bots > 0) botProcess = new BotProcess(urls, bots, { rooms: shards * MATCHES_PER_SHARD, print: say })
    }
    const { colours, width } = screen
    const table = tableOf(supervisor.rows, { colours, width })
    if (!screen.watched) return screen.show(table)
    const chosen = commands.chosen === '' ? 'type the number of a shard' : `shard ${commands.chosen}:`
    const { folder } = commands
    const keys = folder === undefined ? `${chosen}   ${KEYS_HELP}` : `Folder of the build (Esc cancels): ${folder}`
    screen.show(['', ...table, '', ...said, '', colours ? styleText('dim', keys, { validateStream: false }) : keys])
  }
  const looking = setInterval(look, screen.watched ? PAINT_MS : PRINT_MS)
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(signal, () => void stop(0, 'Stopping …'))
}

try {
  await start(readSettings())
} catch (error) {
  console.error(`\n  ${error instanceof Error ? error.message : String(error)}\n`)
  process.exit(1)
}

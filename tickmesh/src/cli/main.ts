#!/usr/bin/env node
/** The program `tickmesh`. Each command is in a file of its own, which is loaded only when it runs. */
import { ProjectError } from '../project/project-error.ts'
import { useBundle } from './load-from-bundle.ts'

interface Command {
  run(args: readonly string[]): Promise<number>
}

const COMMANDS: Readonly<Record<string, () => Promise<Command>>> = {
  new: () => import('./new.ts'),
  dev: () => import('./dev.ts'),
  build: () => import('./build.ts'),
  start: () => useBundle().then(() => import('./start.ts')),
  deploy: () => import('./deploy.ts'),
  prune: () => import('./prune.ts'),
  cluster: () => import('./cluster.ts'),
  doctor: () => import('./doctor.ts'),
  account: () => import('./account.ts'),
  undo: () => import('./undo.ts'),
  backup: () => import('./backup.ts'),
  restore: () => import('./restore.ts'),
  'move-database': async () => ({ run: (await import('./restore.ts')).move }),
  check: () => import('./check.ts'),
  synctest: () => import('./synctest.ts'),
  bench: () => import('./bench.ts'),
  diff: () => import('./diff.ts'),
  replay: () => import('./replay.ts'),
}

/** These commands answer `--help` themselves. */
const HAS_OWN_HELP: ReadonlySet<string> = new Set(['bench', 'start', 'cluster', 'doctor'])

const HELP = `Tickmesh is a netcode framework for multiplayer browser games.

  tickmesh new [name] [--starter name]      creates a playable game from a starter template
  tickmesh dev [--port 5173] [--host ip]    runs the game in this folder, and reloads it on changes
      [--rtt 150] [--jitter 20] [--loss 2]  simulates latency and jitter (ms) and packet loss (percent)
      [--network lte|FILE]                  simulates wifi, wifi-poor, lte, lte-driving, 5g, starlink or a trace file
      [--device slow]                       simulates a slow device: each display frame takes 30 ms longer
      [--share]                             prints a public URL, via a cloudflared or ngrok tunnel; also for start
      [--record folder]                     records each match, for tickmesh replay
  tickmesh check [--json] [--seconds 15]    finds mistakes in the game's definition and server logic (rules)
      [--room-options '{"map":"desert"}']   sets room.options for the test rooms
  tickmesh synctest                         tests determinism: clients and the server must compute the same state
  tickmesh bench [--players N] [--url URL]  measures the game on bad networks, or under load; see "tickmesh bench --help"
  tickmesh diff OLD [--recordings folder]   reports how a deploy affects players; OLD is a folder or a git revision
      [--saves] [--database FILE|URL]       also does a read-only dry run of the new build on the game's database
  tickmesh replay FILE [--check] [--json]   verifies a recording, or a folder's newest, and plays it in the client
      [--allow-truncated] [--seat 1] [--game folder] [--rank kills,-deaths] [--port 5180] [--host ip] [--no-open]
  tickmesh build [--base ./]                builds the client and the server into dist
  tickmesh start [flags]                    runs the production build; "tickmesh start --help" lists all flags
      [--shards auto]                       runs one shard per CPU core, behind one port
  tickmesh deploy TARGET [--domain host]    writes config files for compose, fly, railway or render, or a zip for portals
      [--name name] [--origins URL,...] [--postgres] [--force]
      [--sleep | --no-sleep]                lets the server sleep while nobody plays, which costs less
  tickmesh prune FOLDER                     copies only the packages that the built server needs, for an image
  tickmesh cluster [--shards 3] [--bots 12] runs a local cluster to test failover; see "tickmesh cluster --help"
  tickmesh doctor [--json] [flags]          diagnoses deployment problems; takes the same flags as start
  tickmesh account find TEXT                finds players by id, login, or name prefix
  tickmesh account show|export|delete ID    prints or deletes all of a player's saved data
  tickmesh account history ID               shows a character and its save history
  tickmesh account change ID PROPERTY       edits a character: --add VALUE, --remove ITEM, or --from OLD --to NEW [--force] [--strict]
  tickmesh account go-back ID SAVE [--yes]  previews restoring an earlier save; --yes restores it
      [--character NAME] [--id TEXT]        selects one of several characters; --id is an idempotency key
  tickmesh account board NAME               lists the accounts in a leaderboard
  tickmesh account ban|unban ID             bans a player permanently, or for [--hours 24] [--reason text]
  tickmesh account remove-score NAME ID     hides a leaderboard entry until restore-score NAME ID
  tickmesh account new-season NAME [--gain] resets a leaderboard, and archives its entries as NAME@1, NAME@2 and so on
  tickmesh account bans|boards              lists the bans, or the leaderboards
  tickmesh account record [ID] [--skip 100] prints the audit log
  tickmesh undo [NAME] [--yes]              lists the conversions of saves, or previews undoing one; --yes undoes it
      [--account ID] [--world ROOM] [--before 2030-01-31T18:00Z] [--reset]
  tickmesh backup FILE                      copies the game's database into an SQLite file, even while the server runs
  tickmesh restore FILE [--replace]         replaces the game's database with a backup
  tickmesh move-database [FILE]             copies the game's SQLite file into an empty PostgreSQL database
      [--database FILE|URL]                 selects the database for account, undo, backup, restore and move-database
  tickmesh --version                        prints the version of Tickmesh
`

async function main([name = 'help', ...args]: readonly string[]): Promise<number> {
  const load = Object.hasOwn(COMMANDS, name) ? COMMANDS[name] : undefined
  if (['help', '--help', '-h'].includes(name) || (args.includes('--help') && !HAS_OWN_HELP.has(name))) {
    console.log(HELP)
    return 0
  }
  if (name === '--version' || name === '-v') {
    console.log((await import('../project/installed-package.ts')).installedVersion())
    return 0
  }
  if (load === undefined) throw new ProjectError(`There is no command "${name}". Run "npx tickmesh help" to see all.`)
  return await (await load()).run(args)
}

/** A pipe takes a long text only in parts, and `process.exit` would drop the rest. A reader may have gone meanwhile. */
async function exitAfterOutput(code: number): Promise<never> {
  for (const stream of [process.stdout, process.stderr])
    await new Promise((written) => stream.on('error', written).write('', written))
  process.exit(code)
}

main(process.argv.slice(2)).then(exitAfterOutput, async (error: unknown) => {
  // A static import would load Tickmesh before `useBundle`.
  const { explained } = await import('../project/user-error-text.ts')
  console.error(explained(error) ?? error)
  return exitAfterOutput(1)
})

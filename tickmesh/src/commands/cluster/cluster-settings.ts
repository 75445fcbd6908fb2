/** Reads the command line of `tickmesh cluster`. */

import { resolve } from 'node:path'
import type { Variables } from '@tickmesh/server'
import { checkedPath, whyNoPath } from '@tickmesh/server/database'
import { takeFlags } from '@tickmesh/server/internal'
import { ProjectError } from '../../project/project-error.ts'
import { readRegions, type SimulatedRegion } from '../../supervisor/simulated-regions.ts'
import { FLAG, readCount, TEXT } from '../command-line.ts'

export const CLUSTER_HELP = `  tickmesh cluster [flags]

  Runs several shards of the built game on this machine, with bots, and shows them in a live table.

    --shards 3                    how many shards to start
    --regions eu=20,us=110        a cluster for each region, with this round trip to players, in ms; 1 shard each by default
    --port 8080                   the first shard's HTTP port; the other shards use the next ports
    --cluster-port 7946           the first port for traffic between shards
    --bots 12                     how many players join: the game's bots, or random players if it has none
    --no-messages                 these players send no random messages
    --auth TEXT                   the credentials that they pass to \`authenticate\`
    --standby 1                   how many other shards keep a live replica of each match
    --drain-ms 5000               how long a draining shard keeps running matches that it cannot migrate
    --journal-dir DIR             persists matches and membership, so that a stopped cluster can resume
    --database URL                saves there, and calls the game's effects. By default, saves are temporary, and no effect is called
    --authority URL               a tie-breaker: a store that casts one extra vote (or TICKMESH_AUTHORITY)

  Each shard gets all other flags: see "tickmesh start --help". Only this machine can reach the shards, unless you pass --host.

  Type a shard's number, then k to kill it, f to freeze or resume it, d to drain it, s to restart it.
  a adds a shard, r starts a rolling update to the newest build, n to the build in another folder, q quits.
  With --regions, g chooses the next region for these keys, and the line "region us" a certain one.
  Without a terminal, write lines to the standard input: kill 2, freeze 2, drain 2, start 2, add, roll, roll FOLDER, show, quit.
`

export interface ClusterSettings {
  /** In each region, if there are regions. So are `bots`. */
  readonly shards: number
  readonly regions: readonly SimulatedRegion[]
  /** The port of the first shard's page. 0 gives each shard any free port. */
  readonly port: number
  readonly clusterPort: number
  readonly bots: number
  readonly sendsMessages: boolean
  readonly auth: string | undefined
  readonly drainMs: number
  readonly journalDir: string | undefined
  readonly authority: string | undefined
  /** Whether a flag names the database. Variables and the game's options may name that of production. */
  readonly hasDatabase: boolean
  /** Flags of `tickmesh start` that all shards get. */
  readonly shardArgs: readonly string[]
  readonly shardVariables: Variables
}

/** These settings differ between the shards, or would lead them to another cluster. */
const SET_BY_THE_CLUSTER = [
  'name',
  'found',
  'join',
  'data-dir',
  'cluster-host',
  'advertise',
  'public-url',
  'key-file',
  'authority-file',
]
const FLAG_WITH_PATH = /^--(?:record|[\w-]+-file)$/
const VARIABLE_WITH_PATH = /^TICKMESH_(?:RECORD|\w+_FILE)$/

/** Throws a `ProjectError` that names the wrong flag. The shards check the flags that they get. */
export function readClusterSettings(args: readonly string[], variables: Variables): ClusterSettings {
  const { values, rest } = ownFlags(args)
  const refused = [...SET_BY_THE_CLUSTER, 'cluster-key'].find((name) =>
    rest.some((arg) => arg.split('=')[0] === `--${name}`),
  )
  if (refused !== undefined)
    throw new ProjectError(
      `"tickmesh cluster" does not take --${refused}. Leave it out, or start each shard by "tickmesh start".`,
    )
  // The error does not show the value, which may be a URL with a password.
  if (rest[0]?.startsWith('-') === false)
    throw new ProjectError('A value belongs to no flag. Write flags behind two dashes: npm run cluster -- --shards 3')
  const drainMs = readCount(values['drain-ms'], '--drain-ms', 5_000, 86_400_000, 0)
  const host = variables.TICKMESH_HOST || '127.0.0.1'
  const regions = readRegions(values.regions)
  const hasRegions = regions.length > 0
  return {
    shards: readCount(values.shards, '--shards', hasRegions ? 1 : 3, 50),
    regions,
    // Pages get the ports of all regions, so those must be known before any shard listens.
    port: readCount(
      values.port ?? (variables.PORT || undefined),
      '--port',
      8080,
      hasRegions ? 64_000 : 65_000,
      hasRegions ? 1 : 0,
    ),
    clusterPort: readCount(values['cluster-port'], '--cluster-port', 7946, 65_000),
    bots: readCount(values.bots, '--bots', 12, 200, 0),
    sendsMessages: values['no-messages'] !== true,
    auth: values.auth,
    drainMs,
    journalDir: values['journal-dir'] ? resolve(checkedPath(values['journal-dir'], '--journal-dir')) : undefined,
    authority: values.authority || variables.TICKMESH_AUTHORITY || undefined,
    hasDatabase: Boolean(values.database) || rest.some((arg) => arg.startsWith('--database-url-file')),
    // Of two equal flags, the later one wins.
    shardArgs: ['--cluster', 'local', '--host', host, '--drain-ms', String(drainMs), ...withWholePaths(rest)],
    // The URL may have a password, and other users can see the arguments of a process.
    shardVariables: { ...shardVariables(variables), ...(values.database && { TICKMESH_DATABASE: values.database }) },
  }
}

function ownFlags(args: readonly string[]) {
  try {
    return takeFlags(args, {
      shards: TEXT,
      regions: TEXT,
      port: TEXT,
      'cluster-port': TEXT,
      bots: TEXT,
      'no-messages': FLAG,
      auth: TEXT,
      'drain-ms': TEXT,
      'journal-dir': TEXT,
      authority: TEXT,
      database: TEXT,
    })
  } catch (error) {
    if (!(error instanceof Error)) throw error
    throw new ProjectError(`${error.message.split(/\.\s/)[0]}. --help lists all flags.`)
  }
}

/** A shard runs in the folder of its build, where a relative path would mean another file. It refuses what is no path. */
function wholePath(path: string): string {
  return /^(?:$|~|--)/.test(path) || whyNoPath(path) !== undefined ? path : resolve(path)
}

function withWholePaths(args: readonly string[]): string[] {
  return args.map((arg, at) => {
    if (FLAG_WITH_PATH.test(args[at - 1] ?? '')) return wholePath(arg)
    const [, flag = '', path = ''] = /^(.*?)=(.*)/s.exec(arg) ?? []
    return FLAG_WITH_PATH.test(flag) ? `${flag}=${wholePath(path)}` : arg
  })
}

/** An empty variable also hides that of a `.env` file, which may name the cluster in production. */
function shardVariables(variables: Variables): Variables {
  const paths = Object.entries(variables).filter(([name]) => VARIABLE_WITH_PATH.test(name))
  const hidden = [...SET_BY_THE_CLUSTER, 'authority', 'journal-dir']
  return Object.fromEntries([
    ...paths.map(([name, path = '']) => [name, wholePath(path)]),
    ...hidden.map((flag) => [`TICKMESH_${flag.toUpperCase().replaceAll('-', '_')}`, '']),
  ])
}

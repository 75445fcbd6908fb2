/**
 * Reads the command line of `npm run shard`: all options of `serve`, and how many bots play. Without flags, a shard forms
 * a cluster of its own on this machine; with --join it joins an existing cluster.
 */
import {
  readSettings,
  type ServeClusterOptions,
  type ServeOptions,
  settingsHelp,
  type Variables,
} from '@tickmesh/server'
import { takeFlags } from '@tickmesh/server/internal'
import { readCount } from '../../../tickmesh/src/commands/command-line.ts'
import { localKeyFor } from '../../../tickmesh/src/supervisor/local-cluster-key.ts'
import { options as ownOptions } from './server-options.ts'

export const SHARD_USAGE = `
  npm run shard -- [flags]

    --bots 0                      how many bots play on this shard

  Unlike other servers, a shard of the arena is in the cluster "arena", listens on 127.0.0.1, and allows spectators. Its
  port is 8080 by default, and its cluster port 7946, or with --join any free one. To join a cluster of \`npm run cluster\`
  on this machine, it needs no key. It drains for 5 s by default.

${settingsHelp()}
`

export interface ShardSettings {
  readonly options: ServeOptions & { readonly cluster: ServeClusterOptions }
  readonly bots: number
}

/**
 * How long a stopping shard waits for its players by default, in ms. It moves its matches to other shards during this
 * time. Players whose match cannot be moved are told that it ends.
 */
const DRAIN_MS = 5_000
const MAX_BOTS = 64
const DEFAULTS: ShardSettings['options'] = {
  ...ownOptions,
  port: 8080,
  host: '127.0.0.1',
  ops: { drainMs: DRAIN_MS },
  cluster: { cluster: 'arena' },
}

/** Throws an Error that says which flag or variable is wrong. */
export function readShardSettings(args: readonly string[], variables: Variables): ShardSettings {
  const { values, rest } = takeFlags(args, { bots: { type: 'string' } })
  const options = readSettings(rest, variables, DEFAULTS)
  const { cluster = DEFAULTS.cluster, host } = options
  const { join = [] } = cluster
  return {
    options: {
      ...options,
      cluster: {
        // With --join, another shard of this machine probably has the usual port.
        ...(join.length === 0 ? {} : { port: 0 }),
        ...(host === undefined ? {} : { host }),
        ...localKeys(join),
        ...cluster,
      },
    },
    bots: readCount(values.bots, '--bots', 0, MAX_BOTS, 0),
  }
}

/** The key of a cluster that `npm run cluster` runs on this machine, if one of these addresses is its. */
function localKeys(join: readonly string[]): { keys?: readonly string[] } {
  const key = join.map(localKeyFor).find((found) => found !== undefined)
  return key === undefined ? {} : { keys: [key] }
}

/** Reads `--shards` and `TICKMESH_SHARDS`, for `tickmesh start` and `tickmesh doctor`. */
import { availableParallelism } from 'node:os'
import { setImmediate } from 'node:timers/promises'
import { loadEnvFiles, type ServeOptions } from '@tickmesh/server'
import { examineSettings, memoryLimitsReader, otherRuntime, requireNode, takeFlags } from '@tickmesh/server/internal'
import { builtVariable } from '../project/env-files.ts'
import type { GameModule } from '../project/game-module.ts'
import { builtFolders, loadToServe } from '../project/load-built-game.ts'
import { ProjectError } from '../project/project-error.ts'

/** During a release, twice as many run. */
export const MAX_SHARDS = 24
/** `fit` allows this much memory for a shard, with its rooms, its standbys and its share of the supervisor. */
const SHARD_BYTES = 400 * 2 ** 20

/** `shards` is undefined for a single server. `args` are the other flags. */
export async function takeShards(
  given: readonly string[],
): Promise<{ shards: number | undefined; args: readonly string[] }> {
  const { values, rest: args } = takeFlag(given)
  const text = values.shards || builtVariable(builtFolders().server, 'TICKMESH_SHARDS') || 'off'
  if (text.toLowerCase() === 'off') return { shards: undefined, args }
  if (text.toLowerCase() === 'fit') return { shards: await fittingShards(args), args }
  requireNode('--shards')
  return { shards: countOf(text, values.shards ? '--shards' : 'The variable TICKMESH_SHARDS'), args }
}

/** Undefined for a machine that holds no more players with shards: standbys about double the cost of a player. */
export function shardsForMachine(cores: number, bytes: number): number | undefined {
  const count = Math.min(MAX_SHARDS, cores, Math.floor(bytes / SHARD_BYTES))
  return count > 2 ? count : undefined
}

/** Says why a game that was tested as one process might not work as several. */
export function whyOneProcess(
  { onServer, routes }: Pick<GameModule, 'onServer' | 'routes'>,
  options: ServeOptions,
): string | undefined {
  if (options.cluster !== undefined || options.agones) return 'the server belongs to a cluster or fleet'
  if (onServer !== undefined) return 'each shard would run onServer'
  if (routes !== undefined) return 'the routes would see the variables and rooms of only one shard'
  if (options.handleRequest !== undefined) return 'handleRequest would see the variables of only one shard'
  if (options.transport === 'uWebSockets.js') return 'uWebSockets.js cannot share a port'
  return options.tls === undefined ? undefined : 'shards with TLS would proxy players to each other'
}

async function fittingShards(args: readonly string[]): Promise<number | undefined> {
  const [smallest] = memoryLimitsReader()()
  const count = shardsForMachine(availableParallelism(), smallest.limitBytes)
  if (count === undefined || process.platform === 'win32' || otherRuntime() !== undefined) return undefined
  // A single server goes on with this copy of the game.
  const module = await loadToServe()
  await setImmediate()
  const why = process.getActiveResourcesInfo().includes('TCPServerWrap')
    ? "the game's code listens on a port of its own"
    : whyOneProcess(module, examineSettings(args, process.env, module.options, 'skip').merged)
  if (why !== undefined) {
    console.warn(`One process runs, because ${why}.`)
    return undefined
  }
  // Each shard reads the files anew.
  loadEnvFiles([])
  return count
}

function takeFlag(given: readonly string[]) {
  try {
    return takeFlags(given, { shards: { type: 'string' } })
  } catch {
    throw new ProjectError(`--shards needs a value. Write --shards auto, or a number from 1 to ${MAX_SHARDS}.`)
  }
}

function countOf(text: string, from: string): number {
  // A single shard would have no standby.
  if (text.toLowerCase() === 'auto') return Math.max(2, Math.min(MAX_SHARDS, availableParallelism()))
  if (/^[1-9]\d*$/.test(text) && Number(text) <= MAX_SHARDS) return Number(text)
  throw new ProjectError(`${from} is "${text}", but must be auto, fit, off, or a whole number from 1 to ${MAX_SHARDS}.`)
}

/** Decides whether `tickmesh start` keeps matches although no option says so. */
import type { ServeOptions } from '@tickmesh/server/authors'
import type { InnerOptions } from '@tickmesh/server/internal'
import { type ServerDefaults, serverDefaults } from '@tickmesh/shared/internal'
import { type GameModule, gamesOf } from './game-module.ts'

/** A default of the whole server must not change a game of an earlier edition. */
export function isServerDefault(module: GameModule, name: keyof ServerDefaults): boolean {
  return gamesOf(module).every(({ game }) => serverDefaults(game)[name] === true)
}

/** Returns the options to add, if any. `isOneMachine`: `cluster` is that of `--shards`, without other machines. */
export function keepByDefault(
  module: GameModule,
  options: ServeOptions,
  isOneMachine = false,
): InnerOptions | undefined {
  const { keepMatches, cluster, agones, database, deployment } = options
  if (keepMatches !== undefined || !isServerDefault(module, 'keepMatches')) return undefined
  // No process follows on a fleet's disk, and a match cannot resume without its saves.
  if (agones || database === 'memory') return undefined
  // A cluster moves its matches to other shards, and --journal-dir runs other hooks at a stop.
  if (cluster !== undefined && (!isOneMachine || cluster.standby?.journalDir !== undefined)) return undefined
  return { keepMatches: true, keepsOnDiskOnly: deployment === undefined }
}

import { queuesOf } from '../lobby/lobby-options.ts'
import { needsDatabase } from '../room/api/check-rules.ts'
import type { ServeOptions } from './serve-options.ts'

/** Whether a server with these games opens a database. Other servers load none of its code, and create no file. */
export function serverNeedsDatabase(rulesOfGames: readonly object[], options: ServeOptions): boolean {
  if (queuesOf(options.lobby) !== undefined) return true
  return options.database !== undefined || options.logins !== undefined || rulesOfGames.some(needsDatabase)
}

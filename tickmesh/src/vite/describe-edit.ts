/** What the terminal says about matches and their levels after an edit. */
import type { ResumedMatches } from '@tickmesh/server/internal'
import { type GameModule, gamesOf, type ProjectGame } from '../project/game-module.ts'

export function hasLevelUpgrade({ rules: { upgrade } }: ProjectGame): boolean {
  return typeof upgrade === 'object' && Boolean(upgrade.level)
}

/**
 * Any code or file may feed a level, and only `onCreate` could tell whether an edit has changed it. So every match that
 * has kept its level is named, unless `upgrade.level` builds that same level from scratch. `key` starts a new match.
 */
export function describeResumed({ resumed, ended }: ResumedMatches, module: GameModule, key: string): string[] {
  const where = ended.length === 0 ? '' : ` in ${named(resumed)}`
  const lines = [`The game has changed, and the match continues${where}. Press ${key} to start a new one.`]
  const upgrading = gamesOf(module)
    .filter(hasLevelUpgrade)
    .map(({ game }) => game.id)
  const changed = resumed.filter(({ level }) => level === 'new')
  if (changed.length > 0)
    lines.push(`The level has changed in ${named(changed)}. Pages must reload, and keep their seats.`)
  const same = resumed.filter(({ level }) => level === 'kept')
  const kept = same.filter(({ game }) => !upgrading.includes(game))
  const returned = same.filter(({ game }) => upgrading.includes(game))
  if (kept.length > 0)
    lines.push(
      `The old level stays in ${named(kept)}. To get an edited level, start a new match, or return it from rules.upgrade.level.`,
    )
  if (returned.length > 0)
    lines.push(
      `rules.upgrade.level returned the same level for ${named(returned)}. To get an edited level, start a new match.`,
    )
  return lines
}

/** A saved world outlives its match, and may be asleep during the edit. */
export function describeSavedLevels(module: GameModule): string | undefined {
  const savesLevel = gamesOf(module).some((one) => one.game.level && one.rules.lasting && !hasLevelUpgrade(one))
  if (!savesLevel) return undefined
  return 'A persistent room keeps the level of its saved world, even in a new match. To get an edited level, return it from rules.upgrade.level.'
}

const MAX_NAMED = 5

function named(rooms: readonly { readonly room: string }[]): string {
  const ids = rooms.slice(0, MAX_NAMED).map(({ room }) => JSON.stringify(room))
  const more = rooms.length > MAX_NAMED ? ` and ${rooms.length - MAX_NAMED} more` : ''
  return `the room${rooms.length === 1 ? '' : 's'} ${ids.join(', ')}${more}`
}

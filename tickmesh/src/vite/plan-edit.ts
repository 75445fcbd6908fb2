/** Decides what a saved edit does to the running matches and the open pages. */
import { type GameModule, gamesOf } from '../project/game-module.ts'
import { hasLevelUpgrade } from './describe-edit.ts'

/** What has happened since the running server started. */
export interface Edit {
  /** A file of the pages has changed, or may have. */
  reachesPages?: boolean
  /** A changed file that the server has loaded as data, such as a map. */
  dataFile?: string
  /** The author has asked for a new match. */
  isAfresh?: boolean
}

export interface EditPlan {
  /** `resume`: the version is the same, so the pages stay. */
  readonly matches: 'resume' | 'upgrade' | 'end'
  /** What the terminal says, unless matches continue. */
  readonly line: string
}

const ANEW = 'The game has changed: starting its server anew.'

export function keepsMatches(module: GameModule): boolean {
  const { keepMatches, cluster } = module.options
  return keepMatches !== false && cluster === undefined
}

export function planEdit(old: GameModule | undefined, next: GameModule, edit: Edit): EditPlan {
  if (edit.isAfresh) return { matches: 'end', line: 'Starting afresh.' }
  if (old === undefined || !keepsMatches(old) || !keepsMatches(next)) return { matches: 'end', line: ANEW }
  const why = whyNotKept(old, next, edit)
  if (why !== undefined) return { matches: 'end', line: `A new match starts, because ${why}.` }
  return { matches: edit.reachesPages || versionsOf(old) !== versionsOf(next) ? 'upgrade' : 'resume', line: ANEW }
}

function whyNotKept(old: GameModule, next: GameModule, { dataFile }: Edit): string | undefined {
  for (const option of ['database', 'path'] as const)
    if (old.options[option] !== next.options[option]) return `the option ${option} has changed`
  const keepsLevel = gamesOf(next).some((one) => one.game.level !== undefined && !hasLevelUpgrade(one))
  return dataFile !== undefined && keepsLevel
    ? `${dataFile} has changed, and a match gets a new level only from rules.upgrade.level`
    : undefined
}

function versionsOf(module: GameModule): string {
  return JSON.stringify(gamesOf(module).map(({ game }) => [game.id, game.schemaHash, game.build]))
}

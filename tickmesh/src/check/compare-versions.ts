/** Says what a release means for players, from the definitions and rules of two versions. */
import { describeGame, type UntypedUpgrade, versionsFit, versionText } from '@tickmesh/shared/internal'
import type { GameModule } from '../project/game-module.ts'
import { compareGames, type GameChange } from './compare-games.ts'

type Version = Pick<GameModule, 'game' | 'rules'>

/** What happens to running matches when `to` replaces `from`. */
export interface Outlook {
  /**
   * - `go-on`: it is the same version, so players notice nothing
   * - `end`: the rules have no `upgrade`, or no match can fit. Matches end on their version, and players reload then
   * - `move-on`: players reload at once, and are back in their seats
   * - `some-move-on`: those that fit
   */
  readonly matches: 'go-on' | 'end' | 'move-on' | 'some-move-on'
  /** The changes that keep matches from moving on, although the rules have `upgrade`. */
  readonly obstacles: readonly GameChange[]
  /** The functions that would remove obstacles, such as `rules.upgrade.entities.player`. */
  readonly missing: readonly string[]
}

export interface Comparison {
  readonly changes: readonly GameChange[]
  readonly release: Outlook
  readonly rollback: Outlook
}

export function compareVersions(old: Version, next: Version): Comparison {
  return { changes: changesOf(old, next), release: outlookOf(old, next), rollback: outlookOf(next, old) }
}

function changesOf(from: Version, to: Version): GameChange[] {
  const changes = compareGames(describeGame(from.game), describeGame(to.game))
  if (changes.length === 0 && from.game.schemaHash !== to.game.schemaHash)
    changes.push({ place: 'schema', kind: 'changed', detail: 'the order of names, `motion` or `prior`', fits: 'all' })
  for (const list of ['timers', 'effects'] as const)
    for (const name of Object.keys(from.rules[list] ?? {}))
      if (to.rules[list]?.[name] === undefined)
        changes.push({ place: `rules.${list}.${name}`, kind: 'removed', detail: '', fits: 'some' })
  return changes
}

function outlookOf(from: Version, to: Version): Outlook {
  const textOf = ({ game }: Version) => versionText(game.schemaHash, game.build)
  if (versionsFit(textOf(from), textOf(to))) return { matches: 'go-on', obstacles: [], missing: [] }
  const { upgrade = false } = to.rules as { readonly upgrade?: boolean | UntypedUpgrade }
  if (upgrade === false) return { matches: 'end', obstacles: [], missing: [] }
  const written = new Set(upgrade === true ? [] : functionsOf(upgrade))
  const obstacles = changesOf(from, to).filter(
    ({ fits, convertedBy = '' }) => fits !== 'all' && !written.has(convertedBy),
  )
  const missing = [
    ...new Set(obstacles.flatMap(({ convertedBy }) => (convertedBy ? `rules.upgrade.${convertedBy}` : []))),
  ]
  if (obstacles.length === 0) return { matches: 'move-on', obstacles, missing }
  return { matches: obstacles.some(({ fits }) => fits === 'none') ? 'end' : 'some-move-on', obstacles, missing }
}

function functionsOf({ entities = {}, ...attributes }: UntypedUpgrade): string[] {
  return [...Object.keys(entities).map((name) => `entities.${name}`), ...Object.keys(attributes)]
}

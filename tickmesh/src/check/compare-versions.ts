/** Says what a release means for players, from the definitions and rules of two versions. */
import {
  describeGame,
  type UntypedUpgrade,
  type UntypedWayBack,
  versionsFit,
  versionText,
} from '@tickmesh/shared/internal'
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
  /**
   * The functions, such as `entities.player`, whose fields have changed, and that have no counterpart in
   * `rules.upgrade.back`. Matches would move back, but their values may mean something else there.
   */
  readonly notUndone: readonly string[]
}

export function compareVersions(old: Version, next: Version): Comparison {
  const changes = changesOf(old, next)
  const rollback = outlookOf(next, old, 'rules.upgrade.back')
  const movesBack = rollback.matches === 'move-on' || rollback.matches === 'some-move-on'
  const notUndone = movesBack ? notUndoneOf(old, next, changes) : []
  return { changes, release: outlookOf(old, next, 'rules.upgrade'), rollback, notUndone }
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

function upgradeOf({ rules }: Version): UntypedUpgrade | undefined {
  const { lasting, upgrade = Boolean(lasting) } = rules as {
    readonly lasting?: unknown
    readonly upgrade?: boolean | UntypedUpgrade
  }
  return upgrade === true ? {} : upgrade || undefined
}

/** The functions of `from` for the way back, if they are meant for `to`. */
function wayBackOf(from: Version, to: Version): UntypedWayBack | undefined {
  const back = upgradeOf(from)?.back
  return back?.to === to.game.build ? back : undefined
}

/** `place`: where the author can still write a missing function. */
function outlookOf(from: Version, to: Version, place: string): Outlook {
  const textOf = ({ game }: Version) => versionText(game.schemaHash, game.build)
  if (versionsFit(textOf(from), textOf(to))) return { matches: 'go-on', obstacles: [], missing: [] }
  const upgrade = upgradeOf(to)
  if (upgrade === undefined) return { matches: 'end', obstacles: [], missing: [] }
  const written = [...functionsOf(wayBackOf(from, to) ?? upgrade), ...(upgrade.level ? ['level'] : [])]
  const obstacles = changesOf(from, to).filter(
    ({ fits, convertedBy = '' }) => fits !== 'all' && !written.includes(convertedBy),
  )
  // A level is always converted by the version to which the match goes.
  const placeOf = (name: string) => (name === 'level' ? 'rules.upgrade.level' : `${place}.${name}`)
  const missing = [...new Set(obstacles.flatMap(({ convertedBy }) => (convertedBy ? placeOf(convertedBy) : [])))]
  if (obstacles.length === 0) return { matches: 'move-on', obstacles, missing }
  return { matches: obstacles.some(({ fits }) => fits === 'none') ? 'end' : 'some-move-on', obstacles, missing }
}

/** A function of either version may give a field another meaning, and only one in `back` knows both meanings. */
function notUndoneOf(old: Version, next: Version, changes: readonly GameChange[]): string[] {
  const undone = functionsOf(wayBackOf(next, old) ?? {})
  const written = new Set([old, next].flatMap((version) => functionsOf(upgradeOf(version) ?? {})))
  const hasChanged = (name: string) => {
    const list = name.startsWith('entities.') ? name : `attributes.${name.replace('Attributes', '')}`
    return changes.some(({ place, kind }) => kind !== 'added' && place.startsWith(`${list}.`))
  }
  return [...written].filter((name) => !undone.includes(name) && hasChanged(name))
}

function functionsOf(functions: Partial<Record<'entities' | 'roomAttributes' | 'playerAttributes', object>>): string[] {
  const attributes = (['roomAttributes', 'playerAttributes'] as const).filter((name) => functions[name] !== undefined)
  return [...Object.keys(functions.entities ?? {}).map((name) => `entities.${name}`), ...attributes]
}

/** Says what a release means for players, from the definitions and rules of two versions. */
import { allowsUpgrade, type TriedGame } from '@tickmesh/server/try-saves'
import {
  describeGame,
  namesOf,
  placeIn,
  SchemaRenames,
  type UntypedDowngrade,
  type UntypedUpgrade,
  versionsCompatible,
  versionText,
} from '@tickmesh/shared/internal'
import type { GameModule } from '../../project/game-module.ts'
import { compareGames, type GameChange } from './compare-games.ts'
import {
  compareSaves,
  isDropped,
  leftInWorlds,
  migrates,
  type SaveChange,
  savedPlacesOf,
  type VersionTransition,
} from './compare-saves.ts'

type Version = Pick<GameModule, 'game' | 'rules'>

/** What happens to running matches when `to` replaces `from`. */
export interface DeployImpact {
  /**
   * - `go-on`: it is the same version, so no page reloads
   * - `end`: the rules have `upgrade: false`, or no match can fit. Matches end on their version, and players reload then
   * - `move-on`: players reload at once, and are back in their seats
   * - `some-move-on`: those that fit
   */
  readonly matches: 'go-on' | 'end' | 'move-on' | 'some-move-on'
  /** The changes that keep matches from moving on, although the version is the same, or the rules allow upgrades. */
  readonly obstacles: readonly GameChange[]
  /** The functions that would remove obstacles, such as `rules.upgrade.entities.player`. */
  readonly missing: readonly string[]
}

export interface Comparison {
  readonly changes: readonly GameChange[]
  readonly release: DeployImpact
  readonly rollback: DeployImpact
  /**
   * The functions, such as `entities.player`, whose fields have changed, and that have no counterpart in
   * `rules.upgrade.back`. Matches would move back, but their values may mean something else in the old version.
   */
  readonly notUndone: readonly string[]
  /** What happens to characters and persistent worlds. */
  readonly saves: Readonly<Record<'release' | 'rollback', readonly SaveChange[]>>
}

export function compareVersions(old: Version, next: Version): Comparison {
  const [forth, back] = [wayOf(old, next, false), wayOf(next, old, true)]
  const rollback = outlookOf(back, 'rules.upgrade.back')
  const movesBack = rollback.matches === 'move-on' || rollback.matches === 'some-move-on'
  const misread = notUndoneOf(old, next, forth.changes)
  const notUndone = movesBack ? misread : []
  const saves = { release: compareSaves(forth), rollback: [...compareSaves(back), ...leftInWorlds(forth, misread)] }
  return { changes: forth.changes, release: outlookOf(forth, 'rules.upgrade'), rollback, notUndone, saves }
}

export function untyped({ game, rules }: Version): TriedGame {
  return { game, rules: rules as unknown as TriedGame['rules'] }
}

function wayOf(from: Version, to: Version, isRollback: boolean): VersionTransition {
  const upgrade = upgradeOf(to)
  const back = wayBackOf(from, to)
  const functions = [...functionsOf(back ?? upgrade ?? {}), ...(upgrade?.level ? ['level'] : [])]
  return { from: untyped(from), to: untyped(to), changes: changesOf(from, to), upgrade, functions, back, isRollback }
}

/** What `rules.upgrade.renamedFrom` declares is compared under its new name. */
function changesOf(from: Version, to: Version): GameChange[] {
  const [old, next] = [describeGame(from.game), describeGame(to.game)]
  const renames = new SchemaRenames(namesOf(next, to.rules), upgradeOf(to)?.renamedFrom, upgradeOf(from)?.renamedFrom)
  const names = namesOf(old, from.rules)
  const renamedIn = (was: string, now = was): GameChange[] =>
    (names.get(was) ?? []).flatMap((name) => {
      const place = placeIn(now, renames.name(name, was, now))
      const own: GameChange = { place, kind: 'renamed', detail: `from ${name}`, fits: 'all' }
      return [...(place === placeIn(now, name) ? [] : [own]), ...renamedIn(placeIn(was, name), place)]
    })
  const lists = ['', 'roomAttributes', 'playerAttributes', 'timers', 'effects']
  const changes = [...lists.flatMap((list) => renamedIn(list)), ...compareGames(renames.game(old), next)]
  if (changes.length === 0 && from.game.schemaHash !== to.game.schemaHash)
    changes.push({ place: 'schema', kind: 'changed', detail: 'the order of names, `motion` or `prior`', fits: 'all' })
  for (const list of ['timers', 'effects'] as const)
    for (const name of Object.keys(from.rules[list] ?? {}))
      if (to.rules[list]?.[renames.name(name, list)] === undefined)
        changes.push({ place: `rules.${list}.${name}`, kind: 'removed', detail: '', fits: 'some' })
  return changes
}

function upgradeOf(version: Version): UntypedUpgrade | undefined {
  const { upgrade } = untyped(version).rules
  if (!allowsUpgrade(untyped(version))) return undefined
  return typeof upgrade === 'object' && upgrade !== null ? upgrade : {}
}

/** The functions of `from` for the way back, if they are meant for `to`. */
function wayBackOf(from: Version, to: Version): UntypedDowngrade | undefined {
  const back = upgradeOf(from)?.back
  return back?.to === to.game.build ? back : undefined
}

/** `place`: where the author can still write a missing function. */
function outlookOf(way: VersionTransition, place: string): DeployImpact {
  const { from, to, changes, upgrade, functions } = way
  const unsaved = compareSaves(way).flatMap(({ place, kind, harm }): GameChange[] =>
    harm === 'all' && /^(character|lasting|state)/.test(place) ? [{ place, kind, detail: '', fits: 'none' }] : [],
  )
  const textOf = ({ game }: TriedGame) => versionText(game.schemaHash, game.build)
  const isSame = versionsCompatible(textOf(from), textOf(to))
  if (isSame) return { matches: unsaved.length === 0 ? 'go-on' : 'end', obstacles: unsaved, missing: [] }
  if (upgrade === undefined) return { matches: 'end', obstacles: [], missing: [] }
  const unfit = changes.flatMap((change) => {
    const { convertedBy = '', ...rest } = change
    if (change.fits === 'all' || (change.fits === 'some' && isDropped(way, change.place))) return []
    // Only a migration converts saved fields.
    if (savedPlacesOf(to).includes(change.place)) return migrates(way) ? [] : rest
    return functions.includes(convertedBy) ? [] : change
  })
  const obstacles: GameChange[] = [...unsaved, ...unfit]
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
    const list = name.includes('.') ? name : `attributes.${name.replace('Attributes', '')}`
    return changes.some(({ place, kind }) => kind !== 'added' && `${place}.`.startsWith(`${list}.`))
  }
  return [...written].filter((name) => !undone.includes(name) && hasChanged(name))
}

function functionsOf(
  functions: Partial<Record<'entities' | 'grids' | 'roomAttributes' | 'playerAttributes', object>>,
): string[] {
  const attributes = (['roomAttributes', 'playerAttributes'] as const).filter((name) => functions[name] !== undefined)
  const named = (list: 'entities' | 'grids') => Object.keys(functions[list] ?? {}).map((name) => `${list}.${name}`)
  return [...named('entities'), ...named('grids'), ...attributes]
}

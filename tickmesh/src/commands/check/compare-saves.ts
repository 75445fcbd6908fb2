/** Says what another version does to saved characters and persistent worlds, as far as the definitions show it. */
import { stateRefusalBetween, type TriedGame } from '@tickmesh/server/try-saves'
import {
  attributeKindOf,
  describeGame,
  isOtherKind,
  isRecord,
  type UntypedDowngrade,
  type UntypedUpgrade,
} from '@tickmesh/shared/internal'
import { compareFields, type GameChange } from './compare-games.ts'

export interface SaveChange extends Pick<GameChange, 'place' | 'kind'> {
  /**
   * - `none`: saves load whole
   * - `aside`: they load, and keep what this version lacks for another version
   * - `some`: depending on their values, saves are refused, lose something, or mean something else
   * - `all`: saves are refused or not loaded, whatever their values are
   */
  readonly harm: 'none' | 'aside' | 'some' | 'all'
  /** What happens, and what to do about it. For people. */
  readonly effect: string
}

/** The way from one version to another: a release, or a rollback. */
export interface VersionTransition {
  readonly from: TriedGame
  readonly to: TriedGame
  readonly changes: readonly GameChange[]
  /** That of `to`. Undefined if it takes no matches of other versions. */
  readonly upgrade: UntypedUpgrade | undefined
  /** The author's functions that run on this way, such as `entities.player`. */
  readonly functions: readonly string[]
  /** The `upgrade.back` of `from`, if it is meant for `to`. */
  readonly back: UntypedDowngrade | undefined
  readonly isRollback: boolean
}

const IN_WORLDS = /^(entities|grids|attributes\.room|rules\.timers|rules\.effects)\.|^(level|opaque|tickRate)$/
const STAY = 'They stay in the database, and return with a build that has'

export function compareSaves(way: VersionTransition): SaveChange[] {
  return [...characterChanges(way), ...worldChanges(way), ...stateChanges(way)]
}

/** Tries the conversion on the old version's initial state. */
function stateChanges({ from, to, back }: VersionTransition): SaveChange[] {
  const [old, next] = [from.rules.state, to.rules.state]
  if (old === undefined) return []
  const refusal = stateRefusalBetween(old, to, back)
  if (refusal !== undefined) return said('changed', 'state', 'all', `A match or world is refused: ${refusal}.`)
  if (next === undefined) return said('removed', 'state', 'some', 'Matches and worlds delete their private state.')
  const isMigrated = (next.migrations?.length ?? 0) > (old.migrations?.length ?? 0)
  return isMigrated
    ? said('added', 'state.migrations', 'none', 'Each match and world is converted when it resumes.')
    : []
}

/** What a release does to worlds, and its rollback does not undo. `functions` have no counterpart in `upgrade.back`. */
export function leftInWorlds(release: VersionTransition, functions: readonly string[]): SaveChange[] {
  if (!release.from.rules.lasting || !release.to.rules.lasting) return []
  const deleted = release.changes.filter(({ place, kind }) => kind !== 'added' && isDropped(release, place))
  return [
    ...functions.flatMap((name) =>
      said('changed', name, 'some', `Worlds may get wrong values. Add rules.upgrade.back.${name}.`),
    ),
    ...deleted.flatMap(({ place }) =>
      said('changed', place, 'some', 'What was deleted returns only by "tickmesh undo".'),
    ),
  ]
}

function said(kind: SaveChange['kind'], place: string, harm: SaveChange['harm'], effect: string): SaveChange[] {
  return [{ place, kind, harm, effect }]
}

function migrationsOf({ rules: { character } }: TriedGame): string[] {
  return character?.definition.migrations?.map(codeOf) ?? []
}

export function migrates({ from, to }: VersionTransition): boolean {
  return migrationsOf(to).length > migrationsOf(from).length
}

/** The bundler lays code out anew, and adds `$1` to a name that it has met before. */
function codeOf(value: unknown): string {
  return String(value).replace(/^\s+|(?<=\w)\$\d+\b/gm, '')
}

/** The saved fields as places, such as `entities.hero.gold`. */
export function savedPlacesOf({ rules: { savedFields = {} } }: TriedGame): string[] {
  return Object.entries(savedFields).flatMap(([type, names = []]) => names.map((name) => `entities.${type}.${name}`))
}

function characterChanges(way: VersionTransition): SaveChange[] {
  const [old, next] = [way.from.rules.character?.definition, way.to.rules.character?.definition]
  if (old === undefined) return next ? said('added', 'character', 'none', 'The game loads and saves characters.') : []
  if (next === undefined) return said('removed', 'character', 'all', `The game loads no characters. ${STAY} them.`)
  const [before, name] = [old.name ?? 'main', next.name ?? 'main']
  if (before !== name)
    return said('changed', 'character.name', 'all', `Players lose sight of their "${before}". ${STAY} that name.`)
  return [
    ...migrationChanges(way, name),
    ...initialChanges(old.initial, next.initial, 'character.initial', way),
    ...savedFieldChanges(way),
    ...fieldChanges(way, next.initial),
    ...(codeOf(old.boards) === codeOf(next.boards)
      ? []
      : said('changed', 'character.boards', 'none', "A player's scores are updated at the next join.")),
  ]
}

function migrationChanges({ from, to, isRollback }: VersionTransition, name: string): SaveChange[] {
  const [old, next] = [migrationsOf(from), migrationsOf(to)]
  const remedy = isRollback
    ? `Release the old code with this migration and one that undoes it, or give up their progress with "tickmesh undo ${name}@${old.length} --reset".`
    : 'Keep the migration, and add one that undoes it.'
  return (old.length > next.length ? old : next).flatMap((_, at) => {
    const place = `character.migrations[${at}]`
    if (at >= old.length) return said('added', place, 'none', 'Each character is converted when it is loaded.')
    if (at >= next.length) return said('removed', place, 'all', `All who have played with it are refused. ${remedy}`)
    if (old[at] === next[at]) return []
    return said(
      'changed',
      place,
      'some',
      'Characters that it has converted are not converted again. For them, add a migration.',
    )
  })
}

/** Only properties at the top level are filled in. A new migration is taken to do the rest. */
function initialChanges(old: unknown, next: unknown, place: string, way: VersionTransition, depth = 0): SaveChange[] {
  if (JSON.stringify(old) === JSON.stringify(next)) return []
  if (isRecord(old) && isRecord(next))
    return Object.keys({ ...old, ...next }).flatMap((key) =>
      initialChanges(old[key], next[key], `${place}.${key}`, way, depth + 1),
    )
  const kind = old === undefined ? 'added' : next === undefined ? 'removed' : 'changed'
  const [before, now] = [attributeKindOf(old), attributeKindOf(next)]
  const unless = (effect: string) =>
    migrates(way)
      ? said(kind, place, 'none', `${effect}, unless a migration converts it.`)
      : said(kind, place, 'some', `${effect}. Add a migration.`)
  if (kind === 'removed' && way.isRollback) return said(kind, place, 'aside', 'It stays stored for a later build.')
  if (kind === 'removed') return unless('It stays stored, but players lose it')
  if (kind === 'added' && depth > 1) return unless('Saved characters lack it')
  if (kind === 'added') return said(kind, place, 'none', 'Characters that lack it get the initial value.')
  if (isOtherKind(before, now)) return unless(`Saved characters have the type ${before} here, not ${now}`)
  return said(kind, place, 'none', 'Saved characters keep their own value.')
}

function savedFieldChanges({ from, to, isRollback }: VersionTransition): SaveChange[] {
  const [had, has] = [savedPlacesOf(from), savedPlacesOf(to)]
  return [...new Set([...has, ...had])].flatMap((field) => {
    if (had.includes(field) && has.includes(field)) return []
    const [kind, others] = has.includes(field) ? (['added', had] as const) : (['removed', has] as const)
    const place = field.replace('entities', 'savedFields')
    if (others.some((other) => other.split('.')[2] === field.split('.')[2]))
      return said(kind, place, 'none', 'The saved value moves between entity types.')
    if (kind === 'added') return said(kind, place, 'some', 'A character whose value does not fit is refused.')
    return said(kind, place, isRollback ? 'aside' : 'some', 'Players lose its value, unless the rules copy it.')
  })
}

/** A field with the name of a character's property is saved, or probably a copy. No rename applies to characters. */
function fieldChanges(way: VersionTransition, initial: object): SaveChange[] {
  const [before = [], now = []] = [way.from, way.to].map((version) =>
    describeGame(version.game).entities.flatMap(({ name: type, fields }) =>
      fields.map((one) => {
        const place = `entities.${type}.${one.name}`
        return { ...one, place, isSaved: savedPlacesOf(version).includes(place) }
      }),
    ),
  )
  const remedy = way.isRollback
    ? 'Keep the new field in the code to which you go back.'
    : 'A migration must make it fit.'
  return now.flatMap((field) => {
    const { name, place, isSaved } = field
    const isCopy = Object.hasOwn(initial, name) && !now.some((one) => one.name === name && one.isSaved)
    const old =
      before.find((one) => isSaved && one.isSaved && one.name === name) ?? before.find((one) => one.place === place)
    const [change] = old && (isSaved || isCopy) ? compareFields(old, field, place, place) : []
    if (change === undefined) return []
    if (change.fits === 'all' && change.lost === undefined) return said('changed', place, 'none', 'All characters fit.')
    const who = isSaved ? 'A character' : 'If the rules copy it into this field, a character'
    return said('changed', place, 'some', `${who} whose ${name} does not fit is refused. ${remedy}`)
  })
}

function worldChanges(way: VersionTransition): SaveChange[] {
  const [old, next] = [way.from.rules.lasting, way.to.rules.lasting]
  if (!old) return next ? said('added', 'lasting', 'none', 'Rooms that open from now on can last.') : []
  if (!next) return said('removed', 'lasting', 'all', `No world wakes. ${STAY} \`lasting\`.`)
  if (way.from.game.id !== way.to.game.id)
    return said('changed', 'id', 'all', `All worlds begin anew. ${STAY} their id.`)
  const dropped = (way.upgrade?.dropped ?? []).filter((name) => !Object(way.from.rules.upgrade).dropped?.includes(name))
  const inside = [...way.changes.flatMap((change) => inWorlds(way, change)), ...savedSeatChanges(way)]
  if (dropped.length > 0)
    inside.push(...said('changed', 'upgrade.dropped', 'some', `Worlds delete what is aside of ${dropped.join(', ')}.`))
  if (codeOf(old) === codeOf(next)) return inside
  if (next === true) return [...said('changed', 'lasting', 'none', 'All rooms last.'), ...inside]
  return [...said('changed', 'lasting', 'some', `Worlds that it no longer names do not wake. ${STAY} them.`), ...inside]
}

function savedSeatChanges({ from, to }: VersionTransition): SaveChange[] {
  // A game with characters has saved no seats.
  if (from.rules.character !== undefined) return []
  const refused = (seat: string) => `A world with ${seat} is refused. End its seats first, with room.close().`
  if (to.rules.character !== undefined) return said('added', 'character', 'some', refused('a saved seat'))
  const { maxPlayers } = to.game
  if (maxPlayers >= from.game.maxPlayers) return []
  return said('changed', 'maxPlayers', 'some', refused(`a saved seat above ${maxPlayers}`))
}

export function isDropped({ upgrade }: VersionTransition, place: string): boolean {
  const named = place.replace('attributes.room', 'roomAttributes').replace(/^(entities|grids|rules)\.|\.max$/g, '')
  return upgrade?.dropped?.includes(named) === true
}

function inWorlds(way: VersionTransition, { place, kind, fits, lost, convertedBy = '' }: GameChange): SaveChange[] {
  if (kind === 'renamed') return said(kind, place, 'none', 'Worlds keep it under this name.')
  if (!IN_WORLDS.test(place) || [way.from, way.to].flatMap(savedPlacesOf).includes(place)) return []
  const converter = `rules.upgrade.${way.isRollback && place !== 'level' ? 'back.' : ''}${convertedBy}`
  const what = kind === 'removed' ? 'it' : 'unfit values'
  if (way.functions.includes(convertedBy)) return said(kind, place, 'none', `Worlds are converted by ${converter}.`)
  if (fits === 'none')
    return said(kind, place, 'all', `Worlds are refused. ${convertedBy ? `Add ${converter}` : 'Keep it as it was'}.`)
  if (lost === 'renamed')
    return said(
      kind,
      place,
      'some',
      `A world with a replaced name is refused. Add it to rules.upgrade.renamedFrom, or add ${converter}.`,
    )
  if (kind !== 'removed' && fits === 'all' && lost === undefined) return said(kind, place, 'none', 'All worlds fit.')
  if (isDropped(way, place)) return said(kind, place, 'some', `Worlds delete ${what}, as rules.upgrade.dropped says.`)
  const reader = way.functions.find((name) => place.startsWith(`${name}.`) && kind === 'removed')
  if (reader) return said(kind, place, 'aside', `Worlds set it aside, unless the function for ${reader} reads it.`)
  const hint = kind === 'removed' && !way.isRollback ? ' If it was renamed, add it to rules.upgrade.renamedFrom.' : ''
  return said(kind, place, 'aside', `Worlds set ${what} aside for a later build.${hint}`)
}

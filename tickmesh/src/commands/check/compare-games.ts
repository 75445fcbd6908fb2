/** Lists what differs between two versions of a game, and what each difference means for a running match. */
import {
  convertibleShare,
  type EntityDescription,
  type FieldDescription,
  fieldText,
  type GameDescription,
  type GridDescription,
  incompatibilityOf,
  isOtherKind,
  isSameField,
  type NamedField,
  type RecordDescription,
} from '@tickmesh/shared/internal'

export interface GameChange {
  /** Such as `entities.player.hp`. */
  readonly place: string
  readonly kind: 'added' | 'removed' | 'changed' | 'renamed'
  /** What the changed part was and what it is, for people. Empty if `kind` says it all. */
  readonly detail: string
  /**
   * Which matches can move on with this change, without a function of the author's:
   * - `all`
   * - `some`: those whose present values fit
   * - `none`
   */
  readonly fits: 'all' | 'some' | 'none'
  /** The function in `rules.upgrade` that can convert the others, such as `entities.player`. */
  readonly convertedBy?: string
  /** Only if the field has lost a part, flag or value. `renamed`: a new name stands in the position of a value. */
  readonly lost?: 'removed' | 'renamed'
}

type Difference = Omit<GameChange, 'place' | 'kind'>

export function compareGames(old: GameDescription, next: GameDescription): GameChange[] {
  const asNamed = (name: string) => ({ name })
  const records = (['events', 'commands', 'toServer', 'toClient'] as const).flatMap((list) =>
    compareLists(list.startsWith('to') ? `messages.${list}` : list, old[list], next[list], compareRecords),
  )
  const attributes = (['room', 'player'] as const).flatMap((owner) => {
    const convertedBy = `${owner}Attributes` as const
    return compareLists(`attributes.${owner}`, old[convertedBy], next[convertedBy], (a, b, place) =>
      isOtherKind(a.kind, b.kind) ? changed(place, { detail: `${a.kind} → ${b.kind}`, fits: 'none', convertedBy }) : [],
    )
  })
  return [
    ...compareValues('id', old.id, next.id, 'none'),
    ...compareValues('tickRate', old.tickRate, next.tickRate, 'all'),
    ...compareValues('snapshotRate', old.snapshotRate, next.snapshotRate, 'all'),
    ...compareValues('maxPlayers', old.maxPlayers, next.maxPlayers, next.maxPlayers < old.maxPlayers ? 'some' : 'all'),
    ...compareLists('input', old.levels, next.levels, (a, b, place) => compareFields(a, b, place, undefined)),
    ...compareLists('input', old.presses.map(asNamed), next.presses.map(asNamed), () => []),
    ...compareLists('input', old.pressValues ?? [], next.pressValues ?? [], (a, b, place) =>
      // No state keeps the values of a press, so all changes fit.
      compareFields(a, b, place, undefined).map((change) => ({ ...change, fits: 'all' })),
    ),
    ...compareValues('input.perTick', String(old.perTick ?? 1), String(next.perTick ?? 1), 'all'),
    ...compareLists('entities', old.entities, next.entities, compareEntities),
    ...compareLists('grids', old.grids ?? [], next.grids ?? [], compareGrids),
    ...records,
    ...attributes,
    ...compareLists('', old.hasOpaque ? [OPAQUE] : [], next.hasOpaque ? [OPAQUE] : [], () => []),
    ...compareLevels(old.hasLevel === true, next.hasLevel === true),
  ]
}

const OPAQUE = { name: 'opaque' }

/** The type of a level is not known at run time, so only its presence can be compared. */
function compareLevels(had: boolean, has: boolean): GameChange[] {
  if (had === has) return []
  if (had) return [{ place: 'level', kind: 'removed', detail: '', fits: 'all' }]
  return [{ place: 'level', kind: 'added', detail: '', fits: 'none', convertedBy: 'level' }]
}

function changed(place: string, difference: Difference): GameChange[] {
  return [{ place, kind: 'changed', ...difference }]
}

function compareValues<Value>(place: string, old: Value, next: Value, fits: GameChange['fits']): GameChange[] {
  return old === next ? [] : changed(place, { detail: `${String(old)} → ${String(next)}`, fits })
}

function compareLists<Item extends { readonly name: string }>(
  list: string,
  old: readonly Item[],
  next: readonly Item[],
  compare: (old: Item, next: Item, place: string) => GameChange[],
): GameChange[] {
  const placeOf = ({ name }: Item) => (list === '' ? name : `${list}.${name}`)
  const only = (item: Item, kind: GameChange['kind']): GameChange[] => [
    { place: placeOf(item), kind, detail: '', fits: 'all' },
  ]
  const removed = old.filter(({ name }) => !next.some((item) => item.name === name))
  return [
    ...next.flatMap((item) => {
      const before = old.find(({ name }) => name === item.name)
      return before === undefined ? only(item, 'added') : compare(before, item, placeOf(item))
    }),
    ...removed.flatMap((item) => only(item, 'removed')),
  ]
}

function compareRecords(old: RecordDescription, next: RecordDescription, place: string): GameChange[] {
  const details = old.hash === next.hash ? [] : ['other fields']
  if (old.answerHash !== next.answerHash) {
    if (old.answerHash === undefined) details.push('message → request')
    else details.push(next.answerHash === undefined ? 'request → message' : 'other answer')
  }
  return details.length === 0 ? [] : changed(place, { detail: details.join(', '), fits: 'all' })
}

function compareEntities(old: EntityDescription, next: EntityDescription, place: string): GameChange[] {
  return [
    ...compareValues(`${place}.max`, old.max, next.max, next.max < old.max ? 'some' : 'all'),
    ...compareLists(place, old.fields, next.fields, (a, b, field) => compareFields(a, b, field, place)),
  ]
}

/** A match moves on unless a cell that was set would be lost. */
function compareGrids(old: GridDescription, next: GridDescription, place: string): GameChange[] {
  const [before, now] = [old, next].map(({ width, height, cell }) => `grid(${width}, ${height}, ${fieldText(cell)})`)
  const fitsAll =
    next.width >= old.width && next.height >= old.height && convertibleShare(old.cell, next.cell) === 'all'
  const fits = fitsAll ? 'all' : 'some'
  if (before !== now)
    return changed(place, {
      detail: `${before} → ${now}`,
      fits,
      ...(!fitsAll && { convertedBy: place }),
      ...lostIn(old.cell, next.cell),
    })
  return compareFields({ name: '', field: old.cell }, { name: '', field: next.cell }, place, undefined)
}

/** Inputs have no function (`convertedBy`), and need none: a value that does not carry over becomes neutral. */
export function compareFields(
  { field: old }: NamedField,
  { field: next }: NamedField,
  place: string,
  convertedBy: string | undefined,
): GameChange[] {
  if (isSameField(old, next)) {
    const others = (['visibility', 'initial', 'smooth'] as const).filter((key) => old[key] !== next[key])
    if (JSON.stringify(old.parts) !== JSON.stringify(next.parts)) others.push('initial')
    return others.length === 0 ? [] : changed(place, { detail: `other ${others.join(', ')}`, fits: 'all' })
  }
  const detail = `${fieldText(old)} → ${fieldText(next)}`
  const fits = convertibleShare(old, next)
  const fit = convertedBy === undefined || fits === 'all' ? ({ fits: 'all' } as const) : { fits, convertedBy }
  return changed(place, { detail, ...fit, ...lostIn(old, next) })
}

function lostIn(old: FieldDescription, next: FieldDescription): Pick<GameChange, 'lost'> {
  const own = old.names.map((name, raw) => {
    if (next.names.includes(name)) return undefined
    return incompatibilityOf(old, next, raw) === 'renamed' ? 'renamed' : 'removed'
  })
  const inner = (old.parts ?? []).map(({ name, field }) => {
    const now = next.parts?.find((part) => part.name === name)
    return now === undefined ? 'removed' : lostIn(field, now.field).lost
  })
  const lost = (['renamed', 'removed'] as const).find((kind) => [...own, ...inner].includes(kind))
  return lost === undefined ? {} : { lost }
}

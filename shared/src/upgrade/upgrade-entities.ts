/** Converts the entities of a world to another version of the game. They keep their ids, so references stay right. */

import {
  COLUMN_FLAGS,
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  HEADER_COUNTS,
  SEAT_PRESENT,
} from '../game/compiled-game.ts'
import type { IncrementalWork } from '../time/incremental-work.ts'
import type { World } from '../world/world.ts'
import { type Converted, EntityConverter } from './convert-entity.ts'
import type { Column } from './orphaned-data.ts'
import { isSameRaw, type Row, rowsOf, writeRaw } from './raw-field-value.ts'
import { isWorthKeeping, pathOfRemoved, type RemovedField, restoreRemoved } from './removed-fields.ts'
import { type Incompatibility, NO_ROOM, REMOVED, type SchemaConversion } from './schema-conversion.ts'

interface Entity {
  readonly table: EntityConverter
  readonly row: Row
  /** True if its owner is in the room. */
  readonly isPlayed: boolean
}

type Placed = Entity & Converted

export function seatProblem(seat: number, maxPlayers: number): string {
  return `seat ${seat} is in use, but maxPlayers is now ${maxPlayers}`
}

/** Throws UpgradeRefusal. */
export function* upgradeEntities(old: World, next: World, conversion: SchemaConversion): IncrementalWork {
  const { build, schema, entities } = conversion.from
  const { seatBase, seatRows } = old.game
  const isSeated = (seat: number) => seat > 0 && old.ints[seatBase + SEAT_PRESENT * seatRows + seat] === 1
  const tables = [
    ...entities.map(({ name, fields }) => {
      const type = old.game.entities.find((other) => other.name === name)
      return { name, build, schema, fields, rows: type ? rowsOf(old, type) : [], wasAside: false }
    }),
    ...conversion.offered.tables.map((table) => ({ ...table, wasAside: true })),
  ]
  const all: Entity[] = []
  for (const { rows, ...source } of tables) {
    const table = new EntityConverter(source, conversion)
    for (const row of rows) {
      all.push({ table, row, isPlayed: !source.wasAside && isSeated(row.owner) })
      yield row.raws.length
    }
  }
  const placed = yield* place(all, conversion)
  offerColumns(placed, conversion)
  cutColumns(placed, conversion)
  for (const { row, type, raws } of [...placed.values()].sort((a, b) => a.row.id - b.row.id)) {
    const at = next.ints[HEADER_COUNTS + type.index] ?? 0
    next.ints[HEADER_COUNTS + type.index] = at + 1
    next.ints[type.base + COLUMN_ID * type.rows + at] = row.id
    next.ints[type.base + COLUMN_OWNER * type.rows + at] = row.owner
    next.ints[type.base + COLUMN_FLAGS * type.rows + at] = row.flags
    for (const [n, { field, offset }] of type.fields.entries()) writeRaw(next, field, offset + at, raws[n] ?? 0)
    yield raws.length
  }
}

/** Returns the entities that go on, by their ids, and cuts the others. */
function* place(all: readonly Entity[], conversion: SchemaConversion): IncrementalWork<Map<number, Placed>> {
  const { maxPlayers } = conversion.to
  const placed = new Map<number, Placed>()
  const cutRows = new Map<EntityConverter, Row[]>()
  const cut = ({ table, row, isPlayed }: Entity, misfit: Incompatibility): void => {
    const isObsolete = isPlayed && misfit.isRemoved === true && conversion.playerEntities !== 'kept'
    // The entity would have gone with its player anyway.
    if (isObsolete && conversion.playerEntities === 'transient') return
    // A player cannot go on without an avatar.
    if (isPlayed && !isObsolete && !conversion.isDropped(table.name))
      conversion.evict(
        row.owner,
        misfit.isRemoved ? `a player owns a "${table.name}", and ${misfit.cause}` : misfit.cause,
      )
    if (conversion.cut(table.name, misfit, table.source.wasAside))
      add(cutRows, table, isPlayed ? { ...row, owner: 0 } : row)
  }
  const fitting: Placed[] = []
  for (const entity of all) {
    const result = entity.table.convert(entity.row)
    if (result === 'dropped') conversion.note(entity.table.name, 'dropped', 1, 'a function has dropped it')
    else if ('cause' in result) cut(entity, result)
    else fitting.push({ ...entity, ...result })
    yield entity.row.raws.length
  }
  const ofType = new Map<CompiledEntity, Placed[]>()
  // If a type is full, the entities of players come first, and those that were aside last.
  const rank = ({ isPlayed, row }: Entity) => Number(isPlayed && row.owner <= maxPlayers)
  for (const entity of fitting.sort((a, b) => rank(b) - rank(a))) {
    const { table, row, type } = entity
    if (placed.has(row.id)) cut(entity, NO_ROOM)
    else if (row.owner > maxPlayers && !entity.isPlayed) cut(entity, { cause: seatProblem(row.owner, maxPlayers) })
    else if (add(ofType, type, entity) <= type.max) {
      const isEvicted = row.owner > maxPlayers
      if (isEvicted) conversion.evict(row.owner, seatProblem(row.owner, maxPlayers)).push(row.id)
      placed.set(row.id, isEvicted ? { ...entity, row: { ...row, owner: 0 } } : entity)
      if (table.source.wasAside) conversion.note(table.name, 'returned')
    }
    yield 1
  }
  for (const [{ name, max }, entities] of ofType) {
    const cause = `there are ${entities.length} entities of the type "${name}", but its max is now ${max}`
    for (const entity of entities.slice(max)) cut(entity, { cause })
  }
  for (const [{ name, fields, source }, rows] of cutRows) {
    const { build, schema, wasAside } = source
    const notFor = conversion.goesBack && !wasAside ? conversion.to.build : source.notFor
    conversion.aside.tables.push({ name, build, schema, fields, rows, ...(notFor && { notFor }) })
  }
  return placed
}

/** Returns the length of the list. */
function add<Key, Value>(lists: Map<Key, Value[]>, key: Key, value: Value): number {
  const list = lists.get(key) ?? []
  lists.set(key, list)
  return list.push(value)
}

function offerColumns(placed: ReadonlyMap<number, Placed>, conversion: SchemaConversion): void {
  const { renames, described, offered, aside } = conversion
  const idsAside = new Set(aside.tables.flatMap(({ rows }) => rows.map(({ id }) => id)))
  // The last to go returns first: a list must be back before the part that went earlier can find its items.
  for (const old of [...offered.columns].reverse()) {
    const type = renames.name(old.type)
    const column = { ...old, type, ...renames.fields([old], old.type, type)[0] }
    const place = pathOfRemoved(type, column)
    const fields = described.entities.find(({ name }) => name === type)?.fields ?? []
    const at = conversion.isDropped(place) ? -1 : fields.findIndex(({ name }) => name === column.name)
    const waiting = column.ids.flatMap((id, index) => {
      let raw = column.raws[index] ?? 0
      const entity = placed.get(id)
      // The values of an entity end with it.
      if (entity === undefined ? !idsAside.has(id) : entity.type.name !== type) return []
      const [to, now] = [fields[at]?.field, entity?.raws[at]]
      if (entity !== undefined && to !== undefined && now !== undefined) {
        ;[raw, entity.raws[at]] = restoreRemoved(column, raw, to, now)
        if (!isSameRaw(raw, column.raws[index])) conversion.note(place, 'returned')
      }
      return isWorthKeeping(column, raw) ? { id, raw } : []
    })
    keep(column, waiting, conversion, true)
  }
  aside.columns.reverse()
}

function cutColumns(placed: ReadonlyMap<number, Placed>, conversion: SchemaConversion): void {
  const values = new Map<RemovedField & { readonly type: string }, Kept[]>()
  for (const { row, missing } of placed.values())
    for (const one of missing) add(values, one, { id: row.id, raw: row.raws[one.at] ?? 0 })
  for (const [missing, kept] of values) keep(missing, kept, conversion, false)
}

interface Kept {
  readonly id: number
  readonly raw: Column['raws'][number]
}

function keep(
  missing: Omit<Column, 'ids' | 'raws'>,
  kept: Kept[],
  conversion: SchemaConversion,
  wasAside: boolean,
): void {
  const { type, name, field, inner } = missing
  const misfit = wasAside ? NO_ROOM : REMOVED
  if (kept.length === 0 || !conversion.cut(pathOfRemoved(type, missing), misfit, wasAside, kept.length)) return
  const [ids, raws] = [kept.map(({ id }) => id), kept.map(({ raw }) => raw)]
  conversion.aside.columns.push({ type, name, field, ...(inner && { inner }), ids, raws })
}

/** Copies a world into one of another version of the game, by the names of inputs, entity types and fields. */
import type { GridView } from '../blocks/grid-view.ts'
import { NetError } from '../error.ts'
import {
  BUILT_IN_COLUMNS,
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledGame,
  type CompiledLevel,
  HEADER_COUNTS,
  SEAT_PRESENT,
} from '../game/compiled.ts'
import type { AnyField } from '../game/field.ts'
import { fromRaw, toRaw } from '../game/quantize.ts'
import { levelOffset, pressOffset } from '../world/input-view.ts'
import type { World } from '../world/world.ts'
import { carryValue, fieldText, isSameField } from './carry-value.ts'
import { describeField, type FieldDescription } from './description.ts'
import { carryBlock, handleOf, plainOf, upgradeGrid } from './upgrade-blocks.ts'
import { callConvert, placeOf, type UntypedConvert, type UntypedUpgrade, UpgradeRefusal } from './upgrade-rules.ts'

/** An error shows at most this many characters of a value. */
const MOST_SHOWN = 120

/** `next` must be new and empty. `old` is only read, and `build` is its build name. Throws UpgradeRefusal. */
export function upgradeWorld(old: World, next: World, upgrade: UntypedUpgrade, build: string): void {
  next.ints.set(old.ints.subarray(0, HEADER_COUNTS))
  for (let seat = 1; seat <= old.game.maxPlayers; seat++) upgradeSeat(old, next, seat)
  for (const to of next.game.entities) {
    const from = old.game.entities.find(({ name }) => name === to.name)
    const place = placeOf(upgrade, `entities.${to.name}`)
    if (from === undefined || (from.grid === undefined) !== (to.grid === undefined)) continue
    if (to.grid === undefined) upgradeTable({ old, next, from, to, build, place, convert: upgrade.entities?.[to.name] })
    else upgradeGrid(to.name, gridOf(old, to.name), gridOf(next, to.name))
  }
  next.seal()
  next.adopt()
}

function gridOf({ byName }: World, name: string): GridView {
  return byName[name] as unknown as GridView
}

function described(field: AnyField): FieldDescription {
  return describeField('', field).field
}

export function refuseSeat(seat: number, { maxPlayers }: CompiledGame): void {
  if (seat > maxPlayers) throw new UpgradeRefusal(`seat ${seat} is in use, but maxPlayers is now ${maxPlayers}`)
}

function nameOf({ name, part }: CompiledLevel): string {
  return part === '' ? name : `${name}.${part}`
}

/** A held input that does not carry over is neutral until the player's page sends the next one. */
function upgradeSeat(old: World, next: World, seat: number): void {
  const [from, to] = [old.game, next.game]
  // An empty seat keeps its press counters, too, so that its next player spawns entities with new ids.
  for (const { name, index } of to.presses) {
    const before = from.presses.find((other) => other.name === name)
    if (before !== undefined && seat <= to.maxPlayers)
      next.ints[pressOffset(to, index) + seat] = old.ints[pressOffset(from, before.index) + seat] ?? 0
  }
  if (old.ints[from.seatBase + SEAT_PRESENT * from.seatRows + seat] !== 1) return
  refuseSeat(seat, to)
  next.ints[to.seatBase + SEAT_PRESENT * to.seatRows + seat] = 1
  if (to.teams !== undefined) next.ints[to.teams.base + seat] = from.teams?.of(old.ints, seat) ?? 0
  for (const level of to.levels) {
    const before = from.levels.find((other) => nameOf(other) === nameOf(level))
    if (before === undefined) continue
    const raw = carryValue(before.field, level.field, old.ints[levelOffset(from, before.index) + seat] ?? 0)
    next.ints[levelOffset(to, level.index) + seat] = raw ?? level.field.initial
  }
}

interface Tables {
  readonly old: World
  readonly next: World
  readonly from: CompiledEntity
  readonly to: CompiledEntity
  readonly build: string
  /** Names `convert` in errors. */
  readonly place: string
  readonly convert: UntypedConvert | undefined
}

function upgradeTable(tables: Tables): void {
  const { old, next, from, to, place, convert } = tables
  const count = old.ints[HEADER_COUNTS + from.index] ?? 0
  if (count > to.max)
    throw new UpgradeRefusal(`there are ${count} entities of the type "${to.name}", but its max is now ${to.max}`)
  next.ints[HEADER_COUNTS + to.index] = count
  for (let column = 0; column < BUILT_IN_COLUMNS; column++) {
    const at = from.base + column * from.rows
    next.ints.set(old.ints.subarray(at, at + count), to.base + column * to.rows)
  }
  const pairs = to.fields.map((now) => ({ now, before: from.fields.find(({ name }) => name === now.name) }))
  const changed = pairs.flatMap(({ now, before }) =>
    before && !isSameField(described(before.field), described(now.field)) ? now.name : [],
  )
  for (let row = 0; row < count; row++) {
    refuseSeat(old.ints[from.base + COLUMN_OWNER * from.rows + row] ?? 0, next.game)
    const carried = pairs.map(({ now, before }) =>
      before === undefined
        ? now.field.initial
        : carry(tables, before.field, now.field, old.ints[before.offset + row] ?? 0),
    )
    const raws = convert === undefined ? carried : convertRow(tables, row, carried, changed)
    for (const [at, { now, before }] of pairs.entries()) {
      const raw = raws[at]
      if (raw === undefined) {
        const value = JSON.stringify(before && plainValue(old, before.field, old.ints[before.offset + row] ?? 0))
        throw new UpgradeRefusal(
          `${to.name}.${now.name} is ${value.length > MOST_SHOWN ? `${value.slice(0, MOST_SHOWN)} …` : value}, which ${fieldText(described(now.field))} cannot hold. Set it in ${place}`,
        )
      }
      next.ints[now.offset + row] = raw
    }
  }
}

function carry({ old, next }: Tables, from: AnyField, to: AnyField, raw: number): number | undefined {
  if (from.block === undefined) return carryValue(from, to, raw)
  return old.blocks && next.blocks && carryBlock(next.blocks, from, to, old.blocks.read(raw, from.block))
}

function plainValue({ blocks }: World, field: AnyField, raw: number): unknown {
  return field.block && blocks ? plainOf(field, blocks.read(raw, field.block)) : fromRaw(field, raw)
}

function rawOf({ blocks }: World, field: AnyField, value: unknown, place: string): number {
  return field.block && blocks ? handleOf(blocks, field, value, place) : toRaw(field, value, true, place)
}

/** The values of an entity, as the author's functions get them. */
export function valuesOfRow(world: World, entity: CompiledEntity, row: number): Record<string, unknown> {
  const { ints } = world
  const [id, owner] = [COLUMN_ID, COLUMN_OWNER].map((column) => ints[entity.base + column * entity.rows + row])
  const values: Record<string, unknown> = { id, owner }
  for (const { name, field, offset } of entity.fields) values[name] = plainValue(world, field, ints[offset + row] ?? 0)
  return values
}

/** Returns the raw values of an entity after the author's function. Undefined: the field has no value. */
function convertRow(
  { old, next, from, to, build, place, convert }: Tables,
  row: number,
  carried: readonly (number | undefined)[],
  changed: readonly string[],
): (number | undefined)[] {
  const before = valuesOfRow(old, from, row)
  const { id, owner } = before
  const values: Record<string, unknown> = { id, owner }
  for (const [at, { name, field }] of to.fields.entries()) {
    const raw = carried[at]
    if (raw !== undefined) values[name] = plainValue(next, field, raw)
  }
  callConvert(place, () => convert?.(before, values, { build, changed }, Number(id)))
  try {
    return to.fields.map(({ name, field }) =>
      values[name] === undefined ? undefined : rawOf(next, field, values[name], `${to.name}.${name}`),
    )
  } catch (error) {
    if (!(error instanceof NetError)) throw error
    throw new UpgradeRefusal(`after ${place}, ${error.text.replace(/\.$/, '')}`)
  }
}

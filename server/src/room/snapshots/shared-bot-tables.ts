/**
 * The large tables that look the same to all bots of a room, such as the pellets of an .io game. They are copied once a
 * tick instead of once for each bot, and each entity has one object instead of one for each bot.
 */
import {
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledField,
  clearRows,
  copyInts,
  copyRows,
  HEADER_COUNTS,
  LOCKED_SHOWN,
  predictsAll,
  World,
} from '@tickmesh/shared/internal'
import type { Match } from '../match/match.ts'

/** A table of the default size is cheap enough to copy for each bot. */
const MAX_UNSHARED_ROWS = 256

const tablesOf = new WeakMap<Match, SharedBotTables>()

/** Only for rooms without interest management. Returns undefined if the game has no table to share. */
export function sharedBotTablesOf(match: Match): SharedBotTables | undefined {
  const { game } = match
  if (game.attachments || !(game.predict === 'own' || predictsAll(game))) return undefined
  const types = game.entities.filter(
    ({ max, grid, fields }) =>
      max > MAX_UNSHARED_ROWS && !grid && fields.every(({ field }) => ['public', 'server'].includes(field.visibility)),
  )
  if (types.length === 0) return undefined
  const tables = tablesOf.get(match) ?? new SharedBotTables(match, types)
  tablesOf.set(match, tables)
  return tables
}

export class SharedBotTables {
  readonly world: World
  readonly types: readonly CompiledEntity[]
  readonly #match: Match
  /** By type and seat: 1 if the seat owns such an entity. A bot predicts its own entities, so it cannot use the delayed copy. */
  readonly #owns: Uint8Array
  #updatedTick = -2
  #firstTick = 0

  constructor(match: Match, types: readonly CompiledEntity[]) {
    const { game, sim } = match
    this.#match = match
    this.types = types
    this.world = new World(game, { viewsLocked: LOCKED_SHOWN, blocks: sim.world.blocks })
    this.#owns = new Uint8Array(game.entities.length * game.seatRows)
  }

  /** True if the copy of this tick is not what this seat's bot must see. */
  differsFor(seat: number, type: CompiledEntity): boolean {
    return this.#owns[type.index * this.#match.game.seatRows + seat] === 1
  }

  /** Only the first call of a tick copies. `firstTick` is the first tick that the calling bot may see. */
  update(firstTick: number): void {
    const { game, tick, sim, history, window } = this.#match
    if (tick === this.#updatedTick) return
    // A bot that has just joined must not move the view of the others forward.
    if (tick !== this.#updatedTick + 1) this.#firstTick = firstTick
    this.#updatedTick = tick
    const { world, types } = this
    const viewTick = Math.min(tick, Math.max(tick - game.ticksPerSnapshot, window.oldestView + 1, this.#firstTick))
    const source = predictsAll(game) ? sim.world.ints : history.find(viewTick)
    if (source === undefined) return
    world.tick = tick
    world.level = sim.world.level
    this.#owns.fill(0)
    for (let n = 0; n < types.length; n++) {
      const type = types[n] as CompiledEntity
      copyShownTable(type, source, world)
      for (let i = 0; i < type.fields.length; i++) {
        const { field, offset } = type.fields[i] as CompiledField
        if (field.visibility === 'server')
          world.ints.fill(field.initial, offset, offset + world.table(type.index).count)
      }
      this.#noteOwners(type, source)
      this.#noteOwners(type, sim.world.ints)
    }
    world.adopt()
  }

  #noteOwners(type: CompiledEntity, ints: Int32Array): void {
    const owners = type.base + COLUMN_OWNER * type.rows
    const first = type.index * this.#match.game.seatRows
    for (let at = owners, end = owners + (ints[HEADER_COUNTS + type.index] as number); at < end; at++)
      if (ints[at] !== 0) this.#owns[first + (ints[at] as number)] = 1
  }
}

/** Replaces a table of `world` with that of a snapshot, whose timers keep the time that they had left. */
export function copyShownTable(type: CompiledEntity, from: Int32Array, world: World): void {
  const { ints } = world
  const { index, timers } = type
  const count = from[HEADER_COUNTS + index] as number
  const before = ints[HEADER_COUNTS + index] as number
  // The chunks of a grid keep their rows, and only their fields change.
  if (type.grid !== undefined && count === before) {
    for (let i = 0; i < type.fields.length; i++) {
      const { offset } = type.fields[i] as CompiledField
      copyInts(from, offset, ints, offset, count)
    }
  } else {
    world.table(index).objects.follow(ints, from, before)
    copyRows(type, from, 0, ints, 0, count)
  }
  clearRows(type, ints, count, before)
  ints[HEADER_COUNTS + index] = count
  for (let row = 0; timers !== undefined && row < count; row++) timers.interpolate(from, row, from, row, 0, ints, row)
}

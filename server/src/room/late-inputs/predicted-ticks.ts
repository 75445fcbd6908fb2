/**
 * The recent ticks as clients have predicted their own entities. The history keeps the guesses, because rivals were sent
 * those. But a player who shoots at its own grenade has seen it where the late ticks have put it.
 */
import {
  compactTable,
  copyRow,
  copyWorld,
  findRow,
  HEADER_COUNTS,
  type Simulation,
  type SnapshotSource,
  TickCache,
  type WorldHistory,
} from '@tickmesh/shared/internal'
import type { OpenTicks } from './open-ticks.ts'
import type { SavedEntity } from './saved-entity.ts'

export class PredictedTicks implements SnapshotSource {
  private readonly sim: Simulation
  private readonly history: WorldHistory
  private readonly keptTicks: number
  /** The first `count` have run a late tick in the last `keptTicks`. */
  private readonly entities: (SavedEntity | undefined)[] = []
  private count = 0
  /** Lag compensation holds some of these while it asks for others. */
  private readonly worlds: TickCache<Int32Array>
  private row: Int32Array | undefined = undefined

  constructor(sim: Simulation, history: WorldHistory, keptTicks: number) {
    this.sim = sim
    this.history = history
    this.keptTicks = keptTicks
    this.worlds = new TickCache(history.capacity, 1, () => new Int32Array(sim.game.worldInts))
  }

  /** Call this after each late tick. */
  add(open: OpenTicks, tick: number, presentTick: number): void {
    for (let slot = 0; slot < this.history.capacity; slot++) this.worlds.evictFor(slot)
    for (let i = 0; i < open.count; i++) {
      const entity = open.entities[i] as SavedEntity
      if (entity.fromTick > tick + 1) continue
      entity.extendPath(tick, this.keptTicks)
      if (entity.caughtUpTick < 0) this.entities[this.count++] = entity
      entity.caughtUpTick = presentTick
    }
  }

  /** `oldestTick`: the present tick, or the next one of a seat that is catching up. */
  dropOld(oldestTick: number): void {
    const { entities, count } = this
    this.worlds.age()
    this.count = 0
    for (let i = 0; i < count; i++) {
      const entity = entities[i] as SavedEntity
      entities[i] = undefined
      if (oldestTick - entity.caughtUpTick <= this.keptTicks) entities[this.count++] = entity
      else entity.caughtUpTick = -1
    }
  }

  find(tick: number): Int32Array | undefined {
    const stored = this.history.find(tick)
    if (stored === undefined || this.count === 0) return stored
    const world = this.worlds.find(tick) ?? this.fill(tick, stored)
    if (world === undefined) return stored
    // Journals have only the guesses.
    this.sim.inputs.isRepeatable = false
    return world
  }

  /** Returns undefined if no entity has run this tick late. */
  private fill(tick: number, stored: Int32Array): Int32Array | undefined {
    const { game } = this.sim
    this.row ??= new Int32Array(game.worldInts)
    let world: Int32Array | undefined
    for (let i = 0; i < this.count; i++) {
      const entity = this.entities[i] as SavedEntity
      if (!entity.readPath(entity.goneTick < 0 ? tick : Math.min(tick, entity.goneTick), this.row)) continue
      if (world === undefined) {
        world = this.worlds.add(tick, 0)
        copyWorld(game, stored, world)
      }
      put(entity, this.row, world)
    }
    return world
  }
}

/** Replaces, adds or removes the entity in `ints`, as row 0 of `from` has it. */
function put({ type, view }: SavedEntity, from: Int32Array, ints: Int32Array): void {
  const count = ints[HEADER_COUNTS + type.index] ?? 0
  const row = findRow(type, ints, count, view.id)
  if (row < 0 && count === type.max) return
  if (row < 0) ints[HEADER_COUNTS + type.index] = count + 1
  copyRow(type, from, 0, ints, row < 0 ? count : row)
  if (row < 0 || !view.alive) compactTable(type, ints)
}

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
} from '@tickmesh/shared/internal'
import type { OpenTicks } from './open-ticks.ts'
import type { SavedEntity } from './saved-entity.ts'

/** A display frame lies between two ticks, and lag compensation asks for one more. */
const WORLDS = 3

export class PredictedTicks implements SnapshotSource {
  private readonly sim: Simulation
  private readonly history: SnapshotSource
  private readonly keptTicks: number
  /** The first `count` have run a late tick in the last `keptTicks`. */
  private readonly entities: (SavedEntity | undefined)[] = []
  private count = 0
  private readonly worlds: (Int32Array | undefined)[] = []
  /** The tick of each of `worlds`; -1: outdated. */
  private readonly ticks = new Int32Array(WORLDS).fill(-1)
  private row: Int32Array | undefined = undefined

  constructor(sim: Simulation, history: SnapshotSource, keptTicks: number) {
    this.sim = sim
    this.history = history
    this.keptTicks = keptTicks
  }

  /** Call this after each late tick. */
  add(open: OpenTicks, tick: number, presentTick: number): void {
    this.ticks.fill(-1)
    for (let i = 0; i < open.count; i++) {
      const entity = open.entities[i] as SavedEntity
      if (entity.fromTick > tick + 1) continue
      entity.extendPath(tick, this.keptTicks)
      if (entity.caughtUpTick < 0) this.entities[this.count++] = entity
      entity.caughtUpTick = presentTick
    }
  }

  dropOld(presentTick: number): void {
    const { entities, count } = this
    this.count = 0
    for (let i = 0; i < count; i++) {
      const entity = entities[i] as SavedEntity
      entities[i] = undefined
      if (presentTick - entity.caughtUpTick <= this.keptTicks) entities[this.count++] = entity
      else entity.caughtUpTick = -1
    }
  }

  find(tick: number): Int32Array | undefined {
    const stored = this.history.find(tick)
    if (stored === undefined || this.count === 0) return stored
    const slot = tick % WORLDS
    if (this.ticks[slot] !== tick && !this.fill(slot, tick, stored)) return stored
    // Journals have only the guesses.
    this.sim.inputs.isRepeatable = false
    return this.worlds[slot]
  }

  /** Returns false, and changes nothing, if no entity has run this tick late. */
  private fill(slot: number, tick: number, stored: Int32Array): boolean {
    const { game } = this.sim
    this.row ??= new Int32Array(game.worldInts)
    for (let i = 0; i < this.count; i++) {
      const entity = this.entities[i] as SavedEntity
      if (!entity.readPath(tick, this.row)) continue
      this.worlds[slot] ??= new Int32Array(game.worldInts)
      const ints = this.worlds[slot]
      if (this.ticks[slot] !== tick) copyWorld(game, stored, ints)
      this.ticks[slot] = tick
      put(entity, this.row, ints)
    }
    return this.ticks[slot] === tick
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

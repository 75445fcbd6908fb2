/**
 * Compares older snapshots with the current one, once for all clients. Snapshot messages can leave out entities, which
 * clients then move by themselves. The server computes the same movement here, to find out which entities look different
 * on the clients than they are, and about how many bits an update would take.
 */
import {
  bytesBetween,
  copyWorld,
  type Extrapolator,
  HEADER_COUNTS,
  liveInts,
  type SnapshotSource,
  TickCache,
} from '@tickmesh/shared/internal'
import type { CompiledInterest, InterestTable } from './compiled-interest.ts'

/** The entity's real state is the same as on the clients. */
export const CLEAN = 0
/** Clients show a wrong value for at least one field of the entity. */
export const DIFFERS = 1
/** The entity's owner or flags have changed, so an update is always sent. */
const CHANGED = 2
/** The entity has moved, and clients cannot extrapolate it. An update is always sent, or it would freeze and then jump. */
export const MOVED = 3

/** Estimated size of an updated field, in eighths of a bit, without the bits of its value. */
const FIELD_EIGHTHS = 18
/** Estimated size of an updated entity, in eighths of a bit, without its fields. */
const ROW_EIGHTHS = 16

/** Returns the state of an entity for a client whose flags change otherwise than the true ones. `eighths` is its `bits`. */
export function stateFor(state: number, eighths: number, looksChanged: boolean): number {
  if (state === MOVED) return state
  if (looksChanged) return CHANGED
  return eighths === ROW_EIGHTHS ? CLEAN : DIFFERS
}

/** What clients show now of an older snapshot. Entities have the same indices as in that snapshot. */
class DeadReckonedSnapshot {
  /** The current index of each entity, as of tick `mappedAt`. -1: it no longer exists. */
  readonly map: Int32Array
  mappedAt = -1
  /** The entities, moved to tick `movedTo`; -1: not copied from the snapshot yet. */
  readonly ints: Int32Array
  movedTo = -1
  /** CLEAN, DIFFERS, CHANGED or MOVED for each entity, and the estimated size of an update, as of tick `movedTo`. */
  readonly state: Uint8Array
  readonly bits: Int32Array

  constructor({ game, total }: CompiledInterest) {
    this.map = new Int32Array(total)
    this.ints = new Int32Array(game.worldInts)
    this.state = new Uint8Array(total)
    this.bits = new Int32Array(total)
  }
}

export class DeadReckoningCache {
  private readonly setup: CompiledInterest
  private readonly history: SnapshotSource
  private readonly extrapolator: Extrapolator
  private readonly snapshots: TickCache<DeadReckonedSnapshot>
  private readonly moves: Uint8Array
  /** For each entity type: the tick since which `goPlain` applies to it; else infinity. */
  private readonly plainSince: Float64Array
  private now = -1
  private current: Int32Array = new Int32Array(0)

  constructor(setup: CompiledInterest, history: SnapshotSource, capacity: number, extrapolator: Extrapolator) {
    this.setup = setup
    this.history = history
    this.extrapolator = extrapolator
    this.snapshots = new TickCache(capacity, 2 * setup.game.ticksPerSnapshot, () => new DeadReckonedSnapshot(setup))
    this.moves = new Uint8Array(setup.tables.length)
    this.plainSince = new Float64Array(setup.tables.length).fill(Number.POSITIVE_INFINITY)
  }

  begin(now: number, current: Int32Array): void {
    if (now > this.now) this.snapshots.age()
    this.now = now
    this.current = current
  }

  /**
   * Call this when several clients compute the movement of this entity type differently than the server. From the next
   * tick on, clients no longer move these entities by themselves between updates.
   */
  goPlain(type: number): void {
    if (this.now < (this.plainSince[type] ?? 0)) this.plainSince[type] = this.now + 1
  }

  /** Returns whether `goPlain` began to apply after `tick`. Positions that clients computed since then may be wrong. */
  turnedPlainAfter(tick: number): boolean {
    for (let type = 0; type < this.plainSince.length; type++) {
      const since = this.plainSince[type] ?? 0
      if (since > tick && since <= this.now) return true
    }
    return false
  }

  /**
   * For each entity type: 1 if clients move these entities by themselves after an update in tick `asOf`, otherwise 0.
   * The next call overwrites the returned array.
   */
  movesFrom(asOf: number): Uint8Array {
    const { moves, setup } = this
    for (let type = 0; type < moves.length; type++) {
      moves[type] = setup.tables[type]?.goesOn === true && asOf < (this.plainSince[type] ?? 0) ? 1 : 0
    }
    return moves
  }

  /**
   * Returns what clients show now of entities whose last update was in tick `asOf`. Returns undefined if the server no
   * longer has that snapshot.
   */
  from(asOf: number): DeadReckonedSnapshot | undefined {
    const expected = this.mapped(asOf)
    if (expected === undefined || expected.movedTo === this.now) return expected
    if (expected.movedTo < 0 || expected.movedTo > this.now) {
      const truth = this.history.find(asOf)
      if (truth === undefined) return undefined
      copyWorld(this.setup.game, truth, expected.ints)
      expected.movedTo = asOf
    }
    const moves = this.movesFrom(asOf)
    this.extrapolator.advance(expected.ints, expected.movedTo, this.now, this.history, moves)
    expected.movedTo = this.now
    for (const table of this.setup.tables) this.compare(table, expected, moves[table.index] === 1)
    if (this.setup.store !== undefined) for (const table of this.setup.tables) this.compareBlocks(table, expected)
    return expected
  }

  /**
   * Returns an array that translates entity indices from the snapshot of `tick` to the current snapshot. -1: the entity no
   * longer exists. Returns undefined if the server no longer has the old snapshot.
   */
  mapFrom(tick: number): Int32Array | undefined {
    return this.mapped(tick)?.map
  }

  private mapped(tick: number): DeadReckonedSnapshot | undefined {
    const known = this.snapshots.find(tick)
    if (known?.mappedAt === this.now) return known
    const memory = this.history.find(tick)
    if (memory === undefined) return undefined
    const expected = known ?? this.snapshots.add(tick, liveInts(this.setup.game, memory))
    if (known === undefined) expected.movedTo = -1
    expected.mappedAt = this.now
    for (const table of this.setup.tables) this.fillMap(table, memory, expected.map)
    return expected
  }

  private fillMap({ first, index, plan: { ids } }: InterestTable, memory: Int32Array, map: Int32Array): void {
    const { current } = this
    const before = memory[HEADER_COUNTS + index] ?? 0
    const count = current[HEADER_COUNTS + index] ?? 0
    let row = 0
    for (let at = 0; at < before; at++) {
      const id = memory[ids + at] ?? 0
      while (row < count && (current[ids + row] ?? 0) < id) row++
      map[first + at] = row < count && current[ids + row] === id ? first + row : -1
    }
  }

  /** Sizes follow from contents. Handles depend on hidden writes, so an estimate from handles would reveal these writes. */
  private compareBlocks(
    { first, index, blocks }: InterestTable,
    { ints, map, state, bits }: DeadReckonedSnapshot,
  ): void {
    const { current } = this
    const { store } = this.setup
    const count = ints[HEADER_COUNTS + index] ?? 0
    for (let b = 0; b < blocks.length && store !== undefined; b++) {
      const { offset, type } = blocks[b] as InterestTable['blocks'][number]
      for (let row = 0; row < count; row++) {
        const at = first + row
        const now = (map[at] ?? -1) - first
        if (now < 0 || current[offset + now] === ints[offset + row]) continue
        const bytes = bytesBetween(
          store.read(ints[offset + row] ?? 0, type),
          store.read(current[offset + now] ?? 0, type),
        )
        if (state[at] === CLEAN) state[at] = DIFFERS
        bits[at] = (bits[at] ?? 0) + FIELD_EIGHTHS + 64 * bytes
      }
    }
  }

  private compare(
    table: InterestTable,
    { ints, map, state, bits }: DeadReckonedSnapshot,
    isExtrapolated: boolean,
  ): void {
    const { first, index, plan, columns, movement } = table
    const { current } = this
    const { owners, flags } = plan
    const count = ints[HEADER_COUNTS + index] ?? 0
    for (let row = 0; row < count; row++) {
      const now = (map[first + row] ?? -1) - first
      const isSame =
        now < 0 || (ints[owners + row] === current[owners + now] && ints[flags + row] === current[flags + now])
      state[first + row] = isSame ? CLEAN : CHANGED
      bits[first + row] = ROW_EIGHTHS
    }
    for (let c = 0; c < plan.fields.length; c++) {
      const offset = columns[c] ?? 0
      const shift = plan.fields[c]?.shift ?? 0
      const wouldFreeze = !isExtrapolated && movement[c] === 1
      for (let row = 0; row < count; row++) {
        const at = first + row
        const now = (map[at] ?? -1) - first
        if (now < 0) continue
        const residual = (((current[offset + now] ?? 0) - (ints[offset + row] ?? 0)) << shift) >> shift
        if (residual === 0) continue
        if (wouldFreeze) state[at] = MOVED
        else if (state[at] === CLEAN) state[at] = DIFFERS
        bits[at] = (bits[at] ?? 0) + FIELD_EIGHTHS + 8 * (32 - Math.clz32(residual < 0 ? -residual : residual))
      }
    }
  }
}

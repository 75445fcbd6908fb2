/**
 * Lets shots hit what interest hides from the shooter, such as a player in a bush. `ctx.seenBy` first rebuilds the world
 * exactly as the client had it. This adds the entities that the client lacked, where it would have drawn them.
 */
import {
  COLUMN_FLAGS,
  COLUMN_ID,
  type CompiledEntity,
  copyRow,
  extrapolateEntity,
  FLAG_ASLEEP,
  findRow,
  HEADER_COUNTS,
  MAX_EXTRAPOLATED_TICKS,
  mergeTable,
  type SeatViews,
  type SnapshotSource,
  type World,
} from '@tickmesh/shared/internal'
import type { CompiledInterest } from './compiled-interest.ts'

/**
 * The types whose hidden entities can be hit. Games keep secrets in other types, so something must declare a place:
 * the type itself, or the interest's grid.
 */
export function targetTypesOf({ tables }: CompiledInterest): CompiledEntity[] {
  return tables
    .filter(({ always, x, y, extent, plan: { type } }) => {
      if (always) return false
      if (extent || type.hitbox || type.placeIndex || type.grid) return true
      if (type.namesPosition && type.position.some(Boolean)) return true
      return Boolean(x && y)
    })
    .map(({ plan }) => plan.type)
}

export class CulledHitTargets implements SeatViews {
  private readonly setup: CompiledInterest
  private readonly pages: SeatViews
  private readonly history: SnapshotSource
  readonly hidden = this
  private readonly types: readonly CompiledEntity[]
  /** The types in which steps can have found an entity: by a query, or because they have read the table. */
  private readonly used: CompiledEntity[]
  /** One table of the whole world. Empty until it is first needed. */
  private whole = new Int32Array(0)

  constructor(setup: CompiledInterest, pages: SeatViews, history: SnapshotSource) {
    this.setup = setup
    this.pages = pages
    this.history = history
    this.types = targetTypesOf(setup)
    this.used = this.types.filter(({ hitbox }) => hitbox !== undefined)
  }

  /** Whether this entity was hidden from a seat in both of these snapshots. */
  wasHidden(id: number, seat: number, older: number, newer: number): boolean {
    const page = this.of(seat)
    if (this.isIn(page.find(older), id) || this.isIn(page.find(newer), id)) return false
    return this.isIn(this.history.find(older), id) || this.isIn(this.history.find(newer), id)
  }

  private isIn(ints: Int32Array | undefined, id: number): boolean {
    for (let n = 0; ints !== undefined && n < this.used.length; n++) {
      const type = this.used[n] as CompiledEntity
      if (findRow(type, ints, ints[HEADER_COUNTS + type.index] ?? 0, id) >= 0) return true
    }
    return false
  }

  of(seat: number): SnapshotSource {
    return this.pages.of(seat)
  }

  has(type: CompiledEntity): boolean {
    return this.types.includes(type)
  }

  addHidden(past: World, stamp: Int32Array): void {
    for (const type of this.types) this.add(type, past, stamp)
    past.adopt()
  }

  /** Both tables are sorted by id. They are merged from the end, so that no row is overwritten before it has moved. */
  add(type: CompiledEntity, past: World, stamp: Int32Array): void {
    if (!this.has(type)) return
    if (!this.used.includes(type)) this.used.push(type)
    if (this.whole.length === 0) this.whole = new Int32Array(this.setup.game.worldInts)
    const { whole } = this
    const older = this.history.find(stamp[0] ?? 0)
    const newer = this.history.find(stamp[1] ?? 0)
    if (older === undefined || newer === undefined) return
    const { ints } = past
    const ids = type.base + COLUMN_ID * type.rows
    const fraction = stamp[2] ?? 0
    const all = mergeTable(type, older, newer, older === newer ? 0 : fraction, whole, past.lifetimes)
    const shown = ints[HEADER_COUNTS + type.index] ?? 0
    let count = shown
    let end = 0
    // The entities of two snapshots may be more than `max`. The entities that the client shows then come first.
    for (let row = 0; end < all && count < type.max; end++) {
      while (row < shown && (ints[ids + row] ?? 0) < (whole[ids + end] ?? 0)) row++
      if (row === shown || ints[ids + row] !== whole[ids + end]) count++
    }
    ints[HEADER_COUNTS + type.index] = count
    for (let to = count - 1, row = shown - 1, from = end - 1; to > row; to--) {
      const ahead = row < 0 ? -1 : (ints[ids + row] ?? 0) - (whole[ids + from] ?? 0)
      if (ahead >= 0) copyRow(type, ints, row--, ints, to)
      else {
        copyRow(type, whole, from, ints, to)
        if (older === newer) goOn(past, type, to, Math.min(fraction, MAX_EXTRAPOLATED_TICKS))
      }
      if (ahead <= 0) from--
    }
  }
}

/** Moves an entity as a client does that waits for a snapshot. */
function goOn(past: World, type: CompiledEntity, row: number, ticks: number): void {
  if (type.motion === undefined) type.timers?.advanceRow(past.ints, row, past.tick, ticks)
  if (type.motion === undefined || ((past.ints[type.base + COLUMN_FLAGS * type.rows + row] ?? 0) & FLAG_ASLEEP) !== 0)
    return
  const entity = past.table(type.index).viewAt(row)
  for (let tick = 0; tick < ticks; tick++) {
    type.timers?.advanceRow(past.ints, row, past.tick, 1)
    extrapolateEntity(past, type, entity, 1 / past.game.tickRate)
  }
}

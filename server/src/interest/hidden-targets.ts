/**
 * Lets shots hit what interest hides from the shooter, such as a player in a bush. `ctx.seenBy` first rebuilds the world
 * exactly as the page had it. This adds the entities that the page lacked, where it would have drawn them.
 */
import {
  COLUMN_FLAGS,
  COLUMN_ID,
  type CompiledEntity,
  copyRow,
  FLAG_ASLEEP,
  HEADER_COUNTS,
  MAX_EXTRAPOLATED_TICKS,
  mergeTable,
  moveEntity,
  type SeatViews,
  type SnapshotSource,
  type World,
} from '@tickmesh/shared/internal'
import type { InterestGame } from './interest-game.ts'

/**
 * The types whose hidden entities can be hit. Entities without a place cannot be hit, and games keep secrets in such
 * types.
 */
export function targetTypesOf({ tables }: InterestGame): CompiledEntity[] {
  return tables
    .filter(({ always, x, extent, plan: { type } }) => {
      const signsOfPlace = [x, extent, type.hitbox, type.placeIndex, type.grid]
      return !always && (signsOfPlace.some(Boolean) || type.fields.some(({ name }) => name === 'x'))
    })
    .map(({ plan }) => plan.type)
}

export class HiddenTargets implements SeatViews {
  private readonly setup: InterestGame
  private readonly pages: SeatViews
  private readonly history: SnapshotSource
  /** The types that steps may look at. Adding the others would only take time. */
  private readonly used: CompiledEntity[] = []
  /** One table of the whole world at the moment of `stamp`. Empty until the first shot. */
  private whole = new Int32Array(0)
  private readonly stamp = new Int32Array(3)
  private readonly addedIds: Int32Array
  private addedCount = 0

  constructor(setup: InterestGame, pages: SeatViews, history: SnapshotSource) {
    this.setup = setup
    this.pages = pages
    this.history = history
    this.addedIds = new Int32Array(setup.total)
  }

  /** Whether this entity of the last rewound world was hidden from the shooter. */
  wasHidden(id: unknown): boolean {
    for (let n = 0; n < this.addedCount; n++) if (this.addedIds[n] === id) return true
    return false
  }

  of(seat: number): SnapshotSource {
    return this.pages.of(seat)
  }

  addHidden(past: World, stamp: Int32Array): void {
    if (this.whole.length === 0) this.prepare(past)
    this.addedCount = 0
    for (let n = 0; n < this.stamp.length; n++) this.stamp[n] = stamp[n] ?? 0
    for (let n = 0; n < this.used.length; n++) this.add(this.used[n] as CompiledEntity, past)
    past.adopt()
  }

  /** Rays find hitboxes and bodies by themselves. Any other type is added from the first time that a step asks for it. */
  private prepare(past: World): void {
    const { game } = this.setup
    this.whole = new Int32Array(game.worldInts)
    for (const type of targetTypesOf(this.setup)) {
      if (type.hitbox !== undefined || game.physics?.bodies[type.index] !== undefined) {
        this.used.push(type)
        continue
      }
      const value = past.byName[type.name]
      const get = () => {
        Object.defineProperty(past.byName, type.name, { value })
        this.used.push(type)
        this.add(type, past)
        past.adopt()
        return value
      }
      Object.defineProperty(past.byName, type.name, { get })
    }
  }

  /** Both tables are sorted by id. They are merged from the end, so that no row is overwritten before it has moved. */
  private add(type: CompiledEntity, past: World): void {
    const { whole, stamp } = this
    const older = this.history.find(stamp[0] ?? 0)
    const newer = this.history.find(stamp[1] ?? 0)
    if (older === undefined || newer === undefined) return
    const { ints } = past
    const ids = type.base + COLUMN_ID * type.rows
    const fraction = stamp[2] ?? 0
    const all = mergeTable(type, older, newer, older === newer ? 0 : fraction, whole)
    const shown = ints[HEADER_COUNTS + type.index] ?? 0
    let count = shown
    let end = 0
    // The entities of two snapshots may be more than `max`. The entities that the page shows then come first.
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
        this.addedIds[this.addedCount++] = ints[ids + to] ?? 0
        if (older === newer) goOn(past, type, to, Math.min(fraction, MAX_EXTRAPOLATED_TICKS))
      }
      if (ahead <= 0) from--
    }
  }
}

/** Moves an entity as a page does that waits for a snapshot. */
function goOn(past: World, type: CompiledEntity, row: number, ticks: number): void {
  if (type.motion === undefined || ((past.ints[type.base + COLUMN_FLAGS * type.rows + row] ?? 0) & FLAG_ASLEEP) !== 0)
    return
  const entity = past.table(type.index).viewAt(row)
  for (let tick = 0; tick < ticks; tick++) moveEntity(past, type, entity, 1 / past.game.tickRate)
}

/**
 * Finds the entities that a client may see: its own, those that everybody sees, and those near it that the game's
 * `visible` rule does not hide. An entity becomes visible within `radius`, and stays visible up to `leaveRadius`, so
 * that it does not flicker at the edge. If the game has set no `grid`, distance does not matter.
 */
import { HEADER_COUNTS, type World } from '@tickmesh/shared/internal'
import { addBit, hasBit, removeBit } from './bit-set.ts'
import { EntityGroups } from './entity-groups.ts'
import type { InterestGame } from './interest-game.ts'
import { SpatialGrid } from './spatial-grid.ts'
import type { Viewer } from './viewer.ts'

/** A player sees from the positions of at most this many of its entities. */
const MOST_CENTRES = 64

export class ViewFinder {
  /** The set of entities that the current client sees. */
  readonly seen: Int32Array
  /** Entities within `leaveRadius`. Beyond `radius`, the client sees them only if it already saw them before. */
  private readonly around: Int32Array
  /** All entities of types that everybody sees. */
  private readonly always: Int32Array
  /** All other entities. Without `grid`, the client sees them unless `visible` hides them. */
  private readonly others: Int32Array
  private readonly owned: EntityGroups
  private readonly grid: SpatialGrid
  private readonly setup: InterestGame
  private readonly world: World
  private readonly room: () => object
  private readonly centreX = new Float64Array(MOST_CENTRES)
  private readonly centreY = new Float64Array(MOST_CENTRES)
  private centres = 0
  /** The position for `measurePoint`. Passing the numbers as arguments would allocate memory. */
  readonly point = new Float64Array(2)
  /** Where `measure` and `measurePoint` put their result. */
  readonly squared = new Float64Array(1)

  constructor(setup: InterestGame, world: World, room: () => object) {
    const words = (setup.total + 31) >> 5
    this.setup = setup
    this.world = world
    this.room = room
    this.seen = new Int32Array(words)
    this.around = new Int32Array(words)
    this.always = new Int32Array(words)
    this.others = new Int32Array(words)
    this.owned = new EntityGroups(setup, setup.game.seatRows)
    this.grid = new SpatialGrid(setup)
  }

  /** Call this once per snapshot, before the next tick runs. */
  begin(): void {
    const { tables, rule } = this.setup
    const { owned, world } = this
    const { ints } = world
    this.always.fill(0)
    this.others.fill(0)
    for (const { first, index, plan, always } of tables) {
      const count = ints[HEADER_COUNTS + index] ?? 0
      for (let row = 0; row < count; row++) {
        owned.groupOf[first + row] = ints[plan.owners + row] ?? 0
        addBit(always ? this.always : this.others, first + row)
      }
    }
    owned.build(ints)
    if (rule.grid !== undefined) this.grid.build(world)
  }

  /**
   * Puts into `seen` the entities that the client sees now. `map` translates entity indices from the client's newest
   * snapshot to the current one.
   */
  find(viewer: Viewer, map: Int32Array | undefined): void {
    const { seen, around, always, owned } = this
    const { grid, visible } = this.setup.rule
    if (grid === undefined) seen.set(this.others)
    else {
      seen.fill(0)
      around.fill(0)
      this.findCentres(viewer)
      for (let n = 0; n < this.centres; n++) this.grid.mark(this.centreX, this.centreY, n, seen, around)
      if (map !== undefined) this.keep(viewer, map)
    }
    if (visible !== undefined) this.ask(viewer)
    for (let word = 0; word < seen.length; word++) seen[word] = (seen[word] ?? 0) | (always[word] ?? 0)
    const end = owned.starts[viewer.seat + 1] ?? 0
    for (let n = owned.starts[viewer.seat] ?? 0; n < end; n++) addBit(seen, owned.items[n] ?? 0)
  }

  get rulesRoom(): object {
    return this.room()
  }

  viewAt(type: number, row: number): object {
    return this.world.table(type).viewAt(row)
  }

  /** Sets `squared` to the squared distance between an entity and the nearest of the client's viewpoints. */
  measure(at: number): void {
    this.point[0] = this.grid.x[at] ?? 0
    this.point[1] = this.grid.y[at] ?? 0
    this.measurePoint()
  }

  /** Sets `squared` to the squared distance between `point` and the nearest of the client's viewpoints. */
  measurePoint(): void {
    const { point, squared } = this
    let least = Number.POSITIVE_INFINITY
    for (let n = 0; n < this.centres; n++) {
      const dx = (this.centreX[n] ?? 0) - (point[0] ?? 0)
      const dy = (this.centreY[n] ?? 0) - (point[1] ?? 0)
      const distance = dx * dx + dy * dy
      if (distance < least) least = distance
    }
    squared[0] = least
  }

  private findCentres(viewer: Viewer): void {
    const { rule, tables, typeOf } = this.setup
    this.centres = 0
    if (rule.center !== undefined) {
      const centre = rule.center(this.room(), viewer.forRules)
      if (centre === undefined || !Number.isFinite(centre.x) || !Number.isFinite(centre.y)) return
      this.centreX[0] = centre.x
      this.centreY[0] = centre.y
      this.centres = 1
      return
    }
    const { starts, items } = this.owned
    const end = starts[viewer.seat + 1] ?? 0
    for (let n = starts[viewer.seat] ?? 0; n < end && this.centres < MOST_CENTRES; n++) {
      const at = items[n] ?? 0
      const table = tables[typeOf[at] ?? 0]
      if (table?.x === undefined || table.y === undefined) continue
      this.centreX[this.centres] = this.grid.x[at] ?? 0
      this.centreY[this.centres] = this.grid.y[at] ?? 0
      this.centres++
    }
  }

  /** Adds the entities in `around` that the client saw in its newest snapshot. */
  private keep({ sent }: Viewer, map: Int32Array): void {
    const { seen, around } = this
    const record = sent.find(sent.newest)
    const { rows } = sent
    const end = sent.end(record)
    for (let n = sent.start(record); n < end; n++) {
      const at = map[rows[n] ?? 0] ?? -1
      if (at >= 0) seen[at >> 5] = (seen[at >> 5] ?? 0) | ((around[at >> 5] ?? 0) & (1 << at))
    }
  }

  /** Removes the entities that the game's `visible` rule hides from this client. */
  private ask({ seat, forRules }: Viewer): void {
    const { seen, world, setup } = this
    const { rule, tables } = setup
    const room = this.room()
    for (let index = 0; index < tables.length; index++) {
      const table = tables[index]
      if (table === undefined || table.always) continue
      const count = world.ints[HEADER_COUNTS + index] ?? 0
      for (let row = 0; row < count; row++) {
        const at = table.first + row
        if (!hasBit(seen, at) || world.ints[table.plan.owners + row] === seat) continue
        if (rule.visible?.(room, forRules, this.viewAt(index, row)) !== true) removeBit(seen, at)
      }
    }
  }
}

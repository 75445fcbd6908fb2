/**
 * Finds the entities that a client may see: its own, its team's, those that everybody sees, and those near it that the game's
 * `visible` rule does not hide. An entity becomes visible within `radius`, and stays visible up to `leaveRadius`, so
 * that it does not flicker at the edge. If the game has set no `grid`, distance does not matter.
 */

import { assert, HEADER_COUNTS, type Hierarchy, makePastWorld, type Teams, type World } from '@tickmesh/shared/internal'
import { addBit, hasBit, listBits, removeBit } from './bit-set.ts'
import type { ClientInterest } from './client-interest.ts'
import type { CompiledInterest } from './compiled-interest.ts'
import { EntitiesByKey } from './entities-by-key.ts'
import { addHierarchies, removeOrphans } from './hierarchy-visibility.ts'
import { SpatialGrid } from './spatial-grid.ts'
import { Viewpoints } from './viewpoints.ts'
import { VisibleChunkFinder } from './visible-chunk-finder.ts'

/** Spectators have seat 0, which is also the owner of the room's entities. But those are not theirs. */
const NO_OWNER = -1

function ownerOf({ seat }: ClientInterest): number {
  return seat === 0 ? NO_OWNER : seat
}

export class VisibleSetFinder {
  /** The set of entities that the current client sees. */
  readonly seen: Int32Array
  /** The same entities in ascending order, by their index in the server's snapshot. Only the first `count` are valid. */
  readonly place: Int32Array
  count = 0
  /** What each search begins with: the entities of types that everybody sees. Without `grid`, all entities. */
  private readonly anywhere: Int32Array
  /** The set that `findHad` fills. */
  private readonly had: Int32Array
  /** The clients to which `centres` and `seen` belong, in the current snapshot. */
  private centresFor: ClientInterest | undefined = undefined
  private seenFor: ClientInterest | undefined = undefined
  /** Undefined if the game has no `parentRef`. */
  private links: Hierarchy | undefined
  private readonly owned: EntitiesByKey
  private readonly grid: SpatialGrid
  private readonly chunks: VisibleChunkFinder | undefined
  private readonly setup: CompiledInterest
  private readonly live: World
  /** The world that is searched: the live world, or `earlier`. */
  private world: World
  /** Made for the first `beginEarlier`. */
  private earlier: World | undefined
  private readonly room: () => object
  /** Around which points the current client sees. */
  readonly centres: Viewpoints

  constructor(setup: CompiledInterest, world: World, room: () => object, warn: (problem: string) => void) {
    const words = (setup.total + 31) >> 5
    this.setup = setup
    this.live = world
    this.world = world
    this.room = room
    this.centres = new Viewpoints(setup, warn)
    this.seen = new Int32Array(words)
    this.place = new Int32Array(setup.total)
    this.anywhere = new Int32Array(words)
    this.had = new Int32Array(words)
    this.owned = new EntitiesByKey(setup, setup.game.seatRows)
    this.grid = new SpatialGrid(setup)
    if (setup.tables.some(({ plan }) => plan.type.grid !== undefined)) this.chunks = new VisibleChunkFinder(setup)
  }

  /** Call this once per snapshot, before the next tick runs. */
  begin(world = this.live): void {
    const { tables, rule } = this.setup
    const { owned } = this
    this.world = world
    this.centresFor = undefined
    this.seenFor = undefined
    const { ints } = world
    this.links = world.game.attachments?.linksOf(world)
    this.anywhere.fill(0)
    for (const { first, index, plan, always } of tables) {
      const count = ints[HEADER_COUNTS + index] ?? 0
      for (let row = 0; row < count; row++) {
        owned.groupOf[first + row] = ints[plan.owners + row] ?? 0
        if (always || rule.grid === undefined) addBit(this.anywhere, first + row)
      }
    }
    owned.build(ints)
    if (rule.grid !== undefined) this.grid.build(world)
  }

  /** Like `begin`, for the snapshot before the live world. */
  beginEarlier(snapshot: Int32Array): void {
    const { live } = this
    this.earlier ??= makePastWorld(live.game, false, false, live.blocks)
    this.earlier.load(snapshot)
    this.earlier.level = live.level
    this.begin(this.earlier)
  }

  private keepSeen(viewer: ClientInterest): void {
    viewer.keptSeen ??= new Int32Array(this.seen.length)
    viewer.keptSeen.set(this.seen)
    viewer.keptTick = this.world.tick
  }

  private get usesKept(): boolean {
    return this.setup.asksRules && this.world === this.earlier
  }

  private keptOf({ keptSeen, keptTick }: ClientInterest): Int32Array | undefined {
    return keptTick === this.world.tick ? keptSeen : undefined
  }

  /**
   * True if the client sees this entity. `map` is as for `find`. In the live world, it then keeps all that the client
   * sees, because the rules cannot be asked again after `beginEarlier`.
   */
  sees(viewer: ClientInterest, map: Int32Array | undefined, at: number): boolean {
    if (this.usesKept) {
      const kept = this.keptOf(viewer)
      return kept !== undefined && hasBit(kept, at)
    }
    const { rule, tables, typeOf, leaveRadius } = this.setup
    const table = tables[typeOf[at] ?? 0]
    // Most clients are far away, which is much quicker to find out.
    if (rule.grid !== undefined && table?.always === false && table.x !== undefined && !this.links?.isLinked[at]) {
      if (this.centresFor !== viewer) this.findCentres(viewer)
      this.measure(at)
      if ((this.centres.squared[0] ?? 0) > leaveRadius * leaveRadius) return false
    }
    if (this.seenFor !== viewer) this.find(viewer, map)
    if (!hasBit(this.seen, at)) return false
    if (this.setup.asksRules) this.keepSeen(viewer)
    return true
  }

  /**
   * Puts into `seen` and `place` the entities that the client sees now. `map` translates entity indices from the client's
   * newest snapshot to the current one.
   */
  find(viewer: ClientInterest, map: Int32Array | undefined): void {
    this.seenFor = viewer
    if (this.usesKept) this.takeKept(viewer)
    else this.search(viewer, map)
    this.count = listBits(this.seen, this.place)
  }

  private takeKept(viewer: ClientInterest): void {
    const kept = this.keptOf(viewer)
    assert(kept !== undefined, 'a client gets an earlier snapshot only if it saw an entity of it')
    this.seen.set(kept)
    // The priorities of updates depend on distances.
    if (this.setup.rule.grid !== undefined) this.findCentres(viewer)
  }

  private search(viewer: ClientInterest, map: Int32Array | undefined): void {
    const { seen, owned } = this
    const { grid, visible } = this.setup.rule
    const owner = ownerOf(viewer)
    seen.set(this.anywhere)
    if (grid !== undefined) {
      this.findCentres(viewer)
      if (this.centres.tree !== undefined) this.grid.markClusters(this.centres, this.findHad(viewer, map), seen)
      else {
        for (let n = 0; n < this.centres.count; n++) this.grid.mark(this.centres, n, seen)
        if (map !== undefined) this.keep(viewer, map)
      }
      for (let n = 0; n < this.centres.count; n++) this.chunks?.mark(this.centres, n, viewer, seen)
    }
    const { teams } = this.setup.game
    if (this.links !== undefined) {
      // Teammates come first, so that their children are added, and `visible` is asked about those.
      if (teams !== undefined) this.addTeam(viewer.seat, teams)
      addHierarchies(this.links, owner, seen)
    }
    if (visible !== undefined) this.ask(viewer)
    if (teams !== undefined) this.addTeam(viewer.seat, teams)
    if (this.links !== undefined) removeOrphans(this.links, this.setup, this.world.ints, owner, seen)
    const end = owner === NO_OWNER ? 0 : (owned.starts[viewer.seat + 1] ?? 0)
    for (let n = owned.starts[viewer.seat] ?? 0; n < end; n++) addBit(seen, owned.items[n] ?? 0)
  }

  /** Adds the entities of the player's teammates that have `teamOnly` fields. */
  private addTeam(seat: number, teams: Teams): void {
    const { game, tables, typeOf } = this.setup
    const { starts, items } = this.owned
    for (let other = 1; other < game.seatRows; other++) {
      if (!teams.together(this.world.ints, seat, other)) continue
      for (let n = starts[other] ?? 0; n < (starts[other + 1] ?? 0); n++) {
        const at = items[n] ?? 0
        if (tables[typeOf[at] ?? 0]?.teamColumns.length !== 0) addBit(this.seen, at)
      }
    }
  }

  get rulesRoom(): object {
    return this.room()
  }

  /** Game code may know an entity by its object. So it gets that of the live world, if the entity still exists. */
  viewAt(type: number, row: number): object {
    const entity = this.world.table(type).viewAt(row)
    return this.world === this.live ? entity : (this.live.table(type).get(entity.id) ?? entity)
  }

  /** True if the entity must not wait for the budget, because the client of this seat predicts it. */
  isPredicted(at: number, seat: number): boolean {
    // A child that waits while its parent moves on would be drawn beside it.
    if (this.links?.isLinked[at] === 1) return true
    const { neverWaits, tables, typeOf } = this.setup
    const table = tables[typeOf[at] ?? 0]
    if (neverWaits === undefined || table === undefined || table.plan.type.grid !== undefined) return false
    return neverWaits(this.viewAt(table.index, at - table.first), seat, this.world.byName, this.world.level)
  }

  /** Measures the distance to an entity, or to the nearest part of its extent. The result is in `centres.squared`. */
  measure(at: number): void {
    const { centres, grid } = this
    if (grid.readBox(at, centres.target)) centres.measureBox()
    else centres.measurePoint()
  }

  private findCentres(viewer: ClientInterest): void {
    this.centresFor = viewer
    if (this.setup.rule.center === undefined && viewer.seat !== 0) this.takeOwned(viewer.seat)
    else this.centres.ask(this.room(), viewer.forRules)
    this.centres.index()
  }

  private takeOwned(seat: number): void {
    const { centres, grid } = this
    const { tables, typeOf } = this.setup
    const { starts, items } = this.owned
    const end = starts[seat + 1] ?? 0
    centres.clear()
    for (let n = starts[seat] ?? 0; n < end; n++) {
      const at = items[n] ?? 0
      if (tables[typeOf[at] ?? 0]?.sees) centres.addFrom(grid.x, grid.y, at)
    }
  }

  /** Returns the set of entities that the client saw in its newest snapshot. The next call overwrites it. */
  private findHad({ sent }: ClientInterest, map: Int32Array | undefined): Int32Array {
    const { had } = this
    const record = sent.find(sent.newest)
    const end = sent.end(record)
    had.fill(0)
    for (let n = sent.start(record); n < end; n++) {
      const at = map?.[sent.rows[n] ?? 0] ?? -1
      if (at >= 0) addBit(had, at)
    }
    return had
  }

  /** Adds the entities within `leaveRadius` that the client saw in its newest snapshot. */
  private keep({ sent }: ClientInterest, map: Int32Array): void {
    const { seen, place } = this
    const { squared } = this.centres
    const { leaveRadius } = this.setup
    const record = sent.find(sent.newest)
    const { rows } = sent
    const end = sent.end(record)
    // First those beyond `radius` are collected in `place`, without an `if` that the processor would often guess wrongly.
    let count = 0
    for (let n = sent.start(record); n < end; n++) {
      const at = map[rows[n] ?? 0] ?? -1
      if (at < 0) continue
      place[count] = at
      count += (~(seen[at >> 5] ?? 0) >> at) & 1
    }
    for (let n = 0; n < count; n++) {
      const at = place[n] ?? 0
      this.measure(at)
      if ((squared[0] ?? 0) <= leaveRadius * leaveRadius) addBit(seen, at)
    }
  }

  /** Removes the entities that the game's `visible` rule hides from this client. */
  private ask(viewer: ClientInterest): void {
    const { forRules } = viewer
    const owner = ownerOf(viewer)
    const { seen, world, setup } = this
    const { rule, tables } = setup
    const room = this.room()
    for (let index = 0; index < tables.length; index++) {
      const table = tables[index]
      if (table === undefined || table.always || table.plan.type.grid !== undefined) continue
      const count = world.ints[HEADER_COUNTS + index] ?? 0
      for (let row = 0; row < count; row++) {
        const at = table.first + row
        if (!hasBit(seen, at) || world.ints[table.plan.owners + row] === owner) continue
        if (rule.visible?.(room, forRules, this.viewAt(index, row)) !== true) removeBit(seen, at)
      }
    }
  }
}

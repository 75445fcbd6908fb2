/**
 * The past of a room, for spectators and kill cams: its snapshots, and the events and held buttons of each
 * tick. It goes back a little further than the longest delay.
 *
 * It has its own copies of the lists, texts and grids, so it takes nothing from the limit of the match. If these
 * copies take too much memory, the past gets shorter.
 */
import {
  type CollectionBlockStore,
  type CompiledGame,
  EVENT_INDEX,
  EVENT_KEY,
  EventLog,
  HEADER_TICK,
  type Simulation,
  SnapshotRing,
  saveWorld,
  tablesBase,
} from '@tickmesh/shared/internal'

const MAX_BLOCK_BYTES = 256 * 1024 * 1024
/** While the blocks take too much memory, each snapshot shortens the past by this share. */
const CUT_SHARE = 1 / 32

export class DelayBuffer {
  /** The held buttons and directions of all players in each tick. */
  readonly held: SnapshotRing
  readonly events: EventLog
  readonly blocks: CollectionBlockStore | undefined
  /** The snapshots before this tick were dropped early, because their blocks took too much memory. */
  cutTick = 0
  private readonly game: CompiledGame
  private readonly sim: Simulation
  private readonly seats: Int32Array
  private readonly everyTicks: number
  private readonly keepsSecrets: boolean
  private readonly worlds: (Int32Array | undefined)[]
  private readonly ticks: Int32Array
  private last: { readonly tick: number; readonly world: Int32Array } | undefined
  /** For each place of a handle in the newest snapshot: the handle in the match, and that of the copy. */
  private readonly originals: Int32Array
  private readonly copies: Int32Array

  /** With `everything`, it has a snapshot of each tick, and private lists and texts, too. */
  constructor(game: CompiledGame, sim: Simulation, ticks: number, keeps: 'snapshots' | 'everything' = 'snapshots') {
    this.everyTicks = keeps === 'everything' ? 1 : game.ticksPerSnapshot
    this.keepsSecrets = keeps === 'everything'
    this.game = game
    this.sim = sim
    this.blocks = game.blocks?.createStore()
    this.originals = new Int32Array(game.blocks === undefined ? 0 : game.worldInts)
    this.copies = new Int32Array(this.originals.length)
    const seatInts = tablesBase(game)
    this.seats = sim.world.ints.subarray(0, seatInts)
    this.held = new SnapshotRing(ticks, seatInts)
    this.events = new EventLog(game, ticks, sim.events.maxPerTick)
    const capacity = Math.ceil(ticks / this.everyTicks)
    this.worlds = Array.from({ length: capacity }, () => undefined)
    this.ticks = new Int32Array(capacity).fill(-1)
  }

  /** Adds the state after `tick`, which has just run. */
  keep(tick: number): void {
    const { game, sim } = this
    this.held.put(tick, this.seats)
    this.keepEvents(tick)
    if (tick % this.everyTicks !== 0) return
    const slot = this.slotOf(tick)
    let world = this.worlds[slot]
    if (world === undefined) {
      world = new Int32Array(game.worldInts)
      this.worlds[slot] = world
    }
    saveWorld(sim.world, world)
    world[HEADER_TICK] = tick
    this.ticks[slot] = tick
    this.copyBlocks(world)
    if (this.blocks !== undefined) this.ageBlocks(this.blocks, world, tick)
  }

  /** Adds the world at the end of the match. Its tick may lie between two snapshots. */
  keepLast(tick: number, world: Int32Array): void {
    this.last = { tick, world: world.slice() }
    this.copyBlocks(this.last.world)
  }

  /** Replaces the handles of the match by those of copies. Spectators get no private fields. */
  private copyBlocks(world: Int32Array): void {
    const { blocks, originals, copies } = this
    const from = this.sim.world.blocks
    const columns = this.game.blocks?.columns
    if (blocks === undefined || from === undefined || columns === undefined) return
    for (let c = 0; c < columns.length; c++) {
      const { countAt, offset, type, isPublic } = columns[c] as (typeof columns)[number]
      for (let at = offset, end = offset + (world[countAt] ?? 0); at < end; at++) {
        const handle = isPublic || this.keepsSecrets ? (world[at] ?? 0) : 0
        const copy = copies[at] ?? 0
        // If the row was empty for a while, its last copy may be gone.
        if (handle !== originals[at] || blocks.read(copy, type).handle !== copy)
          copies[at] = blocks.finish(blocks.copy(from.read(handle, type)))
        originals[at] = handle
        world[at] = copies[at] ?? 0
      }
    }
  }

  private ageBlocks(blocks: CollectionBlockStore, world: Int32Array, tick: number): void {
    const { everyTicks } = this
    let keptTicks = Math.min(this.held.capacity, tick - this.cutTick)
    if (blocks.bytes > MAX_BLOCK_BYTES) {
      keptTicks = Math.floor(keptTicks * (1 - CUT_SHARE))
      this.cutTick = tick - keptTicks
    }
    blocks.keepFor(keptTicks + everyTicks)
    blocks.age(world, everyTicks)
  }

  private keepEvents(tick: number): void {
    const { events: from } = this.sim
    const { events: to } = this
    to.begin(tick)
    const count = from.count(tick)
    for (let n = 0; n < count; n++) {
      const at = from.at(tick, n)
      const into = to.add(tick, from.ints[at + EVENT_INDEX] ?? 0, from.ints[at + EVENT_KEY] ?? 0)
      if (into < 0) return
      for (let i = 0; i < from.stride; i++) to.ints[into + i] = from.ints[at + i] ?? 0
    }
  }

  /** Returns the snapshot of exactly this tick, or undefined if there was none or it is no longer kept. */
  find(tick: number): Int32Array | undefined {
    if (tick === this.last?.tick) return this.last.world
    if (tick < this.cutTick || tick % this.everyTicks !== 0) return undefined
    const slot = this.slotOf(tick)
    return this.ticks[slot] === tick ? this.worlds[slot] : undefined
  }

  private slotOf(tick: number): number {
    return (tick / this.everyTicks) % this.worlds.length
  }
}

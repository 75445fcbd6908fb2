/**
 * The past of a room, for spectators and kill cams: its snapshots, and the events and held buttons of each
 * tick. It goes back a little further than the longest delay. The worlds are those of the room's history, unless it
 * gets only a part of them.
 *
 * It has its own copies of the lists, texts and grids, so it takes nothing from the limit of the match. If these
 * copies take too much memory, the past gets shorter.
 */
import {
  type CollectionBlockStore,
  type CompiledGame,
  EVENT_INDEX,
  EVENT_KEY,
  type EventLog,
  HistoryWindow,
  type KeptTicks,
  PackedEventLog,
  PackedWorlds,
  RecordRing,
  type Simulation,
  type SnapshotSource,
  type WorldHistory,
} from '@tickmesh/shared/internal'

const MAX_BLOCK_BYTES = 256 * 1024 * 1024
/** While the blocks take too much memory, each snapshot shortens the past by this share. */
const CUT_SHARE = 1 / 32

/** The part of the match that a buffer gets. It has only snapshot ticks, so it lacks the inputs of the ticks between. */
export interface ShownPast extends SnapshotSource {
  copyEvents(tick: number, to: EventLog): void
}

export class DelayBuffer {
  /** The held buttons and directions of all players in each tick. */
  readonly held: SnapshotSource
  readonly events: PackedEventLog
  /** How many ticks it keeps. */
  readonly ticks: number
  readonly blocks: CollectionBlockStore | undefined
  /** The snapshots before this tick were dropped early, because their blocks took too much memory. */
  cutTick = 0
  private readonly game: CompiledGame
  private readonly sim: Simulation
  private readonly history: WorldHistory
  private readonly shown: ShownPast | undefined
  private readonly packed: PackedWorlds
  private readonly window: HistoryWindow
  private readonly everyTicks: number
  private readonly keepsSecrets: boolean
  /** For each snapshot: the handles of the copies, column by column. */
  private readonly handles: RecordRing
  private last: { readonly tick: number; readonly world: Int32Array } | undefined
  /** For each place of a handle in the newest snapshot: the handle in the match, and that of the copy. */
  private readonly originals: Int32Array
  private readonly copies: Int32Array

  /** With `everything`, it has a snapshot of each tick, and private lists and texts, too. */
  constructor(
    sim: Simulation,
    history: WorldHistory,
    ticks: number,
    keeps: KeptTicks = 'snapshots',
    shown?: ShownPast,
  ) {
    const { game } = sim
    this.everyTicks = keeps === 'everything' ? 1 : game.ticksPerSnapshot
    this.keepsSecrets = keeps === 'everything'
    this.game = game
    this.sim = sim
    this.blocks = game.blocks?.createStore()
    this.originals = new Int32Array(game.blocks === undefined ? 0 : game.worldInts)
    this.copies = new Int32Array(this.originals.length)
    this.ticks = ticks
    this.history = history
    this.shown = shown
    // The room's history cannot grow once it has begun.
    this.packed = shown === undefined && history.newestTick < 0 ? history.packed : new PackedWorlds(game)
    this.window = new HistoryWindow(this.packed, ticks, keeps, (tick, world) => this.readHandles(tick, world))
    this.held = this.window.held
    this.events = new PackedEventLog(game, ticks)
    this.handles = new RecordRing(game.blocks === undefined ? 1 : Math.ceil(ticks / this.everyTicks))
  }

  /** Adds the state after `tick`, which has just run, or which an idle period has left out. */
  keep(tick: number): void {
    const { history, packed, blocks } = this
    const isPacked = packed === history.packed && history.hasPacked(tick)
    const needsBlocks = blocks !== undefined && tick % this.everyTicks === 0
    const world = isPacked && !needsBlocks ? undefined : this.worldAt(tick)
    if (!isPacked && world !== undefined) packed.put(tick, world)
    this.window.add(tick)
    this.keepEvents(tick)
    if (!needsBlocks || world === undefined) return
    this.keepHandles(tick, this.copyBlocks(world))
    this.ageBlocks(blocks, tick)
  }

  private worldAt(tick: number): Int32Array | undefined {
    if (this.shown === undefined) return this.history.find(tick) ?? this.sim.world.ints
    return tick % this.everyTicks === 0 ? this.shown.find(tick) : undefined
  }

  /** Call this in each tick in which spectators watch on, although the room has stopped. */
  age(): void {
    this.window.age()
  }

  /** Adds the world at the end of the match. Its tick may lie between two snapshots. */
  keepLast(tick: number): void {
    const world = (this.shown ?? this.history).find(tick)
    if (world === undefined) return
    this.last = { tick, world: world.slice() }
    this.copyBlocks(world)
    for (const { countAt, offset } of this.game.blocks?.columns ?? [])
      this.last.world.set(this.copies.subarray(offset, offset + (world[countAt] ?? 0)), offset)
  }

  /** Fills `copies` with a world's counts and its copies' handles, and returns how many. Spectators get no private fields. */
  private copyBlocks(world: Int32Array): number {
    const { blocks, originals, copies } = this
    const from = this.sim.world.blocks
    const columns = this.game.blocks?.columns
    if (blocks === undefined || from === undefined || columns === undefined) return 0
    let total = 0
    for (let c = 0; c < columns.length; c++) {
      const { countAt, offset, type, isPublic } = columns[c] as (typeof columns)[number]
      const count = world[countAt] ?? 0
      copies[countAt] = count
      total += count
      for (let at = offset; at < offset + count; at++) {
        const handle = isPublic || this.keepsSecrets ? (world[at] ?? 0) : 0
        const copy = copies[at] ?? 0
        // If the row was empty for a while, its last copy may be gone.
        if (handle !== originals[at] || blocks.read(copy, type).handle !== copy)
          copies[at] = blocks.finish(blocks.copy(from.read(handle, type)))
        originals[at] = handle
      }
    }
    return total
  }

  private keepHandles(tick: number, total: number): void {
    const { handles, copies } = this
    const columns = this.game.blocks?.columns ?? []
    let to = handles.add(tick / this.everyTicks, total)
    const record = handles.intsOf(tick / this.everyTicks)
    for (let c = 0; c < columns.length; c++) {
      const { countAt, offset } = columns[c] as (typeof columns)[number]
      for (let at = offset, end = offset + (copies[countAt] ?? 0); at < end; at++) record[to++] = copies[at] ?? 0
    }
  }

  /** Replaces the handles of the match by those of the copies. */
  private readHandles(tick: number, world: Int32Array): void {
    const columns = this.game.blocks?.columns
    if (columns === undefined) return
    let from = this.handles.find(tick / this.everyTicks)
    const record = this.handles.intsOf(tick / this.everyTicks)
    for (let c = 0; c < columns.length; c++) {
      const { countAt, offset } = columns[c] as (typeof columns)[number]
      for (let at = offset, end = offset + (world[countAt] ?? 0); at < end; at++) world[at] = record[from++] ?? 0
    }
  }

  private ageBlocks(blocks: CollectionBlockStore, tick: number): void {
    const { everyTicks } = this
    let keptTicks = Math.min(this.ticks, tick - this.cutTick)
    if (blocks.bytes > MAX_BLOCK_BYTES) {
      keptTicks = Math.floor(keptTicks * (1 - CUT_SHARE))
      this.cutTick = tick - keptTicks
    }
    blocks.keepFor(keptTicks + everyTicks)
    blocks.age(this.copies, everyTicks)
  }

  private keepEvents(tick: number): void {
    const { events: from } = this.sim
    const { events: to } = this
    to.begin(tick)
    if (this.shown !== undefined) return this.shown.copyEvents(tick, to)
    const count = from.count(tick)
    for (let n = 0; n < count; n++) {
      const at = from.at(tick, n)
      const into = to.add(tick, from.ints[at + EVENT_INDEX] ?? 0, from.ints[at + EVENT_KEY] ?? 0)
      for (let i = 0; i < from.stride; i++) to.ints[into + i] = from.ints[at + i] ?? 0
    }
  }

  /** Returns the snapshot of exactly this tick, or undefined if there was none or it is no longer kept. */
  find(tick: number): Int32Array | undefined {
    if (tick === this.last?.tick) return this.last.world
    if (tick < this.cutTick || tick % this.everyTicks !== 0) return undefined
    if (this.blocks !== undefined && this.handles.find(tick / this.everyTicks) < 0) return undefined
    return this.window.find(tick)
  }
}

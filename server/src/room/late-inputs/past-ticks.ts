/**
 * Keeps the world of each open tick as a timely step has found it: after the rules' `onTick`, and after the steps of the
 * entity types that come before the first one that reads the world. The room's history has only the ends of ticks, and too
 * few of them. A room keeps nothing until a step that may run late has read the world.
 */
import {
  type CompiledEntity,
  compactTable,
  copyWorld,
  NEUTRAL_HOLD_MS,
  PackedWorlds,
  type World,
  type WorldHistory,
} from '@tickmesh/shared/internal'

/** A seat that catches up over several ticks may fall a little further behind than its wait. */
const SPARE_TICKS = 8

export class PastTicks {
  readonly keptTicks: number
  /** The index of the first entity type whose steps read the world, and may run late. */
  firstReader = Number.POSITIVE_INFINITY
  private readonly world: World
  private readonly history: WorldHistory
  private packed: PackedWorlds | undefined = undefined

  constructor(world: World, history: WorldHistory, maxWaitMs: number) {
    this.world = world
    this.history = history
    this.keptTicks = Math.ceil(((maxWaitMs + NEUTRAL_HOLD_MS) * world.game.tickRate) / 1000) + SPARE_TICKS
  }

  get hasReader(): boolean {
    return this.packed !== undefined
  }

  addReader(typeIndex: number): void {
    this.firstReader = Math.min(this.firstReader, typeIndex)
    if (this.packed !== undefined) return
    this.packed = new PackedWorlds(this.world.game)
    this.packed.keepFor(this.keptTicks, 'everything')
    this.world.blocks?.keepFor(Math.max(this.keptTicks, this.history.capacity))
    this.keepHistory(this.packed)
  }

  /** The open ticks so far were not recorded. The ends of the ticks before them stand in, and must outlast the history. */
  private keepHistory(packed: PackedWorlds): void {
    const { history } = this
    const count = Math.min(history.capacity, this.keptTicks)
    for (let end = Math.max(0, history.newestTick - count + 1); end <= history.newestTick; end++) {
      const ints = history.peek(end)
      if (ints !== undefined) packed.put(end + 1, ints)
    }
  }

  record(): void {
    const { world } = this
    world.seal()
    this.packed?.put(world.tick, world.ints)
  }

  /** Writes the world of a late tick to `out`. Returns the newest tick whose late ticks have left their changes in it. */
  read(tick: number, out: Int32Array): number {
    const { packed, history, world } = this
    const { entities } = world.game
    if (packed?.has(tick)) {
      packed.unpack(tick, out)
      for (let index = 0; index < entities.length; index++) compactTable(entities[index] as CompiledEntity, out)
      return tick
    }
    // The room was idle, or no step had read the world yet. The nearest end of a tick stands in.
    let end = tick - 1
    while (end < history.newestTick && history.find(end) === undefined) end++
    copyWorld(world.game, history.find(end) ?? world.ints, out)
    return end
  }
}

/**
 * The past of a room, for spectators who watch with a delay: its snapshots, and the events and held buttons of each
 * tick. It goes back a little further than the longest delay.
 */
import {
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

export class DelayedPast {
  /** The held buttons and directions of all players in each tick. */
  readonly held: SnapshotRing
  readonly events: EventLog
  private readonly game: CompiledGame
  private readonly sim: Simulation
  private readonly seats: Int32Array
  private readonly worlds: (Int32Array | undefined)[]
  private readonly ticks: Int32Array
  private last: { readonly tick: number; readonly world: Int32Array } | undefined

  constructor(game: CompiledGame, sim: Simulation, ticks: number) {
    this.game = game
    this.sim = sim
    sim.world.blocks?.keepFor(ticks + game.ticksPerSnapshot)
    const seatInts = tablesBase(game)
    this.seats = sim.world.ints.subarray(0, seatInts)
    this.held = new SnapshotRing(ticks, seatInts)
    this.events = new EventLog(game, ticks, sim.events.maxPerTick)
    const capacity = Math.ceil(ticks / game.ticksPerSnapshot)
    this.worlds = Array.from({ length: capacity }, () => undefined)
    this.ticks = new Int32Array(capacity).fill(-1)
  }

  /** Adds the state after `tick`, which has just run. */
  keep(tick: number): void {
    const { game, sim } = this
    this.held.put(tick, this.seats)
    this.keepEvents(tick)
    if (tick % game.ticksPerSnapshot !== 0) return
    const slot = this.slotOf(tick)
    let world = this.worlds[slot]
    if (world === undefined) {
      world = new Int32Array(game.worldInts)
      this.worlds[slot] = world
    }
    saveWorld(sim.world, world)
    world[HEADER_TICK] = tick
    this.ticks[slot] = tick
  }

  /** Adds the world at the end of the match. Its tick may lie between two snapshots. */
  keepLast(tick: number, world: Int32Array): void {
    this.last = { tick, world }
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
    if (tick < 0 || tick % this.game.ticksPerSnapshot !== 0) return undefined
    const slot = this.slotOf(tick)
    return this.ticks[slot] === tick ? this.worlds[slot] : undefined
  }

  private slotOf(tick: number): number {
    return (tick / this.game.ticksPerSnapshot) % this.worlds.length
  }
}

/** Measures what a grid adds to a tick of the server: steps, history, and the record for a standby. */

import type { Grid } from '@tickmesh/shared'
import { JournalStream, Replica, Simulation, SnapshotRing } from '@tickmesh/shared/internal'
import { cpuMs } from '../cpu-time.ts'
import { median, round } from '../figures.ts'
import { ServerRoom } from '../rollback/server-room.ts'
import { drawTerritories, type Ground, PAINTERS, paintersGame, paintersMatch } from './painters.ts'

/** As many snapshots as a room keeps. */
const HISTORY_TICKS = 72
const ROUND_TICKS = 120

class JournaledSimulation {
  readonly sim: Simulation
  readonly stream: JournalStream
  readonly #history: SnapshotRing
  readonly #standby: Replica

  constructor(side: number, paints: boolean) {
    const game = paintersGame(side, paints)
    this.#history = new SnapshotRing(HISTORY_TICKS, game.worldInts)
    this.sim = new Simulation(game, { side: 'server', development: false, snapshots: this.#history })
    const { world } = this.sim
    world.blocks?.keepFor(HISTORY_TICKS)
    for (const painter of drawTerritories(world.byName.ground as unknown as Grid<number>, side))
      world.assign(world.spawn(0, world.takeId(), 0), { ...painter })
    world.settle()
    this.stream = new JournalStream(this.sim, this.#history)
    this.#standby = new Replica(game, { historyTicks: HISTORY_TICKS, secretSeed: 0 })
    this.#standby.load(this.stream.keyframe([]))
  }

  /** Returns the microseconds of a tick on the room's shard, and on its standby. */
  round(): [number, number] {
    const records: Uint8Array[] = []
    const owner = cpuMicros(() => {
      for (let n = 0; n < ROUND_TICKS; n++) records.push(this.#tick())
    })
    const standby = cpuMicros(() => {
      if (!records.every((record) => this.#standby.apply(record))) throw new Error('the standby has another world.')
    })
    return [owner / ROUND_TICKS, standby / ROUND_TICKS]
  }

  #tick(): Uint8Array {
    const { sim, stream } = this
    const { world } = sim
    stream.beforeStep('states')
    sim.step(world.tick + 1)
    stream.afterStep()
    sim.settle()
    this.#history.put(world.tick, world.ints)
    world.blocks?.age(world.ints)
    return stream.tick([], 'states')
  }
}

const cpuMicros = (work: () => unknown) => 1000 * cpuMs(work)

/** The two rooms take turns. */
export function measureGridTicks(side: number, rounds = 30) {
  const [painted, bare] = [new JournaledSimulation(side, true), new JournaledSimulation(side, false)]
  const pairs = Array.from({ length: rounds }, () => [painted.round(), bare.round()] as const)
  const added = (at: 0 | 1) => round(median(pairs.map(([withGrid, without]) => withGrid[at] - without[at])))
  const keyframes = Array.from(
    { length: 5 },
    () => [painted.round(), cpuMicros(() => painted.stream.keyframe([]))] as const,
  )
  return {
    /** CPU time of a tick with the grid, minus that of the same painters without it. */
    ownerMicros: added(0),
    /** The same for the standby, which computes or reads each tick. */
    standbyMicros: added(1),
    keyframeMs: round(median(keyframes.map(([, micros]) => micros)) / 1000, 1),
    storeMegabytes: round((painted.sim.world.blocks?.bytes ?? 0) / 1e6, 1),
  }
}

/** What the grid adds to a tick of a whole room with 100 clients and no standby, in µs. This includes all frames. */
export function measureRoomTicks(ground: Ground, rounds = 15): number {
  const [painted, bare] = [true, false].map((paints) => {
    const { game, rules } = paintersMatch({ ...ground, paints })
    const room = new ServerRoom(game, PAINTERS, 0, 1, rules)
    return () => cpuMicros(() => room.run(ROUND_TICKS)) / ROUND_TICKS
  })
  return round(median(Array.from({ length: rounds }, () => (painted?.() ?? 0) - (bare?.() ?? 0))))
}

/** Computes a recorded match again without any interruption. The same code runs in Node and in browsers. */
import { hashStep, Replica, SEAT_LEVELS, Simulation } from '@tickmesh/shared/internal'
import { makePlayground } from './playground.ts'

/** The first keyframe of a match, and the record of each tick after it, whichever shard computed that. */
export interface Tape {
  readonly head: { readonly historyTicks: number }
  readonly keyframe: Uint8Array
  readonly records: readonly Uint8Array[]
}

/** The client of `recompute` goes back this far, once in that many ticks. So it computes each tick after a rollback. */
const ROLLBACK_TICKS = 8

function hashOf(ints: Int32Array, from: number, to: number, seed = 0): number {
  let hash = seed
  for (let at = from; at < to; at++) hash = hashStep(hash, ints[at])
  return hash
}

/** A hash of all entities. Clients do not know the rest of the server's world. */
export const hashEntities = (game, ints: Int32Array) => hashOf(ints, game.entities[0].base, game.worldInts)

/** A hash of what a step starts from: the entities, and what all players hold and press. */
export function hashStart({ game, world, inputs }: Simulation): number {
  const levels = game.seatBase + SEAT_LEVELS * game.seatRows
  const hash = hashOf(world.ints, levels, levels + game.levels.length * game.seatRows, hashEntities(game, world.ints))
  return hashOf(inputs.pressed, 0, inputs.pressed.length, hash)
}

/**
 * Returns hashes by tick: of the `whole` tick, of the entities at its `end`, of the `start` of its steps, and of the
 * entities when they have `stepped`. `rolledBack` is like `stepped`, but from a client after a rollback.
 */
export function recompute(
  dimensions: 2 | 3,
  { head, keyframe, records }: Tape,
  eachTick = (_world) => {},
  variant = {},
) {
  const { game } = makePlayground(dimensions, variant)
  const hashes = { whole: [], end: [], start: [], stepped: [], rolledBack: [] }
  const replica = new Replica(game, head)
  replica.load(keyframe)
  const { sim } = replica
  const client = new Simulation(game, { side: 'client', development: false, snapshots: replica.history })
  const steps = []
  const step = sim.step.bind(sim)
  sim.step = (tick) => {
    const { pressed, pressTotals } = sim.inputs
    const start = { tick, before: sim.world.ints.slice(), pressed: pressed.slice(), pressTotals: pressTotals.slice() }
    hashes.start[tick] = hashStart(sim)
    step(tick)
    sim.settle()
    hashes.stepped[tick] = hashEntities(game, sim.world.ints)
    steps.push({ ...start, after: sim.world.ints.slice() })
  }
  for (const record of records) {
    replica.apply(record)
    hashes.whole[replica.tick] = replica.hash()
    hashes.end[replica.tick] = hashEntities(game, sim.world.ints)
    eachTick(sim.world)
    if (steps.length === ROLLBACK_TICKS || (record === records.at(-1) && steps.length > 0))
      rollBack(client, steps.splice(0), hashes.rolledBack)
  }
  return hashes
}

/** The client first predicts without news from the server. Then it goes back, and uses what the server has used. */
function rollBack(client: Simulation, steps, hashes: number[]): void {
  const { world, inputs, game } = client
  world.load(steps[0].before)
  inputs.clear()
  for (const { tick } of steps) {
    client.step(tick)
    client.settle()
  }
  world.load(steps[0].before)
  for (const [index, { tick, before, pressed, pressTotals }] of steps.entries()) {
    // Between two steps, the server has changed only the held inputs and what its rules did.
    const last = steps[index - 1]?.after ?? before
    for (let at = 0; at < before.length; at++) if (before[at] !== last[at]) world.ints[at] = before[at]
    world.adopt()
    inputs.pressed.set(pressed)
    inputs.pressTotals.set(pressTotals)
    client.step(tick)
    client.settle()
    hashes[tick] = hashEntities(game, world.ints)
  }
}

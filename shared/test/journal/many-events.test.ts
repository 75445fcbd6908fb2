/** Ticks with more events than a record lists. */

import { expect, it } from 'vitest'
import { defineGame } from '../../src/definition/define-game.ts'
import { int } from '../../src/fields/field.ts'
import { JournalStream, STREAM_INPUTS, STREAM_STATES } from '../../src/journal/journal-stream.ts'
import { Replica } from '../../src/journal/replica.ts'
import { hashTick } from '../../src/journal/world-delta.ts'
import { Simulation } from '../../src/sim/simulation.ts'
import { SnapshotRing } from '../../src/world/snapshot-ring.ts'

const COUNTS = [0, 128, 129, 3, 1_024, 200]
const game = defineGame({
  id: 'hail',
  input: {},
  events: { hit: { n: int(0, 1_024) } },
  entities: {},
  step(_world, ctx) {
    for (let n = 0; n < (COUNTS[ctx.tick] ?? 0); n++) ctx.emit('hit', { n })
  },
})

function record() {
  const history = new SnapshotRing(8, game)
  const sim = new Simulation(game, { side: 'server', development: false, snapshots: history })
  const stream = new JournalStream(sim, history)
  const copy = () => {
    const replica = new Replica(game, { historyTicks: 8 })
    replica.load(stream.keyframe([]))
    return replica
  }
  const run = (tick: number) => {
    stream.beforeStep()
    sim.step(tick)
    stream.afterStep()
    sim.settle()
    history.put(tick, sim.world.ints)
    return stream.tick([], 'inputs')
  }
  return { sim, stream, copy, run }
}

const eventsOf = ({ events }: Simulation) =>
  COUNTS.map((_, tick) => events.ints.slice(events.at(tick, 0), events.at(tick, events.count(tick))).join())

it('a copy gets all events, from records and from a keyframe', () => {
  const { sim, copy, run } = record()
  const follower = copy()
  for (let tick = 1; tick < COUNTS.length; tick++) {
    const bytes = run(tick)
    expect(bytes[0]).toBe((COUNTS[tick] ?? 0) > 128 ? STREAM_STATES : STREAM_INPUTS)
    expect(follower.apply(bytes)).toBe(true)
    expect(follower.hash()).toBe(hashTick(sim, tick))
  }
  expect(COUNTS.map((_, tick) => sim.events.count(tick))).toEqual(COUNTS)
  expect(eventsOf(follower.sim)).toEqual(eventsOf(sim))
  expect(eventsOf(copy().sim)).toEqual(eventsOf(sim))
})

it('an older recording, whose steps have lost all events after the first 128, still replays', () => {
  const { sim, copy, run } = record()
  sim.inputs.isReplayed = true
  const replica = copy()
  for (let tick = 1; tick < COUNTS.length; tick++) {
    const bytes = run(tick)
    expect([bytes[0], replica.apply(bytes)]).toEqual([STREAM_INPUTS, true])
    expect(replica.sim.events.count(tick)).toBe(Math.min(128, COUNTS[tick] ?? 0))
  }
})

/** Journals of a world whose table is mostly empty, so that only its live rows are copied. */
import { expect, it } from 'vitest'
import { defineGame } from '../../src/definition/define-game.ts'
import { int } from '../../src/fields/field.ts'
import { JournalStream } from '../../src/journal/journal-stream.ts'
import { Replica } from '../../src/journal/replica.ts'
import { Simulation } from '../../src/sim/simulation.ts'
import { SnapshotRing } from '../../src/world/snapshot-ring.ts'

const MAX = 1_000
const game = defineGame({
  id: 'swarm',
  input: {},
  entities: { bee: { max: MAX, fields: { age: int(0, 99) }, step: (bee) => void bee.age++ } },
})
/** How many bees the rules want in each tick. More than `MAX` use the spare row. */
const WANTED = [3, 20, 5, MAX + 2, MAX, 4, 0, 30, MAX + 1, 2, 2, 2]

it.each(['inputs', 'states'] as const)('a replica follows %s while a table grows, overflows and shrinks', (mode) => {
  const history = new SnapshotRing(8, game)
  const sim = new Simulation(game, { side: 'server', development: false, snapshots: history })
  const { world } = sim
  const stream = new JournalStream(sim, history)
  const replicaNow = () => {
    const replica = new Replica(game, { historyTicks: 8 })
    replica.load(stream.keyframe([]))
    return replica
  }
  const replicas = [replicaNow()]
  const bees = world.table(0)
  const liveOf = (ints: Int32Array | undefined) =>
    ints?.filter((_, at) => at !== (game.entities[0]?.fields[0]?.offset ?? 0) + MAX).join()
  let unborn: object | undefined
  for (const [n, wanted] of WANTED.entries()) {
    const tick = n + 1
    stream.beforeStep()
    sim.step(tick)
    stream.afterStep()
    for (const bee of [...bees].slice(wanted)) world.despawn(bee)
    for (let count = bees.count; count < wanted; count++) {
      const bee = world.spawn(0, world.takeId(), 0)
      if (count >= MAX) unborn = bee
    }
    // Rules may keep what a failed spawn returned, and write to it in any later tick.
    if (unborn !== undefined) Object.assign(unborn, { age: 90 })
    sim.settle()
    history.put(tick, world.ints)
    const record = stream.tick([], mode)
    for (const replica of replicas) {
      expect(replica.apply(record)).toBe(true)
      expect(liveOf(replica.sim.world.ints)).toBe(liveOf(world.ints))
      expect(liveOf(replica.history.find(tick - 1))).toBe(liveOf(history.find(tick - 1)))
    }
    if (tick % 5 === 0) replicas.push(replicaNow())
  }
})

/** Whatever keeps old snapshots of a room must not use up the memory that its lists may take. */
import { defineGame, int, list } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'

const PATH = { rttMs: 20 }

/** Each list changes in each tick: its first item is the tick. */
function hoard(length: number, host: object, tickRate = 60) {
  const game = defineGame({
    id: 'hoard',
    tickRate,
    input: {},
    entities: { heap: { max: 16, fields: { tick: int(0, 9_999), items: list(int(0, 9_999), length) } } },
  })
  const items = new Array(length).fill(0)
  const rules = {
    onCreate(room) {
      for (let n = 0; n < 16; n++) room.spawn('heap', { items })
    },
    onTick({ world, tick }) {
      for (const heap of world.heap) {
        heap.tick = tick
        heap.items.set(0, tick)
        heap.items.set(1, heap.id)
      }
    },
  }
  const lab = new Lab({ game, rules, seed: 1, development: false, ...host })
  return { lab, bytes: () => lab.host.runner.roomNamed('main')?.match.sim.world.blocks?.bytes }
}

it('spectators, a standby, a recording and a slow client add nothing to the lists of a match', async () => {
  const alone = hoard(8, {})
  const kept = hoard(8, { spectators: {}, record: () => ({ sink: { write: () => {}, end: () => {} }, startedAt: '' }) })
  const standby = { heldTick: Number.POSITIVE_INFINITY, urls: [], append: () => {} } as const
  alone.lab.host.runner.openRoom('main')
  kept.lab.host.runner.openRoom('main', { epoch: [1, 1, 1], standby })
  await alone.lab.join({ path: PATH, displayHz: 0 })
  await kept.lab.join({ path: { rttMs: 1_500 }, displayHz: 0 })
  await kept.lab.join({ path: PATH, displayHz: 0, spectateMs: 1_000 })
  for (const { lab } of [alone, kept]) await lab.run(4_000 - lab.scheduler.now())
  expect(kept.bytes()).toBeLessThan(1.1 * (alone.bytes() ?? 0))
})

it('if the past of spectators gets too large, only those with a long delay have to go', {
  tags: ['long'],
}, async () => {
  // The past consists of snapshots, so ticks between them would only copy the lists.
  const { lab } = hoard(16_384, { spectators: {} }, 20)
  const player = await lab.join({ path: PATH, displayHz: 0 })
  const soon = await lab.join({ path: PATH, displayHz: 0, spectateMs: 1_000 })
  await expect(lab.join({ path: PATH, displayHz: 0, spectateMs: 20_000 })).rejects.toThrow(/Choose a shorter delay/)
  await lab.run(3_000)
  expect([player.open, soon.open, soon.stats.checkFailures]).toEqual([true, true, 0])
  const [heap] = soon.debug.server.heap
  expect([heap.items.at(0), player.stats.serverTick - heap.tick < 24]).toEqual([heap.tick, true])
})

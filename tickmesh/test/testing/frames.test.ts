import { defineGame, stick } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'

async function framesOf(tickRate: number, inputDelayTicks: number, network: { rttMs: number }) {
  const game = defineGame({ id: 'frames', tickRate, inputDelayTicks, input: { move: stick() }, entities: {} })
  const match = testMatch(game, {}, { network })
  const ann = await match.join()
  await match.run(2000)
  const ticks: number[] = []
  ann.room.onFrame((_, { tick }) => ticks.push(tick))
  return { match, ann, ticks }
}

it.each([
  [60, 0, { rttMs: 0 }],
  [60, 0, { rttMs: 100 }],
  [60, 3, { rttMs: 100, jitterMs: 20 }],
  [30, 0, { rttMs: 100, loss: 0.02, link: 'webrtc' as const }],
  [10, 0, { rttMs: 100 }],
  [128, 0, { rttMs: 100 }],
])('a test player gets one frame for each tick: %i Hz, input delay %i, %o', async (tickRate, delay, network) => {
  const { match, ann, ticks } = await framesOf(tickRate, delay, network)
  for (const x of [1, -1, 0]) {
    ann.hold({ move: { x, y: 0 } })
    await match.run(1000)
  }
  expect(ticks.length).toBeGreaterThan(2.7 * tickRate)
  expect(ticks).toEqual(ticks.map((_, n) => (ticks[0] ?? 0) + n))
})

it('frames go on while no tick runs', async () => {
  const { match, ann, ticks } = await framesOf(60, 0, { rttMs: 100 })
  ann.disconnect()
  await match.run(3000)
  expect(ticks.filter((tick) => tick === ticks.at(-1)).length).toBeGreaterThan(60)
})

it('a game with slow ticks still gets ten frames a second', async () => {
  const { match, ticks } = await framesOf(2, 0, { rttMs: 100 })
  await match.run(3000)
  expect(ticks.length).toBeGreaterThanOrEqual(30)
})

import { defineGame, defineRules } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'

it('a room of a game without presses rests although an input once came late', async () => {
  const game = defineGame({ id: 'dice', input: {}, entities: {} })
  const lab = new Lab({ seed: 1, game, rules: defineRules(game, {}) })
  const player = await lab.join({ path: { rttMs: 200, jitterMs: 80 }, displayHz: 0 })
  await lab.run(10_000)
  expect(player.stats.lateInputs).toBeGreaterThan(0)
  expect(lab.host.rooms.get('main')?.stats.isResting).toBe(true)
})

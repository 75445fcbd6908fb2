import { bool, defineGame, defineRules } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'
import { FrozenLink } from '../netcode/frozen-link.ts'

it('a room of a game without presses rests although an input once came late', async () => {
  const game = defineGame({ id: 'dice', input: { aim: bool() } })
  const lab = new Lab({ seed: 1, game, rules: defineRules(game, {}) })
  const uplink = new FrozenLink(false)
  const player = await lab.join({ path: { rttMs: 200, jitterMs: 80 }, displayHz: 0, tapClient: uplink.tap })
  await lab.run(500)
  uplink.freeze()
  await lab.run(400)
  uplink.thaw()
  await lab.run(10_000)
  expect(player.stats.lateInputs).toBeGreaterThan(0)
  expect(lab.host.rooms.get('main')?.stats.isResting).toBe(true)
})

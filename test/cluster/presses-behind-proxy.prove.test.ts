/** With `--ingress proxy`, players reconnect after a live migration. Each press is applied once, or counted as lost. */
import type { Rules } from '@tickmesh/server/host'
import { defineGame, int, press } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { MigratingMatch } from './migrating-match.ts'

const count = int(0, 999)
const game = defineGame({
  id: 'taps',
  input: { tap: press() },
  entities: {
    hand: {
      max: 1,
      fields: { age: count, taps: count, mostInTick: count },
      step(hand, { tap }) {
        // This keeps the room from going idle.
        hand.age++
        hand.taps += tap
        hand.mostInTick = Math.max(hand.mostInTick, tap)
      },
    },
  },
})

/** Presses every 100 ms through a migration, after which the player cannot connect for `outageMs`. */
async function pressThroughMigration(outageMs: number) {
  const rules: Rules<ShapeOf<typeof game>> = { onJoin: (room, { seat }) => void room.spawn('hand', { owner: seat }) }
  const conditions = { seed: 1, rttMs: 20, players: 1, handoffMs: 200, hasStandby: false }
  const match = new MigratingMatch({ game, rules, hands: () => () => ({}) }, conditions)
  await match.join()
  const [player] = match.players
  const made = 10 + outageMs / 100
  for (let n = 1; n <= made; n++) match.at(match.nowMs + 100 * n, () => player?.press('tap'))
  await match.run(250)
  await match.moveBehindProxy()
  match.isReachable = false
  await match.run(outageMs)
  match.isReachable = true
  await match.run(1_000 + outageMs)
  const { taps = 0, mostInTick } = match.room?.world.hand.at(0) ?? {}
  const { reconnects, droppedPresses = 0, refusedPresses = 0 } = player?.stats ?? {}
  expect(reconnects).toBe(1)
  return { lost: made - taps, counted: droppedPresses + refusedPresses, mostInTick }
}

it('applies every press of the pause, several of them in one tick', async () => {
  const { lost, counted, mostInTick } = await pressThroughMigration(0)
  expect([lost, counted]).toEqual([0, 0])
  expect(mostInTick).toBeGreaterThan(1)
})

it('counts every press that a slow reconnect loses', async () => {
  const { lost, counted } = await pressThroughMigration(2_500)
  expect(lost).toBeGreaterThan(0)
  expect(counted).toBe(lost)
})

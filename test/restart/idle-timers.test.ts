/** What a crash or a deploy does to the deadlines of a card game whose room is idle. In virtual time. */
import { defineGame } from 'tickmesh'
import { expect, it } from 'vitest'
import { hostsRig } from './hosts-rig.ts'

const game = defineGame({ id: 'cards', tickRate: 10 })
const TURN_MS = 55_000
const OUTAGE_MS = 40_000

it.each([
  ['kill', 5_000],
  ['kill', 38_000],
  ['stop', 5_000],
])('a %s %i ms into a turn neither restarts it nor takes over 10 s of it', { tags: ['long'] }, async (how, usedMs) => {
  let isTimeUp = false
  const timeUp = () => {
    isTimeUp = true
  }
  const version = { game, rules: { onJoin: (room) => void room.schedule('timeUp', TURN_MS), timers: { timeUp } } }
  const rig = hostsRig()
  const first = rig.start(version)
  await rig.join('ann', 'table', game)
  await rig.run(usedMs)
  await first[how]()
  await rig.run(OUTAGE_MS)
  rig.start(version)
  const leftMs = await rig.run(TURN_MS + 5_000, () => isTimeUp)
  expect(leftMs).toBeGreaterThan(TURN_MS - usedMs - 10_000)
  // A resumed room waits for its players.
  expect(leftMs).toBeLessThan(TURN_MS - usedMs + 2_000)
})

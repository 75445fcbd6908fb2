/** What a client gets first from the shard that has taken over its room. */
import { expect, it } from 'vitest'
import { BATTERY, MovingMatch } from './moving-match.ts'

/** Returns for each player whether it got a full frame. Such a frame lacks events, which the client counts. */
async function fullFramesAfter(ticksAfterSnapshot: number, played = BATTERY) {
  const match = new MovingMatch({ ...played, rules: { ...played.rules, groupsTicks: false } }, { seed: 1, rttMs: 2 })
  await match.join()
  await match.run(1_000)
  const sinceSnapshot = () => match.first.match.tick % played.game.ticksPerSnapshot
  while (sinceSnapshot() === ticksAfterSnapshot) await match.run(1)
  while (sinceSnapshot() !== ticksAfterSnapshot) await match.run(1)
  await match.run(5)
  await match.fail()
  await match.run(1_000)
  for (const { stats } of match.players) {
    expect(stats).toMatchObject({ failovers: 1, checkFailures: 0 })
    expect(stats.serverTick).toBeGreaterThan(match.first.match.tick + 20)
  }
  return match.players.map(({ stats }) => stats.eventTicksUntold > 0)
}

it('a client that has the snapshot of the last tick gets only changes, and loses no events', async () => {
  expect(await fullFramesAfter(0)).toEqual([false, false, false, false])
})

it('a client gets a full frame if the last tick had no snapshot', async () => {
  expect(await fullFramesAfter(1)).toEqual([true, true, true, true])
})

it('a client gets a full frame if it sees only a part of the world', async () => {
  const rules = { ...BATTERY.rules, interest: { visible: () => true } }
  expect(await fullFramesAfter(0, { ...BATTERY, rules })).toEqual([true, true, true, true])
})

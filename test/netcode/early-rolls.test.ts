import { readFileSync } from 'node:fs'
import { openJournal, Replay } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import { fireEarlyRolls, game } from './early-roll-game.ts'

/** A replay throws if a tick's result differs from the recorded hash. */
function replayedSpreads(recording: Uint8Array): unknown[] {
  const replay = new Replay(openJournal(recording, game))
  const spreads: unknown[] = []
  while (replay.step())
    for (const gun of replay.world.byName.gun ?? [])
      if (Reflect.get(gun, 'shots') > spreads.length) spreads.push(Reflect.get(gun, 'spread'))
  return spreads
}

it('a roll before a late press is as predicted', async () => {
  const { judged, shown } = await fireEarlyRolls()
  expect(new Set(judged).size).toBe(8)
  expect(shown).toEqual(judged)
})

it('so it is if the press runs in a later tick, also in a replay', async () => {
  const { judged, shown, recording } = await fireEarlyRolls({ maxInputWaitMs: 0 })
  expect(new Set(judged).size).toBe(8)
  expect([shown, replayedSpreads(recording)]).toEqual([judged, judged])
})

it.for([1, 2, 3] as const)('a recording of edition %d from 0.6.0 replays with the rolls of that release', (edition) => {
  const recording = new Uint8Array(readFileSync(new URL(`early-roll-${edition}.tickmesh`, import.meta.url)))
  expect(replayedSpreads(recording)).toEqual([
    319673483, 459326554, 548874403, 808917824, 389684806, 719156210, 688595227, 780508763,
  ])
})

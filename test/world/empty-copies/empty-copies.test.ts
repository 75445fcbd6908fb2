import { readFileSync } from 'node:fs'
import { openJournal, Replay } from 'tickmesh'
import { testUpgrade } from 'tickmesh/testing'
import { expect, it } from 'vitest'
import { game, recordCopies } from './game.ts'

const released = new Uint8Array(readFileSync(new URL('a45cb8e.tickmesh', import.meta.url)))

function lastRockOf(bytes: Uint8Array) {
  const replay = new Replay(openJournal(bytes, game))
  while (replay.step()) {}
  const rock = replay.world.byName.rock?.at(0)
  replay.seek(replay.lastTick - 1)
  expect(replay.world.byName.rock?.at(0)).toBe(rock)
  return { ...rock }
}

it('a recording of a45cb8e replays with the empty copies of its time, and shows its entities as plain data', () => {
  expect(lastRockOf(released)).toMatchObject({ size: 7, copiedSize: 0, copiedWet: 0, copiedX: 0 })
})

it('a new recording of the same game replays with whole copies', async () => {
  expect(lastRockOf(await recordCopies())).toMatchObject({ size: 7, copiedSize: 7, copiedWet: 1, copiedX: 1 })
})

it('testUpgrade takes the old recording, too', async () => {
  const options = { from: game, recordings: [released], times: 1, playMs: 50 }
  expect(await testUpgrade(game, { upgrade: true }, options)).toEqual({ tried: 1, failed: 0, failures: [] })
})

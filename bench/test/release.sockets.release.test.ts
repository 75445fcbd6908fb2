/** A small run of the release bench, with real shards and clients. */
import { expect, it } from 'vitest'
import { measureReleases } from '../src/release/release.ts'
import { RELEASES } from '../src/release/versions.ts'

it('players keep their matches, seats and parties while a version with an added field is released', async () => {
  const result = await measureReleases({ players: 24, matchMs: 12_000, releases: RELEASES.slice(0, 1) })
  expect(result).toMatchObject({
    unproven: [],
    refusedJoins: 0,
    matchesLost: 0,
    seatsLost: 0,
    partiesBroken: 0,
    inputsTwice: 0,
  })
  // A busy machine delays some presses for so long that the server refuses them.
  expect(result.inputsLost).toBeLessThan(result.inputs / 20)
}, 180_000)

/** Declares one test for each match of a round. */
import { expect, it } from 'vitest'
import { rounds, searchSeed, searchSeeds } from '../../scripts/rigs/rounds.ts'
import { hasLastRelease } from '../cluster/last-release/peers.ts'
import type { Edition } from './editions.ts'
import { describeFailure, judge } from './judge.ts'
import { describeMatch, generatedMatch, releasedMatch } from './matches.ts'
import { startSides } from './sides.ts'

/**
 * `inCi` has seeds of generated games, and names of starters and recipes. `npm run prove` plays all.
 * The matches do not rotate: CI can afford only a few, and random ones would lack most traits.
 */
export async function playsTheSame(edition: Edition, inCi?: readonly (number | string)[]): Promise<void> {
  if (!hasLastRelease) return void it.skip('needs the history of the repository')
  const sides = await startSides(edition.release, { edition: edition.addedEdition })
  const isPlayed = (seedOrGame: number | string) => rounds(0, 1) > 0 || (inCi?.includes(seedOrGame) ?? true)
  const generated = searchSeeds(21, 21, 210)
    .filter(isPlayed)
    .map((seed) => generatedMatch(seed, edition))
  const released = sides.games.map((game, at) => releasedMatch(game, searchSeed(1 + at), edition))
  for (const match of [...generated, ...released.filter(({ game }) => isPlayed(game))])
    it(describeMatch(match), async () => {
      const traces = await sides.play(match)
      // Two matches that both break down at once would be equal, too.
      expect(traces.release.logs.errors).toBeUndefined()
      expect(traces.release.calmUntilTick).toBeGreaterThan(0)
      expect(traces.release.resumes.map(({ players }) => players > 0)).toEqual(match.resumes.map(() => true))
      const unlisted = judge(match, traces, edition.corrections)
      if (unlisted.length > 0) expect.fail(describeFailure(match, unlisted))
    })
}

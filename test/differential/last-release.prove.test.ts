/** The differential test. CONTRIBUTING.md says how it works, and what to do if it fails. */
import { describe, expect, it } from 'vitest'
import { rounds, searchSeed, searchSeeds } from '../../scripts/rigs/rounds.ts'
import { hasLastRelease } from '../cluster/last-release/peers.ts'
import { CORRECTIONS } from './corrections.ts'
import { describeFailure, judge } from './judge.ts'
import { describeMatch, generatedMatch, releasedMatch } from './matches.ts'
import { startSides } from './sides.ts'

/**
 * Seeds of generated games, and names of starters and recipes. `npm run prove` plays all.
 * The matches do not rotate: CI can afford only a few, and random ones would lack most traits.
 */
const IN_CI = [16, 17, 'docs/recipes/saving/1']
const isPlayed = (seedOrGame: number | string) => rounds(0, 1) > 0 || IN_CI.includes(seedOrGame)

describe("today's code plays like the last release", async () => {
  if (!hasLastRelease) return void it.skip('needs the history of the repository')
  const sides = await startSides()
  const generated = searchSeeds(21, 21, 210).filter(isPlayed).map(generatedMatch)
  const released = sides.games.map((game, at) => releasedMatch(game, searchSeed(1 + at)))
  for (const match of [...generated, ...released.filter(({ game }) => isPlayed(game))])
    it(describeMatch(match), async () => {
      const traces = await sides.play(match)
      // Two matches that both break down at once would be equal, too.
      expect(traces.release.logs.errors).toBeUndefined()
      expect(traces.release.calmUntilTick).toBeGreaterThan(0)
      expect(traces.release.resumes.map(({ players }) => players > 0)).toEqual(match.resumes.map(() => true))
      const unlisted = judge(match, traces, CORRECTIONS)
      if (unlisted.length > 0) expect.fail(describeFailure(match, unlisted))
    })
})

/** The differential test. CONTRIBUTING.md says how it works, and what to do if it fails. */
import { describe, expect, it } from 'vitest'
import { searchRounds, searchSeed, searchSeeds } from '../../scripts/rigs/rounds.ts'
import { CORRECTIONS } from './corrections.ts'
import { describeFailure, judge } from './judge.ts'
import { describeMatch, generatedMatch, releasedMatch, SEEDS } from './matches.ts'
import { hasLastRelease } from './release-sources.ts'
import { startSides } from './sides.ts'

/** `npm run search` plays other seeds, and all of the release's games. */
const IS_SEARCH = searchRounds(0, 0, 1) > 0
const GAMES = ['starters/dots', 'starters/werewolf', 'docs/recipes/saving/1']

describe("today's code plays like the last release", async () => {
  if (!hasLastRelease) return void it('in every match', ({ skip }) => skip('This clone lacks the last release.'))
  const sides = await startSides()
  const generated = (IS_SEARCH ? searchSeeds(0, 0, 70) : SEEDS).map(generatedMatch)
  const released = (IS_SEARCH ? sides.games : GAMES).map((game, at) => releasedMatch(game, searchSeed(1 + 2 * at)))
  for (const match of [...generated, ...released])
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

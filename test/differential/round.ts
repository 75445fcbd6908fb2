/** Declares one test for each match of a round. */
import { expect, it } from 'vitest'
import { hasLastRelease } from '../cluster/last-release/peers.ts'
import type { Correction } from './corrections.ts'
import { describeFailure, judge } from './judge.ts'
import { describeMatch } from './matches.ts'
import type { Match } from './play/match.ts'
import { type NewerSide, startSides } from './sides.ts'

export interface Round extends NewerSide {
  readonly release: string
  readonly corrections: readonly Correction[]
  /** Gets the names of the release's starters and recipes. */
  matches(games: readonly string[]): Match[]
}

export async function playsTheSame(round: Round): Promise<void> {
  if (!hasLastRelease) return void it.skip('needs the history of the repository')
  const sides = await startSides(round.release, round)
  for (const match of round.matches(sides.games))
    it(describeMatch(match), async () => {
      const traces = await sides.play(match)
      // Two matches that both break down at once would be equal, too.
      expect(traces.release.logs.errors).toBeUndefined()
      expect(traces.release.calmUntilTick).toBeGreaterThan(0)
      const unlisted = judge(match, traces, round.corrections)
      if (unlisted.length > 0) expect.fail(describeFailure(match, unlisted))
    })
}

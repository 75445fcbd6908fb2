// @module-tag long
/** The differential test. CONTRIBUTING.md says how it works, and what to do if it fails. */
import { describe } from 'vitest'
import { chosenRows, searchSeed, searchSeeds } from '../../scripts/rigs/rounds.ts'
import { RELEASE_0_5 } from '../cluster/last-release/peers.ts'
import { OF_LAST_RELEASE } from './corrections.ts'
import { generatedMatch, releasedMatch } from './matches.ts'
import { playsTheSame } from './round.ts'

/** Together these have most traits, and take little time. */
const IN_CI: readonly unknown[] = [1, 3, 9, 'docs/recipes/saving/1']
const isInCi = (seedOrGame: unknown) => IN_CI.includes(seedOrGame)

describe("today's code plays like the last release", () =>
  playsTheSame({
    release: RELEASE_0_5,
    corrections: OF_LAST_RELEASE,
    matches: (games) => [
      ...chosenRows(searchSeeds(21, 21, 210), isInCi).map((seed) => generatedMatch(seed)),
      ...chosenRows(games, isInCi).map((game, at) => releasedMatch(game, searchSeed(1 + at))),
    ],
  }))

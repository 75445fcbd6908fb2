// @module-tag long
/** The differential test. CONTRIBUTING.md says how it works, and what to do if it fails. */
import { describe } from 'vitest'
import { chosenRows, searchSeed, searchSeeds } from '../../scripts/rounds.ts'
import { LAST_RELEASE } from '../cluster/last-release/peers.ts'
import { OF_LAST_RELEASE } from './corrections.ts'
import { generatedMatch, releasedMatch } from './matches.ts'
import { playsTheSame } from './round.ts'

const IN_CI = ['starters/dots', 'docs/recipes/saving/1', 'docs/recipes/projectiles/1']

describe("today's code plays like the last release", () =>
  playsTheSame({
    release: LAST_RELEASE,
    corrections: OF_LAST_RELEASE,
    matches: (games) => [
      ...searchSeeds(4, 21, 210).map((seed) => generatedMatch(seed)),
      ...chosenRows(games, (game) => IN_CI.includes(game)).map((game, at) => releasedMatch(game, searchSeed(1 + at))),
    ],
  }))

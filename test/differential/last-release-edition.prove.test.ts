/** The differential test for the release before editions. */
import { describe } from 'vitest'
import { RELEASE_0_4 } from '../cluster/last-release/peers.ts'
import { OF_OLDER_RELEASE } from './corrections.ts'
import { generatedMatch, releasedMatch } from './matches.ts'
import { playsTheSame } from './round.ts'

const SEEDS = Array.from({ length: 21 }, (_, at) => 1 + at)

describe("with `edition: 1`, today's code plays like 22f92827", () =>
  playsTheSame({
    release: RELEASE_0_4,
    edition: 1,
    corrections: OF_OLDER_RELEASE,
    matches: (games) => [
      ...SEEDS.map((seed) => generatedMatch(seed, ['attachments'])),
      ...games.map((game, at) => releasedMatch(game, at)),
    ],
  }))

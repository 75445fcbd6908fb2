/** The differential test for the release before editions. */
import { describe } from 'vitest'
import { EDITION_1 } from './editions.ts'
import { playsTheSame } from './round.ts'

describe("with `edition: 1`, today's code plays like 0.4.0", () => playsTheSame(EDITION_1))

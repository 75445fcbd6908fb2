/** The differential test for games that were written for 0.6.0. */
import { describe } from 'vitest'
import { EDITION_3 } from './editions.ts'
import { playsTheSame } from './round.ts'

describe("with `edition: 3`, today's code plays like 0.6.0", () => playsTheSame(EDITION_3))

/** The differential test for games that name no edition. */
import { describe } from 'vitest'
import { EDITION_2 } from './editions.ts'
import { playsTheSame } from './round.ts'

describe("without an edition, today's code plays like 0.5.0", () => playsTheSame(EDITION_2))

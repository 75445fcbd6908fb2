// @module-tag long
/** The differential test for games that name no edition. */
import { describe } from 'vitest'
import { EDITION_2 } from './editions.ts'
import { playsTheSame } from './round.ts'

/** These show what 0.6.0 broke in this edition. */
const IN_CI = [4, 11]

describe("without an edition, today's code plays like 0.5.0", () => playsTheSame(EDITION_2, IN_CI))

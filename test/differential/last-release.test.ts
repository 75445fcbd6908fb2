// @module-tag long
/** The differential test. CONTRIBUTING.md says how it works, and what to do if it fails. */
import { describe } from 'vitest'
import { EDITION_4 } from './editions.ts'
import { playsTheSame } from './round.ts'

/** CI can afford only these. `npm run prove` plays the rest, and the earlier editions. */
const IN_CI = [16, 17, 'docs/recipes/saving/1']

describe("with `edition: 4`, today's code plays like 0.7.0", () => playsTheSame(EDITION_4, IN_CI))

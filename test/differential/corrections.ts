/**
 * The wrong results of the last release that today's code corrects. Any other difference fails the differential test.
 * An entry is asked about each tick in which a field differs, so let it check for the fault itself, not only for the game.
 */
import type { Difference } from './differences.ts'
import type { Match } from './play/match.ts'
import type { Traces } from './sides.ts'

export interface Correction {
  /** Why the release's result was wrong. */
  readonly reason: string
  readonly fields: RegExp
  applies(found: Difference & Traces & { readonly match: Match }): boolean
  /** The corrected result changes the rest of the match, so later ticks are not compared. */
  readonly spreads?: true
}

export const CORRECTIONS: readonly Correction[] = []

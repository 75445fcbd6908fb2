/**
 * The wrong results of the last release that today's code corrects. Any other difference fails the differential test.
 * An entry is asked about each tick in which a field differs, so let it check for the fault itself, not only for the game.
 */
import type { Difference } from './differences.ts'
import { MAX_LISTED_GOLD } from './generated/state.ts'
import type { Match, Trace } from './play/match.ts'
import type { Traces } from './sides.ts'

export interface Correction {
  /** Why the release's result was wrong. */
  readonly reason: string
  readonly fields: RegExp
  applies(found: Difference & Traces & { readonly match: Match }): boolean
  /** The corrected result changes the rest of the match, so later ticks are not compared. */
  readonly spreads?: true
}

/** A hook is noted up to this many ticks later than a save of the same tick. */
const NOTED_LATER = 2

function isAfterEffect(tick: number, { logs }: Trace): boolean {
  return logs.hooks?.some(([at, hook]) => at <= tick + NOTED_LATER && hook.startsWith('["effects.')) === true
}

export const CORRECTIONS: readonly Correction[] = [
  {
    reason:
      'An effect ran before its tick was saved. Now it makes its room save at once, which also shifts the later saves. The last save must be the same.',
    fields: /^save /,
    applies: ({ field, tick, release, replay }) =>
      isAfterEffect(tick, release) && release.logs[field]?.at(-1)?.[1] === replay.logs[field]?.at(-1)?.[1],
  },
  {
    reason: 'A board keeps an omitted score as the last save with that score had it, and effects now shift the saves.',
    fields: /^board gold, /,
    applies({ field, tick, now, match, release, replay }) {
      const saves = replay.logs[field.replace('board gold, ', 'save player:main:')] ?? []
      const golds = saves.map(([, save]): number => JSON.parse(JSON.parse(save)[1]).gold)
      const lastListed = golds.findLast((gold) => gold <= MAX_LISTED_GOLD)
      return match.traits.includes('omitted-score') && isAfterEffect(tick, release) && now.endsWith(`,${lastListed}]`)
    },
  },
]

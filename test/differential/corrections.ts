/**
 * The wrong results of a release that today's code corrects. Any other difference fails the differential test.
 * An entry is asked about each tick in which a field differs, so let it check for the fault itself, not only for the game.
 */
import { type Difference, stateAt } from './differences.ts'
import type { Match } from './play/match.ts'
import type { Traces } from './sides.ts'

export interface Correction {
  /** Why the release's result was wrong. A better default is no correction: it belongs in an edition. */
  readonly reason: string
  readonly fields: RegExp
  applies(found: Difference & Traces & { readonly match: Match }): boolean
  /** The corrected result changes the rest of the match, so later ticks are not compared. */
  readonly spreads?: true
}

const MAX_REWIND_TICKS = 30
/** A drawn value is the mean of a second, whose frames show earlier ticks. */
const SHOWN_TICKS = 60 + MAX_REWIND_TICKS
const OF_A_SHOT = /^(hero\.(viewTick|range|near)|event shot|hooks)$/

const numbersIn = (json: string): number[] => (json.startsWith('[') ? JSON.parse(json) : [])

const DATAGRAM_BATCHING: Correction = {
  reason: 'One datagram player turned tick batching off for its room, so each input needed a message of its own.',
  fields: /^bytes from a client$/,
  applies: ({ match, before, now }) => match.network === 'datagrams' && Number(now) < Number(before),
}

export const OF_LAST_RELEASE: readonly Correction[] = [
  DATAGRAM_BATCHING,
  {
    reason: 'A late press made an unrelated `ctx.random()` repeat the number of an earlier tick.',
    fields: /^hero\.tickRoll$/,
    applies({ field, tick, before, now, replay }) {
      const earlier = (replay.states[field] ?? []).flatMap(([at, json]) => (at < tick ? numbersIn(json) : []))
      const idsAt = (at: number) => numbersIn(stateAt(replay, 'hero.id', at))
      // A hero that was spawned after the press has not rolled in the press's tick.
      const isNew = (hero: number) => !idsAt(tick - MAX_REWIND_TICKS).includes(idsAt(tick)[hero] ?? 0)
      return numbersIn(before).every((roll, at) => roll === numbersIn(now)[at] || earlier.includes(roll) || isNew(at))
    },
  },
  {
    reason: 'A child jumped on the screen when it left a parent that was drawn ahead of playback. It now slides.',
    fields: /^drawn pot, other: lags/,
    applies({ match, tick, release }) {
      const carriersAt = (at: number) => numbersIn(stateAt(release, 'pot.carrier', at))
      const isDrop = (at: number) => carriersAt(at - 1).some((id, pot) => id !== 0 && carriersAt(at)[pot] === 0)
      return (
        match.traits.some((trait) => /^(platform|body.d)$/.test(trait)) &&
        (release.states['pot.carrier'] ?? []).some(([at]) => at <= tick && at > tick - SHOWN_TICKS && isDrop(at))
      )
    },
  },
]

export const OF_OLDER_RELEASE: readonly Correction[] = [
  DATAGRAM_BATCHING,
  {
    reason: 'A late press got other random numbers than its client had shown.',
    fields: /^hero\.pressRoll$/,
    applies: ({ match, tick, release, before, now }) =>
      (match.network !== 'clean' || tick > release.calmUntilTick) &&
      numbersIn(before).every((roll, hero) => !roll === !numbersIn(now)[hero]),
  },
  {
    reason: 'When latency changed, lag compensation clamped a view that the player really had.',
    fields: OF_A_SHOT,
    applies: ({ match, tick, release, replay }) =>
      match.network !== 'clean' && stateAt(release, 'hero.viewTick', tick) !== stateAt(replay, 'hero.viewTick', tick),
  },
  {
    reason: 'A delay that was no congestion made the server skip snapshots, so a shot was judged between distant ones.',
    fields: OF_A_SHOT,
    applies({ tick, release, replay }) {
      const views = numbersIn(stateAt(release, 'hero.viewTick', tick))
      const isOnlyInRelease = (skipped: number) => !replay.skippedTicks.includes(skipped)
      const isNearView = (skipped: number) =>
        views.some((view) => view > 0 && Math.abs(view - skipped) <= MAX_REWIND_TICKS)
      return release.skippedTicks.filter(isOnlyInRelease).some(isNearView)
    },
  },
  {
    reason: 'A character at the bottom of a gully fell for ever, and could neither walk nor jump.',
    fields: /^hero\.(y|vy|chestY|grounded)$/,
    applies: ({ match, tick, release }) =>
      match.traits.includes('gully') && numbersIn(stateAt(release, 'hero.y', tick)).some((y) => y < -1),
    spreads: true,
  },
]

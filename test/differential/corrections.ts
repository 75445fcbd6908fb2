/**
 * The wrong results of a release that today's code corrects. Any other difference fails the differential test.
 * An entry is asked about each tick in which a field differs, so let it check for the fault itself, not only for the game.
 */
import { type Difference, stateAt } from './differences.ts'
import type { Match, Trace } from './play/match.ts'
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
const numbersAt = (trace: Trace, field: string, tick: number) => numbersIn(stateAt(trace, field, tick))
const withoutGems = (json: string) => json.replaceAll(/(gems|minted)\\?":("[\d,]*"|\d+)/g, '')

/** The pots that lose their carrier in the ticks that a drawn value shows. */
function dropsShownAt(trace: Trace, tick: number): { at: number; carrier: number }[] {
  const changes = (trace.states['pot.carrier'] ?? []).filter(([at]) => at <= tick && at > tick - SHOWN_TICKS)
  return changes.flatMap(([at, json]) =>
    numbersAt(trace, 'pot.carrier', at - 1).flatMap((carrier, pot) =>
      carrier !== 0 && numbersIn(json)[pot] === 0 ? { at, carrier } : [],
    ),
  )
}

export const OF_0_6: readonly Correction[] = [
  {
    reason: 'After its join, a client took the error of its clock for a queue on the uplink, and held inputs back.',
    fields: /^bytes from a client$/,
    applies: ({ match, before, now }) => match.network === 'datagrams' && Number(now) > Number(before),
  },
  {
    reason: "A guard took the giver's new count for a clamped copy, and undid that side of a trade.",
    fields: /^(attribute (gems|minted)|hero\.gems|save player:.*|world after a restart)$/,
    applies: ({ field, tick, before, now, release, replay }) =>
      // A save is noted before its tick has ended.
      stateAt(release, 'attribute minted', tick + 1) !== '0' &&
      stateAt(replay, 'attribute minted', tick + 1) === '0' &&
      (/gems|minted/.test(field) || withoutGems(before) === withoutGems(now)),
  },
]

export const OF_0_5: readonly Correction[] = [
  {
    reason: 'A child jumped on the screen when its prediction was corrected, as when the server despawns its parent.',
    fields: /^drawn pot, own: lags/,
    applies: ({ tick, release }) =>
      dropsShownAt(release, tick).some(({ at, carrier }) => !numbersAt(release, 'hero.id', at).includes(carrier)),
  },
  {
    reason: 'A child jumped on the screen when it left a parent that was drawn ahead of playback. It now slides.',
    fields: /^drawn pot, other: lags/,
    applies: ({ match, tick, release }) =>
      match.traits.some((trait) => /^(platform|body.d)$/.test(trait)) && dropsShownAt(release, tick).length > 0,
  },
]

export const OF_0_4: readonly Correction[] = [
  {
    reason: 'When latency changed, lag compensation clamped a view that the player really had.',
    fields: OF_A_SHOT,
    applies({ tick, release, replay }) {
      const [before, now] = [numbersAt(release, 'hero.viewTick', tick), numbersAt(replay, 'hero.viewTick', tick)]
      const gains = numbersAt(release, 'hero.shot', tick).flatMap((shot, hero) => {
        const errorOf = (view = 0) => Math.min(...(release.views[shot] ?? []).map((real) => Math.abs(real - view)))
        return before[hero] === now[hero] ? [] : errorOf(before[hero]) - errorOf(now[hero])
      })
      return gains.length > 0 && gains.every((gain) => gain > 0)
    },
  },
  {
    reason: "That clamp of an honest player's view also moved a hit in the projectile recipe, which records no views.",
    fields: /^(tank\.health$|ball\.|event |hooks$)/,
    applies: ({ tick, release, replay }) =>
      release.clampedTicks.includes(tick) &&
      replay.clampedTicks.length === 0 &&
      stateAt(release, 'tank.health', tick) !== stateAt(replay, 'tank.health', tick),
    spreads: true,
  },
  {
    reason: 'A delay that was no congestion made the server skip snapshots, so a shot was judged between distant ones.',
    fields: OF_A_SHOT,
    applies({ tick, release, replay }) {
      const views = numbersAt(release, 'hero.viewTick', tick)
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
      match.traits.includes('gully') && numbersAt(release, 'hero.y', tick).some((y) => y < -1),
    spreads: true,
  },
]

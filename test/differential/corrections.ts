/**
 * The wrong results of the last release that today's code corrects. Any other difference fails the differential test.
 * An entry is asked about each tick in which a field differs, so let it check for the fault itself, not only for the game.
 */
import type { Difference } from './differences.ts'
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

export const CORRECTIONS: readonly Correction[] = [
  {
    reason:
      'Late ticks ran all at once, on the present world, and without their old presses. Other code saw a guess pass through what the step checks.',
    fields: /./,
    applies: ({ tick, replay }) => replay.stalledTicks.includes(tick) || replay.stalledTicks.includes(tick - 1),
    spreads: true,
  },
  {
    reason: 'A shot in the first half second after a resume was not rewound, although the server had those ticks.',
    fields: /./,
    applies({ tick, release, replay }) {
      const viewTicks = ({ states }: Trace): number[] =>
        JSON.parse(states['hero.viewTick']?.find(([at]) => at === tick)?.[1] ?? '[]')
      const isRewoundNow = (before: number, at: number) => before === tick && (viewTicks(replay)[at] ?? tick) < tick
      return (
        release.resumes.some((resume) => tick - resume.tick <= 32 && tick > resume.tick) &&
        viewTicks(release).some(isRewoundNow)
      )
    },
    spreads: true,
  },
  {
    reason: 'No result is wrong here: after a resume, bots are replaced one tick later, which no game can rely on.',
    fields: /./,
    applies({ tick, match, release }) {
      const hooks = release.logs.hooks?.filter(([at]) => at === tick || at === tick + 1) ?? []
      const isFirstTick = release.resumes.some((resume) => resume.tick === tick - 1)
      return match.game.startsWith('starters/') && isFirstTick && hooks.some(([, hook]) => hook.includes('onJoin'))
    },
    spreads: true,
  },
  {
    reason: 'A game without entities and inputs got snapshots that said nothing.',
    fields: /^bytes to clients$/,
    applies: ({ match, before, now }) => match.game === 'docs/manual/messages/1' && Number(now) < Number(before),
  },
]

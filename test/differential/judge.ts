/** Decides which differences of a match fail the test. */
import type { Correction } from './corrections.ts'
import { type Difference, exactDifferences, measuredDifferences } from './differences.ts'
import { describeMatch } from './matches.ts'
import type { Match } from './play/match.ts'
import type { Traces } from './sides.ts'

const POSITION = /\.(id|x|y|z)$/
const MAX_SHOWN = 6

/** Returns the first unlisted difference of each field, the earliest first. */
export function judge(match: Match, traces: Traces, corrections: readonly Correction[]): Difference[] {
  const { release, replay } = traces
  const fields = [...exactDifferences(release, replay), ...measuredDifferences(release.bytes, replay.bytes)]
  const fieldsOfReplay = new Set(fields.map(([first]) => first?.field))
  fields.push(...liveDifferences(match, traces).filter(([first]) => !fieldsOfReplay.has(first?.field)))

  const found: { difference: Difference; correction: Correction | undefined }[] = []
  for (const differences of fields)
    for (const difference of differences) {
      const correction = corrections.find(
        ({ fields, applies }) => fields.test(difference.field) && applies({ ...difference, match, ...traces }),
      )
      found.push({ difference, correction })
      if (correction === undefined || correction.spreads) break
    }
  found.sort((a, b) => a.difference.tick - b.difference.tick)
  const lastTick = found.find(({ correction }) => correction?.spreads)?.difference.tick ?? Number.POSITIVE_INFINITY
  return found.flatMap(({ difference, correction }) => (correction || difference.tick > lastTick ? [] : difference))
}

/**
 * With another input lead or interpolation delay, other inputs are late, and shots see other moments. Then the live match
 * takes its own course, and screens and bytes are compared only up to there. Where neither matters, it must stay the same.
 */
function liveDifferences({ game, traits, network }: Match, { release, live }: Traces): Difference[][] {
  const until = (lastTick: number) => (differences: Difference[]) => differences.filter(({ tick }) => tick <= lastTick)
  const world = exactDifferences(release, live).map(until(release.calmUntilTick))
  const moved = world.flatMap(([first]) => (first !== undefined && POSITION.test(first.field) ? first.tick : []))
  const measured = [
    ...measuredDifferences(release.bytes, live.bytes),
    ...measuredDifferences(release.drawn, live.drawn),
  ]
  const isTimeless = game === 'generated' && network === 'clean' && !traits.includes('rays')
  const heroes = world.filter(([first]) => isTimeless && first?.field.startsWith('hero.'))
  return [...heroes, ...measured.map(until(Math.min(release.calmUntilTick, ...moved)))]
}

export function describeFailure(match: Match, unlisted: readonly Difference[]): string {
  const lines = unlisted
    .slice(0, MAX_SHOWN)
    .map(
      ({ tick, field, before, now }) =>
        `tick ${tick}, ${field}: was ${excerpt(before, now)}, is ${excerpt(now, before)}`,
    )
  if (unlisted.length > MAX_SHOWN) lines.push(`and ${unlisted.length - MAX_SHOWN} more fields`)
  return [`${describeMatch(match)} differs from the release:`, ...lines].join('\n  ')
}

/** Cuts a long value to the part where it begins to differ. */
function excerpt(value: string, other: string): string {
  let at = 0
  while (at < value.length && value[at] === other[at]) at++
  const [start, end] = [Math.max(0, at - 50), at + 50]
  return `${start > 0 ? '…' : ''}${value.slice(start, end)}${end < value.length ? '…' : ''}`
}

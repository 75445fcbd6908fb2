/** The result of the football bench: the counts of matches as shares and rates. */

import type { Condition } from '../../../../tickmesh/src/traces/network-conditions.ts'
import { median, percentile, round, sum } from '../../figures.ts'
import type { Counts, MatchCounts } from './figures.ts'
import type { Choice } from './match.ts'

const FRAMES_PER_MINUTE = 3_600

export interface FootballResult {
  readonly kind: 'football'
  readonly version: 1
  readonly seed: number
  readonly players: number
  readonly secondsPerCell: number
  readonly networkModel: readonly string[]
  readonly cells: readonly (Condition & Figures & { readonly predict: Choice })[]
  /** All cells of each choice, counted together. */
  readonly totals: readonly (Figures & { readonly predict: Choice })[]
}

const percent = (part: number, all: number) => round((100 * part) / (all || 1), 1)
const perMinute = (count: number, frames: number) => round((FRAMES_PER_MINUTE * count) / (frames || 1), 1)

export type Figures = ReturnType<typeof figuresOf>

export function figuresOf(matches: readonly MatchCounts[], players: number) {
  const frames = sum(matches.map(({ toucher, watcher }) => toucher.frames + watcher.frames))
  const kicks = matches.flatMap(({ kickFrames }) => kickFrames)
  const hitErrors = matches.flatMap((match) => match.hitErrors)
  return {
    toucher: roleFigures(matches.map(({ toucher }) => toucher)),
    watcher: roleFigures(matches.map(({ watcher }) => watcher)),
    server: roleFigures(matches.map(({ server }) => server)),
    ownPlayerJoltsPerMinute: perMinute(sum(matches.map(({ ownJolts }) => ownJolts)), frames),
    /** For each other player on the screen. */
    otherPlayerJoltsPerMinute: perMinute(sum(matches.map(({ otherJolts }) => otherJolts)), frames * (players - 1)),
    kicks: kicks.length,
    /** Null if there was no kick. */
    kickFramesMedian: kicks.length === 0 ? null : median(kicks),
    kicksInNextFramePct: percent(kicks.filter((frames) => frames === 1).length, kicks.length),
    hitErrorMedianCm: round(median(hitErrors), 1),
    hitErrorP95Cm: round(percentile(hitErrors, 0.95), 1),
  }
}

function roleFigures(counts: readonly Counts[]) {
  const total = (name: keyof Counts) => sum(counts.map((count) => count[name]))
  return {
    contactFrames: total('contacts'),
    insidePct: percent(total('inside'), total('contacts')),
    joltsPerMinute: perMinute(total('jolts'), total('frames')),
    suddenPerMinute: perMinute(total('sudden'), total('frames')),
    astrayPct: percent(total('astray'), total('frames')),
    throughWallPct: percent(total('throughWall'), total('frames')),
  }
}

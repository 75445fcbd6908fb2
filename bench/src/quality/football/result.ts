/** The result of the football bench: the counts of matches as shares and rates. */

import type { Condition } from '../../../../tickmesh/src/bench/conditions.ts'
import { median, percentile, round, sum } from '../../figures.ts'
import type { Counts, MatchCounts } from './figures.ts'
import type { Choice } from './match.ts'

const FRAMES_PER_MINUTE = 3_600

export interface RoleFigures {
  readonly contactFrames: number
  readonly insidePct: number
  readonly joltsPerMinute: number
  readonly suddenPerMinute: number
  readonly astrayPct: number
  readonly throughWallPct: number
}

export interface Figures {
  readonly toucher: RoleFigures
  readonly watcher: RoleFigures
  readonly server: RoleFigures
  readonly ownPlayerJoltsPerMinute: number
  /** For each other player on the screen. */
  readonly otherPlayerJoltsPerMinute: number
  readonly kicks: number
  /** Null if there was no kick. */
  readonly kickFramesMedian: number | null
  readonly kicksInNextFramePct: number
  readonly hitErrorMedianCm: number
  readonly hitErrorP95Cm: number
}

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

export function figuresOf(matches: readonly MatchCounts[], players: number): Figures {
  const frames = sum(matches.map(({ toucher, watcher }) => toucher.frames + watcher.frames))
  const kicks = matches.flatMap(({ kickFrames }) => kickFrames)
  const hitErrors = matches.flatMap((match) => match.hitErrors)
  return {
    toucher: roleFigures(matches.map(({ toucher }) => toucher)),
    watcher: roleFigures(matches.map(({ watcher }) => watcher)),
    server: roleFigures(matches.map(({ server }) => server)),
    ownPlayerJoltsPerMinute: perMinute(sum(matches.map(({ ownJolts }) => ownJolts)), frames),
    otherPlayerJoltsPerMinute: perMinute(sum(matches.map(({ otherJolts }) => otherJolts)), frames * (players - 1)),
    kicks: kicks.length,
    kickFramesMedian: kicks.length === 0 ? null : median(kicks),
    kicksInNextFramePct: percent(kicks.filter((frames) => frames === 1).length, kicks.length),
    hitErrorMedianCm: round(median(hitErrors), 1),
    hitErrorP95Cm: round(percentile(hitErrors, 0.95), 1),
  }
}

function roleFigures(counts: readonly Counts[]): RoleFigures {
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

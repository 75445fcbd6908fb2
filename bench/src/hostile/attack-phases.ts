/**
 * Plans the calm and attack phases of an attack run and compares them. The phases are short and alternate, so that
 * noise from the machine affects both kinds equally.
 */
import { SeededRandom } from '@tickmesh/shared'
import { median, percentile, round, sum } from '../figures.ts'
import type { HonestFigures, ServerFigures } from './messages.ts'

export interface Stretch {
  readonly server: ServerFigures
  readonly honest: HonestFigures
}

export interface StretchPlan {
  /**
   * Calm phases and attacks alternate. For each number in this list, there is a calm phase of that length and then an
   * attack of the same length.
   */
  readonly lengthsMs: readonly number[]
}

/** Length of the long attack. This is long enough for the server to drop a player that acknowledges no snapshots. */
const LONG_S = 15

export function stretchPlan(seconds: number, phaseSeconds = 5): StretchPlan {
  const long = seconds >= 2 * LONG_S ? [LONG_S * 1000] : []
  const left = seconds - long.length * LONG_S
  const count = Math.max(1, Math.round(left / phaseSeconds))
  return { lengthsMs: [...long, ...Array.from({ length: count }, () => (left * 1000) / count)] }
}

export interface Ratio {
  readonly value: number
  /** The true ratio is between `low` and `high` with 90 % confidence (bootstrap). */
  readonly low: number
  readonly high: number
}

const DRAWS = 400

/** `honestOwnLatenessMs` does not include the time that the server waited for a CPU core. */
export type Measure = 'honestLatenessMs' | 'honestOwnLatenessMs'

/**
 * Returns how late ticks started under attack, divided by how late they started in calm phases. Both are 99th
 * percentiles.
 */
export function latenessRatio(calm: readonly Stretch[], attack: readonly Stretch[], measure: Measure): Ratio {
  const p99 = (stretches: readonly Stretch[]) => percentile(latenessOf(stretches, measure), 0.99)
  const pairs = Math.min(calm.length, attack.length)
  const random = new SeededRandom(1)
  const draws = Array.from({ length: DRAWS }, () => {
    const drawn = Array.from({ length: pairs }, () => random.int(0, pairs - 1))
    return p99(of(attack, drawn)) / p99(of(calm, drawn))
  })
  const value = round(p99(attack) / p99(calm), 3)
  return { value, low: round(percentile(draws, 0.05), 3), high: round(percentile(draws, 0.95), 3) }
}

function of(stretches: readonly Stretch[], drawn: readonly number[]): Stretch[] {
  return drawn.flatMap((index) => stretches[index] ?? [])
}

function latenessOf(stretches: readonly Stretch[], measure: Measure): readonly number[] {
  return stretches.flatMap(({ server }) => server[measure])
}

export function sideOf(stretches: readonly Stretch[]) {
  const servers = stretches.map(({ server }) => server)
  const honest = stretches.map((stretch) => stretch.honest)
  const lateness = latenessOf(stretches, 'honestLatenessMs')
  const own = latenessOf(stretches, 'honestOwnLatenessMs')
  const late = (share: number) => round(percentile(lateness, share), 3)
  const share = (part: (of: HonestFigures) => number, whole: (of: HonestFigures) => number) =>
    round(sum(honest.map(part)) / sum(honest.map(whole)), 4)
  return {
    /** How late the ticks of the honest players' room started. */
    tickLatenessP50Ms: late(0.5),
    tickLatenessP90Ms: late(0.9),
    tickLatenessP99Ms: late(0.99),
    tickLatenessMaxMs: late(1),
    /** Like `tickLatenessP50Ms`, but without the time that the server waited for a CPU core. */
    ownLatenessP50Ms: round(percentile(own, 0.5), 3),
    ownLatenessP99Ms: round(percentile(own, 0.99), 3),
    tickLatenessP99MsOfEach: servers.map(({ honestLatenessMs }) => round(percentile(honestLatenessMs, 0.99), 3)),
    allRoomsLatenessP99Ms: round(median(servers.map(({ tickLatenessP99Ms }) => tickLatenessP99Ms)), 3),
    /** Number of ticks in the honest players' room. */
    ticks: lateness.length,
    allRoomsTicks: sum(servers.map(({ ticks }) => ticks)),
    /** CPU time of the server, as a share of one core. */
    serverCpu: cpuShare(servers),
    honestCpu: cpuShare(honest),
    inputsLateShare: share(
      ({ lateInputs }) => lateInputs,
      ({ inputs }) => inputs,
    ),
    framesStarvedShare: share(
      ({ starvedFrames }) => starvedFrames,
      ({ drawnFrames }) => drawnFrames,
    ),
    stalls: sum(honest.map(({ stalls }) => stalls)),
  }
}

/** Returns by how many percentage points two shares rise under attack. NaN if one side has counted nothing. */
export function risesOf(calm: readonly Stretch[], attack: readonly Stretch[]) {
  const [before, during] = [sideOf(calm), sideOf(attack)]
  return {
    lateInputsRise: round(100 * (during.inputsLateShare - before.inputsLateShare), 2),
    starvedFramesRise: round(100 * (during.framesStarvedShare - before.framesStarvedShare), 2),
  }
}

export function cpuShare(spent: readonly { readonly cpuMicros: number; readonly wallMs: number }[]): number {
  return round(sum(spent.map(({ cpuMicros }) => cpuMicros)) / 1000 / sum(spent.map(({ wallMs }) => wallMs)), 3)
}

/** The result of `tickmesh bench` as JSON. The report and `--compare` read it. A figure without a value is null. */

import type { GameFacts } from '../bench-player.ts'
import type { GridCell, GridResult } from './grid-result.ts'

/**
 * The corrections that changed the position of one of the player's own entities, and of another entity that is drawn from
 * the prediction. A size is the longest distance in one correction, in the game's units.
 */
export interface VisibleCorrections {
  readonly visibleOwnPerMinute: number
  readonly visibleOwnMedian: number | null
  readonly visibleOwnLargest: number | null
  readonly visibleOthersPerMinute: number
  readonly visibleOthersMedian: number | null
  readonly visibleOthersLargest: number | null
}

/** The figures of one network, for the two measured players together. */
export interface GameCell extends GridCell, VisibleCorrections {
  /** From an input until the player's own screen shows its tick: the 99th percentile. Null in a game without inputs. */
  readonly pressToScreenMs: number | null
  /** From an input until another player's screen shows its tick: the median. */
  readonly othersAgeMs: number | null
  readonly othersAgeP99Ms: number | null
  /** Corrections of the player's own entities, in any field. */
  readonly correctionsPerMinute: number
  /** The 99th percentile of their sizes, in the game's units. */
  readonly correctionSize: number
  /** Inputs that came after their tick, as a share of all ticks. */
  readonly lateInputsPct: number
  readonly clampedStampsPerMinute: number
  readonly checkFailures: number
  /** The room's share of a core, without sockets. */
  readonly serverCpuPct: number
  /** One client's share of a core, without drawing. */
  readonly clientCpuPct: number
  /** Less than `secondsPerCell` if the match ended early. */
  readonly seconds: number
}

/** Of all networks, bytes are the median, and CPU the lower quartile. */
export interface GameCosts
  extends Pick<GameCell, 'serverCpuPct' | 'clientCpuPct' | 'bytesPerSecond' | 'bytesUpPerSecond'> {
  readonly roomMemoryMb: number
  readonly clientMemoryMb: number
}

export interface Advice {
  /** The option to change, such as `snapshotRate: 30`. */
  readonly setting: string
  readonly text: string
}

export interface GameResult extends GameFacts, GridResult<GameCell> {
  readonly kind: 'game'
  readonly roomOptions: Readonly<Record<string, unknown>> | null
  /** How many networks were left out to finish within a minute. */
  readonly skipped: number
  readonly costs: GameCosts
  readonly advice: readonly Advice[]
}

/** What the results of `tickmesh bench` and of the repository's quality bench have in common. */
import type { Condition } from '../../../traces/network-conditions.ts'
import type { Histograms, QualitySeries } from '../plot-data.ts'

/** The figures of one network condition. Percentages are from 0 to 100, and rates are per player. */
export interface GridCell extends Condition {
  /** Share of display frames that were extrapolated, because the next snapshot had not arrived. */
  readonly starvationPct: number
  /** Received by a client, without the headers of the transport. */
  readonly bytesPerSecond: number
  readonly bytesUpPerSecond: number
  readonly histograms: Histograms
}

export interface GridResult<Cell extends GridCell> {
  readonly version: 1
  readonly seed: number
  readonly secondsPerCell: number
  /** Describes in words how jitter, loss and retransmission are simulated. */
  readonly networkModel: readonly string[]
  readonly cells: readonly Cell[]
  readonly series: readonly QualitySeries[]
}

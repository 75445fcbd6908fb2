/**
 * The result of the latency bench as JSON. The HTML report and `--compare` read it. All times are in ms. They begin
 * with the key event and end when the player's own screen shows the press (`own`), the server applies it (`server`), or
 * the other player's screen shows it (`other`).
 */
import type { Condition } from '../../../tickmesh/src/traces/network-conditions.ts'

/**
 * The latencies of many presses, as percentiles and as a histogram. Each step of the histogram has its upper limit and
 * the number of presses in it.
 */
export interface LatencyDistribution {
  readonly count: number
  readonly meanMs: number
  readonly p50Ms: number
  readonly p90Ms: number
  readonly p99Ms: number
  readonly maxMs: number
  readonly steps: readonly (readonly [upToMs: number, count: number])[]
}

/** The stages from a press to the other player's screen, in order. */
export type LatencyStageName =
  | 'sampling' // from the key event until the client sends the input of its next tick
  | 'uplink' // network to the server
  | 'serverWait' // from the arrival of the input until the server applies it
  | 'snapshotWait' // until the server makes the next snapshot
  | 'downlink' // network to the other player
  | 'interpolation' // other players are drawn slightly in the past, so that they move smoothly
  | 'display' // until the next display frame is drawn

export interface LatencyStage {
  readonly name: LatencyStageName
  readonly meanMs: number
  readonly p50Ms: number
  readonly p99Ms: number
}

export interface LatencyCell extends Condition {
  /** `virtual`: measured in a simulation. `real`: measured over real sockets, through a relay. */
  readonly where: 'virtual' | 'real'
  readonly own: LatencyDistribution
  /**
   * How many display frames it takes until the player's own screen shows a press, as the 99th percentile. 1 means that
   * the very next frame shows it.
   */
  readonly ownFramesP99: number
  readonly server: LatencyDistribution
  readonly other: LatencyDistribution
  readonly stages: readonly LatencyStage[]
  /** The number of presses that the other player never saw, because they were refused or lost. */
  readonly pressesLost: number
}

export interface LatencyResult {
  readonly kind: 'latency'
  readonly version: 1
  readonly seed: number
  readonly secondsPerCell: number
  readonly tickRate: number
  readonly snapshotRate: number
  readonly displayHz: number
  readonly networkModel: readonly string[]
  /**
   * How late this machine's timers fired while the bench measured over real sockets, as the 99th percentile. Above 4
   * ms, these measurements are unreliable. Left out if the bench used no real sockets.
   */
  readonly realTimersLateP99Ms?: number
  readonly cells: readonly LatencyCell[]
}

/**
 * What the core knows of `predict: 'near'`. The code is in tickmesh/src/physics/near-prediction, and comes with a game's bodies.
 */

import type { CompiledGame } from '../game/compiled-game.ts'
import type { World } from '../world/world.ts'
import type { SnapshotSource } from './lag-compensation/rewound-world.ts'
import type { TickInputs } from './tick-inputs.ts'

export interface NearPrediction {
  screenFor(game: CompiledGame, seat: number): NearDrawing
  hitsFor(game: CompiledGame): NearLagCompensator
}

/** Undefined unless the game has `predict: 'near'`. */
export function nearPredictionOf({ predict, physics }: CompiledGame): NearPrediction | undefined {
  return predict === 'near' ? (physics?.near as NearPrediction | undefined) : undefined
}

/** What a display frame is made of. */
export interface NearFrame {
  readonly snapshots: SnapshotSource & { readonly newestTick: number }
  /** The moment of playback, as a view stamp and in ticks. */
  readonly playback: {
    readonly stamp: { readonly older: number; readonly newer: number; readonly fraction: number }
    readonly viewTick: number
  }
  /** The predicted ticks, and the newest of them. */
  readonly prediction: { readonly history: SnapshotSource; readonly tick: number; readonly present: Int32Array }
  /** The present of the screen in ticks: between the newest predicted tick and the next. */
  readonly drawnTick: number
  readonly advancedMs: number
  /** Has the predicted world at `drawnTick`. */
  readonly screen?: { readonly present: World }
}

export interface NearDrawing {
  /** Lets the simulations of these worlds skip what this screen does not draw. */
  partialFor?(worlds: readonly World[], development: boolean): PartialPrediction | undefined
  /** Replaces the bodies in `world`. `next` is the tick after the newest predicted one. */
  draw(world: World, frame: NearFrame, next: Int32Array): void
  /** The tick that the screen shows of an event with these values, which the player in `seat` caused, or none (0). */
  shownTickOf(seat: number, values: Readonly<Record<string, unknown>>): number
  /** The tick at which the screen shows a body: Infinity once it has vanished, and undefined for another entity. */
  tickOfBody?(id: number): number | undefined
}

export interface NearLagCompensator {
  /** `world` has the playback of `frame`. Replaces its bodies. */
  show(world: World, frame: NearRewind, live: World, inputs: TickInputs): void
}

/** What the physics uses of a `SeenFrame`. */
export interface NearRewind {
  readonly seat: number
  readonly stamp: Int32Array
  readonly ticks: SnapshotSource
  readonly presentTick: number
  readonly present: { readonly world: World }
}

/** A prediction in which distant bodies are exact only as far as the screen draws them. */
export interface PartialPrediction {
  /** Call this before the ticks after `from` are resimulated, up to `to`. */
  beginRollback(from: number, to: number): void
  /** True if the prediction of this tick cannot be compared with a snapshot. */
  isInexact(tick: number): boolean
  /** True if a frame after this tick would draw an inexact body, as when a snapshot is late. Then resimulate first. */
  runsOutAt(tick: number): boolean
}

/** Decides which moment a display frame shows: the present of what is predicted, and the past of all others. */
import {
  type CollectionBlockStore,
  type CompiledGame,
  FRACTION_ONE,
  type NearDrawing,
  nearPredictionOf,
  type PartialPrediction,
  type SnapshotRing,
  type WatchedScreen,
} from '@tickmesh/shared/internal'
import { EmitterClock } from '../events/emitter-clock.ts'
import type { InputAccumulator } from '../input/input-accumulator.ts'
import { drawnOrigin } from '../input/shot-origin.ts'
import type { CorrectionSmoothing } from '../interpolation/correction-smoothing.ts'
import { FrameInterpolator } from '../interpolation/frame-interpolator.ts'
import { InterpolationClock } from '../interpolation/interpolation-clock.ts'
import { movesWithoutMotion } from '../interpolation/moves-without-motion.ts'
import { PredictedToInterpolatedBlend } from '../interpolation/predicted-to-interpolated-blend.ts'
import { RivalBlends } from '../interpolation/rival-blends.ts'
import type { RollbackPrediction } from '../prediction/rollback-reconciliation.ts'

/** If late inputs run in their own ticks, the delay leaves one jitter peak in this many uncovered. */
const SLOTS_A_DELAY_PEAK = 4
/** If they do not, a player's delay also covers stalls, but only up to this. Latency costs a spectator nothing. */
const MAX_DELAY_RESERVE_MS = 20

export class FramePresenter {
  readonly playback: InterpolationClock
  readonly screen: FrameInterpolator
  readonly smoothing: CorrectionSmoothing
  /** The moment at which predicted entities were drawn last, in ticks. */
  drawnTick = 0
  readonly snapshots: SnapshotRing
  readonly prediction: RollbackPrediction
  /** Draws children, and the bodies of a game with `predict: 'near'`. Spectators see everything in the past, and have none. */
  readonly near: NearDrawing | undefined
  /** Undefined for spectators, and in a game without events. */
  readonly emitters: EmitterClock | undefined
  /** The screen of another player. Undefined unless the game is `watchable`. */
  watched: WatchedScreen | undefined
  advancedMs = Number.NaN
  readonly #partial: PartialPrediction | undefined
  #comparedTick = -1

  /** With `strict`, writing to a drawn entity throws an error. */
  constructor(
    game: CompiledGame,
    snapshots: SnapshotRing & { readonly blocks?: CollectionBlockStore | undefined },
    prediction: RollbackPrediction,
    smoothing: CorrectionSmoothing,
    strict: boolean,
  ) {
    this.snapshots = snapshots
    this.prediction = prediction
    this.smoothing = smoothing
    this.playback = new InterpolationClock(game.tickRate, game.snapshotRate)
    this.screen = new FrameInterpolator(
      game,
      (view, world) => prediction.predicts(view, world),
      strict,
      snapshots.blocks,
    )
    // No entity has the owner -1, and a spectator predicts none.
    if (prediction.seat === 0) this.screen.onlySeat = -1
    else if (game.predict === 'own' && !game.attachments) this.screen.onlySeat = prediction.seat
    if (prediction.seat !== 0) {
      const near = nearPredictionOf(game)?.screenFor(game, prediction.seat)
      this.#partial = near?.partialFor?.(prediction.worlds, strict)
      const [live] = prediction.worlds
      this.near = game.attachments?.screenFor(this, near) ?? near
      if (game.events.length > 0) this.emitters = new EmitterClock(game, this, near)
      this.screen.leaving = new PredictedToInterpolatedBlend(game, this)
      for (const world of prediction.worlds) world.releases = this.screen.leaving
      this.screen.drawBodies = (next) => {
        // Riders are drawn by the view stamp of their platforms.
        if (live?.riders) this.screen.blends = undefined
        live?.riders?.draw(this)
        this.near?.draw(this.screen.world, this, next)
      }
    }
  }

  /** Call this before the first snapshot, if the game has a level. */
  useLevel(level: object): void {
    for (const world of [...this.screen.worlds, ...this.prediction.worlds]) world.level = level
  }

  /** With late inputs, the delay covers only jitter. A screen then starves more often, and blends the jumps that follow. */
  useLateInputs(isOn: boolean): void {
    const { screen, playback, prediction } = this
    playback.downlink.slotsAJitterPeak = isOn ? SLOTS_A_DELAY_PEAK : 0
    playback.downlink.maxReserveMs = isOn || prediction.seat === 0 ? Number.POSITIVE_INFINITY : MAX_DELAY_RESERVE_MS
    // Shots with a longer input delay than the game's report nothing about their frames.
    const isJudged = isOn && prediction.inputDelayTicks <= screen.world.game.inputDelayTicks
    screen.blends = isJudged ? new RivalBlends(this) : undefined
  }

  /** What has no `motion` freezes on a starved screen. So once such an entity has moved, the delay covers stalls again. */
  #checkMotions(): void {
    const { stamp, downlink } = this.playback
    if (!downlink.slotsAJitterPeak || stamp.older === stamp.newer || stamp.newer === this.#comparedTick) return
    this.#comparedTick = stamp.newer
    const older = this.snapshots.find(stamp.older)
    const newer = this.snapshots.find(stamp.newer)
    if (older && newer && movesWithoutMotion(this.screen.world.game, this.prediction.seat, older, newer))
      downlink.slotsAJitterPeak = 0
  }

  /** Moves on to local time `nowMs` without drawing. Returns false until there is something to draw. */
  advance(serverTick: number, nowMs: number): boolean {
    if (!this.playback.advance(serverTick, nowMs)) return false
    this.#checkMotions()
    this.smoothing.decay(nowMs - this.advancedMs || 0)
    this.advancedMs = nowMs
    this.playback.stamp.origin = undefined
    this.playback.stamp.presentTick = -1
    return true
  }

  /** Draws predicted entities as they are at `presentTick`. Returns false if a snapshot is missing. */
  draw(presentTick: number, accumulator: InputAccumulator): boolean {
    const { tick, present } = this.prediction
    // Never draw an earlier moment than in the last frame, even if the server's time stands still.
    const fraction = Math.min(1, Math.max(0, presentTick - tick, this.drawnTick - tick))
    return this.#compose(fraction, present, this.prediction.tentative(accumulator, this.playback.stamp, this.#partial))
  }

  /**
   * Composes a frame for a program that plays without a display. It acts at once on what it sees, so the next tick, whose
   * inputs may still change, must not be shown.
   */
  drawNewestTick(): boolean {
    const { prediction } = this
    let { present } = prediction
    if (prediction.preview && prediction.isLate) present = prediction.preview.shown(present, prediction.tick)
    return this.#compose(0, present, present)
  }

  #compose(fraction: number, present: Int32Array, next: Int32Array): boolean {
    this.drawnTick = this.prediction.tick + fraction
    const { stamp } = this.playback
    const { screen, prediction } = this
    if (!screen.compose(this.snapshots, stamp, present, next, fraction, this.smoothing)) return false
    const origin = drawnOrigin(screen.world, prediction.seat, present, next)
    const report = screen.blends?.report
    stamp.origin = report ? [...(origin ?? []), ...report] : origin
    // Even at its start, a tick shows its births and teleports.
    stamp.presentTick = prediction.tick + Math.max(fraction, present === next ? 0 : 1 / FRACTION_ONE)
    return true
  }
}

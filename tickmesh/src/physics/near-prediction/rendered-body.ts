/** What a screen remembers about a body from frame to frame: its moment, its offsets, and how it was moving. */
import { FRACTION_ONE, teleportsOf } from '@tickmesh/shared/internal'
import { BodyTrajectory, type NearType, STILL, TrajectoryPoint } from './body-trajectories.ts'
import { CorrectionErrorMeter } from './correction-error-meter.ts'
import { MotionState } from './discontinuity-detector.ts'
import type { RenderFrameTimes } from './render-frame-times.ts'
import { SmoothingOffsets, SPRING } from './smoothing-offsets.ts'
import type { SnapshotToPredictionTimeline } from './snapshot-to-prediction-timeline.ts'

/** A body's time runs at most this much faster or slower than the player's, and that changes by this much in a second. */
const MAX_FASTER = 0.7
const MAX_SLOWER = 0.5
const MAX_CHANGE = 9
/** A body that is shown one tick too early or too late makes up for it at this many ticks a second. */
const CATCH_UP = 20
/** A change of speed that may be wrong is spread over frames: at most this many radii a second, in a second. */
export const SOFT = 1200
/** A body's place was written if it is drawn faster than its velocity and offsets explain, by this many radii a second. */
const UNEXPLAINED = 60

const way = new TrajectoryPoint()
const speed = new TrajectoryPoint()
const motionState = new MotionState()

export class RenderedBody extends BodyTrajectory {
  /** The moment at which the body is shown, and the same in ticks since the match began. */
  moment = 0
  tick = 0
  /** How many whole ticks before the present it is shown, and should be shown. */
  lagTicks = 0
  wantedLagTicks = 0
  /** The tick at which it was last drawn. */
  drawnTick = 0
  /** The body's row in the drawn world, or -1 if it does not exist at its moment. */
  row = -1
  /** Where the body is drawn. */
  readonly place = new TrajectoryPoint()
  readonly offsets: SmoothingOffsets
  /**
   * True if the body is a player's, or next to such a body. What the prediction says about it then depends on guessed
   * inputs.
   */
  isAtPlayer = false
  /** True once no joint may move it any more in this frame. */
  isPlaced = false
  /** Where the last frame drew it. */
  readonly lastPlace = new TrajectoryPoint()
  /** Where on the timeline it is shown, as in `wanted`. */
  #share = 0
  /** How much faster than the player's its time runs. */
  #haste = 0
  #teleports = 0
  readonly #anchor: CorrectionErrorMeter
  /** How far its offsets draw it from its place on the timeline. */
  #away = 0
  /** How fast the body moved in the last frame. */
  readonly #lastSpeed = new TrajectoryPoint()
  /** The body's place and velocity on the timeline, without offsets. */
  readonly #motionState = new MotionState()
  /** 0 if the body has just appeared or was teleported, 1 if `lastPlace` is known, 2 if `#lastSpeed` is known too. */
  #frames = 0

  constructor(of: NearType) {
    super(of)
    this.offsets = new SmoothingOffsets(of)
    this.#anchor = new CorrectionErrorMeter(of)
  }

  get isAway(): boolean {
    return this.#away > this.of.radius
  }

  /** True if `lastPlace` and the speed in the last frame are known. */
  get hasSpeed(): boolean {
    return this.#frames === 2
  }

  /** Chooses the body's moment for a new frame. */
  advance(timeline: SnapshotToPredictionTimeline, times: RenderFrameTimes, seat: number): void {
    if (this.isNew) this.#start()
    const goesOn = this.#anchor.correct(this, timeline, times, this.offsets, this.owner === seat)
    if (this.row < 0 || !goesOn) this.#frames = 0
    this.row = -1
    this.#follow(timeline, times)
    this.#anchor.set(this, this.moment, timeline, times)
  }

  #start(): void {
    this.isNew = false
    this.#share = this.wanted
    this.#haste = 0
    this.tick = -1
    this.drawnTick = -1
    this.row = -1
    this.#anchor.drop()
    this.offsets.drop()
  }

  /** Moves the body's moment on, and towards the wanted moment. The moment never runs backwards. */
  #follow(timeline: SnapshotToPredictionTimeline, times: RenderFrameTimes): void {
    const span = times.present - times.past
    if (span <= 0) this.#share = 0
    else if (this.#share !== this.wanted) {
      const spanSeconds = span / FRACTION_ONE / times.tickRate
      const lateSeconds = (this.#share - this.wanted) * spanSeconds
      const haste = Math.min(MAX_FASTER, Math.max(-MAX_SLOWER, lateSeconds * CATCH_UP))
      const max = MAX_CHANGE * times.seconds
      this.#haste += Math.min(max, Math.max(-max, haste - this.#haste))
      const share = this.#share - (this.#haste * times.seconds) / spanSeconds
      const hasArrived = Math.abs(lateSeconds) < 0.001 || (share - this.wanted) * lateSeconds <= 0
      this.#share = Math.min(1, Math.max(0, share))
      if (hasArrived) this.#share = this.wanted
    } else this.#haste = 0
    const min = Math.round((this.tick - timeline.zeroTick) * FRACTION_ONE)
    this.moment = Math.min(times.present, Math.max(min, Math.round(times.present - this.#share * span))) | 0
    this.tick = timeline.zeroTick + this.moment / FRACTION_ONE
    this.lagTicks = ((times.present - this.moment) / FRACTION_ONE) | 0
    this.wantedLagTicks = ((this.wanted * span) / FRACTION_ONE) | 0
  }

  /** Writes the body to row `row` of `ints`. Returns false if it does not exist at its moment. */
  draw(timeline: SnapshotToPredictionTimeline, times: RenderFrameTimes, ints: Int32Array, row: number): boolean {
    const { of, place } = this
    if (!timeline.sample(of.type, this.id, this.moment, ints, row)) return false
    if (this.#frames > 0 && this.#jumpsTo(ints, row) && !this.#staysAhead(timeline, times, ints, row)) this.#frames = 0
    if (this.#frames === 0) this.offsets.drop()
    this.row = row
    this.drawnTick = this.tick
    this.#teleports = teleportsOf(of.type, ints, row)
    this.#motionState.read(of, ints, row)
    const { x, y, z } = this.#motionState.place
    this.offsets.apply(times, ints, row)
    place.read(of, ints, row)
    this.#away = Math.sqrt(
      (place.x - x) * (place.x - x) + (place.y - y) * (place.y - y) + (place.z - z) * (place.z - z),
    )
    return true
  }

  /** True if a teleport or a leap lies between the last frame and this row. */
  #jumpsTo(ints: Int32Array, row: number): boolean {
    motionState.read(this.of, ints, row)
    return teleportsOf(this.of.type, ints, row) !== this.#teleports || this.#motionState.leapsTo(motionState, this.of)
  }

  /**
   * A prediction shows a jump in its own tick, but snapshots show it only with the next snapshot. A body that has jumped
   * already would go back until then. So this draws it at the next snapshot, and returns true if it has done that.
   */
  #staysAhead(timeline: SnapshotToPredictionTimeline, times: RenderFrameTimes, ints: Int32Array, row: number): boolean {
    if (this.moment >= times.known) return false
    const { type } = this.of
    const next = timeline.momentAfter(this.moment)
    if (!timeline.sample(type, this.id, next, timeline.scratch, 0) || this.#jumpsTo(timeline.scratch, 0)) return false
    this.moment = next
    this.tick = timeline.zeroTick + next / FRACTION_ONE
    return timeline.sample(type, this.id, next, ints, row)
  }

  /**
   * Spreads a sudden change of speed over a few frames, if it may not be real: a predicted touch of a
   * player, or any change while the body is drawn away from its place. A real bounce shows at once, but not harder
   * because the body's time runs faster.
   */
  soften(times: RenderFrameTimes, ints: Int32Array): void {
    if (!this.hasSpeed || !times.runs) return
    const { place, of } = this
    const { seconds } = times
    const x = (place.x - this.lastPlace.x) / seconds - this.#lastSpeed.x
    const y = (place.y - this.lastPlace.y) / seconds - this.#lastSpeed.y
    const z = (place.z - this.lastPlace.z) / seconds - this.#lastSpeed.z
    const change = Math.sqrt(x * x + y * y + z * z)
    if (change <= SOFT * of.radius * seconds) return
    // Far from its place, a small body needs more than `SOFT` to get back.
    let max = Math.max(SOFT * of.radius, (SPRING * SPRING * this.#away) / 3) * seconds
    const isGuess = this.isAway || (this.isAtPlayer && this.moment > times.known)
    if (!isGuess) max += change / (1 + Math.max(0, this.#haste))
    if (change <= max) return
    // Only the place is held back, so the next frame tries to reach the full speed again.
    const part = (max / change - 1) * seconds
    way.x = x * part
    way.y = y * part
    way.z = z * part
    this.move(way, STILL, ints)
  }

  /** Draws the body further along by `by`, and `faster`. It comes back as after a correction. */
  move(by: TrajectoryPoint, faster: TrajectoryPoint, ints: Int32Array): void {
    this.offsets.move(by, faster, ints, this.row)
    this.place.read(this.of, ints, this.row)
  }

  /** Call this when the frame is finished. */
  remember({ seconds, runs }: RenderFrameTimes): void {
    const { place } = this
    const last = this.lastPlace
    if (this.#frames === 0) {
      this.#frames = 1
      this.#lastSpeed.copy(STILL)
    } else if (runs) {
      speed.x = (place.x - last.x) / seconds
      speed.y = (place.y - last.y) / seconds
      speed.z = (place.z - last.z) / seconds
      // A game may write a body's place. If that step counted as a speed, `soften` would let the body fly on.
      const explained =
        this.#lastSpeed.length + (1 + MAX_FASTER) * this.#motionState.velocity.length + SPRING * this.#away
      this.#frames = speed.length > explained + UNEXPLAINED * this.of.radius ? 1 : 2
      if (this.#frames === 2) this.#lastSpeed.copy(speed)
    }
    last.copy(place)
  }
}

/**
 * Draws the bodies of a game with `predict: 'near'`, each at its own moment between playback and the present.
 * docs/decisions/029-each-body-has-its-own-moment.md explains why.
 */
import {
  type CompiledGame,
  FRACTION_ONE,
  groundAxisOf,
  HEADER_COUNTS,
  type NearDrawing,
  type NearFrame,
  type World,
} from '@tickmesh/shared/internal'
import { CoastingPlan, coastingPlans } from '../coasting-plan.ts'
import { type BodyTable, BodyTrajectories, type NearType } from './body-trajectories.ts'
import { DiscontinuityDetector } from './discontinuity-detector.ts'
import { JointGapCorrection } from './joint-gap-correction.ts'
import { claimAttached, groupJoined } from './joint-groups.ts'
import { PredictionFalloff } from './prediction-falloff.ts'
import { RenderFrameTimes } from './render-frame-times.ts'
import { RenderedBody } from './rendered-body.ts'
import { SnapshotToPredictionTimeline } from './snapshot-to-prediction-timeline.ts'
import { VisualDepenetration } from './visual-depenetration.ts'

/** After a longer pause between two frames, as in a hidden tab, all bodies begin anew. */
const LONGEST_FRAME_S = 0.5
/** If the present has moved on by less, no speed can be measured. */
const MIN_TICKS = 1 / 16
/** The timeline begins this much before playback, where the bodies were in the frame before. */
const EARLIER_TICKS = 32

/** An event may have no height. */
const gapAlong = (body: number, event: unknown): number => (typeof event === 'number' ? body - event : 0)

export class PerBodyInterpolation implements NearDrawing {
  readonly #bodyTrajectories: BodyTrajectories<RenderedBody>
  readonly #seat: number
  readonly #ground: string
  readonly #timeline: SnapshotToPredictionTimeline
  readonly #times = new RenderFrameTimes()
  readonly #predictionFalloff: PredictionFalloff
  readonly #visualDepenetration: VisualDepenetration
  /** Undefined in a game without joints. */
  readonly #joints: JointGapCorrection | undefined
  readonly #coasting: CoastingPlan
  #drawnMs = Number.NEGATIVE_INFINITY
  #drawnTick = 0
  #pastTick = 0
  /** A body that has vanished is remembered until playback has passed it. Otherwise it would appear again in the playback. */
  readonly #isAhead = (body: RenderedBody): boolean => body.drawnTick > this.#pastTick

  constructor(game: CompiledGame, types: readonly NearType[], seat: number) {
    this.#seat = seat
    this.#ground = groundAxisOf(game.up)
    this.#times.tickRate = game.tickRate
    this.#bodyTrajectories = new BodyTrajectories(types, (of) => new RenderedBody(of))
    this.#predictionFalloff = new PredictionFalloff(game.tickRate)
    this.#timeline = new SnapshotToPredictionTimeline(game.worldInts, new DiscontinuityDetector(types))
    this.#visualDepenetration = new VisualDepenetration(this.#timeline, this.#times)
    if (types.some(({ body }) => body.joints.length > 0)) this.#joints = new JointGapCorrection(types, this.#timeline)
    this.#coasting = new CoastingPlan(game, this.#bodyTrajectories)
  }

  partialFor(worlds: readonly World[], development: boolean): CoastingPlan {
    this.#coasting.isDiagnosed = development
    for (const world of worlds) coastingPlans.set(world, this.#coasting)
    return this.#coasting
  }

  draw(world: World, frame: NearFrame, next: Int32Array): void {
    const bodies = this.#bodyTrajectories
    const times = this.#times
    this.#passTime(frame)
    this.#fillTimeline(frame, next)
    bodies.list(this.#timeline, times.past, times.known, times.present, this.#isAhead)
    if (frame.screen !== undefined) claimAttached(bodies, frame.screen.present, this.#seat)
    groupJoined(bodies, next)
    this.#predictionFalloff.choose(bodies, this.#seat, times.present - times.past)
    for (let n = 0; n < bodies.tables.length; n++)
      this.#drawTable(bodies.tables[n] as BodyTable<RenderedBody>, world.ints)
    this.#visualDepenetration.foresee(bodies, this.#seat, world.ints)
    for (let n = 0; n < bodies.count; n++) {
      const body = bodies.all[n] as RenderedBody
      if (body.owner === this.#seat || body.row < 0) continue
      body.soften(times, world.ints)
    }
    this.#visualDepenetration.separate(bodies, this.#seat, world.ints)
    this.#joints?.close(bodies, this.#seat, world.ints)
    for (let n = 0; n < bodies.count; n++) (bodies.all[n] as RenderedBody).remember(times)
    this.#coasting.drawnTick = frame.prediction.tick
    world.adopt()
  }

  /** Speeds are measured in the time of the match. Only while that stands still, offsets shrink by the clock. */
  #passTime({ drawnTick, advancedMs }: NearFrame): void {
    const times = this.#times
    const seconds = (advancedMs - this.#drawnMs) / 1000
    times.runs = drawnTick - this.#drawnTick > MIN_TICKS
    times.seconds = Math.min(LONGEST_FRAME_S, seconds)
    if (times.runs) times.seconds = (drawnTick - this.#drawnTick) / times.tickRate
    if (Math.max(seconds, times.seconds) >= LONGEST_FRAME_S) this.#bodyTrajectories.clear()
    this.#drawnMs = advancedMs
    this.#drawnTick = drawnTick
  }

  tickOfBody(id: number): number | undefined {
    const { all, count } = this.#bodyTrajectories
    for (let n = 0; n < count; n++) {
      const body = all[n] as RenderedBody
      if (body.id === id) return body.row < 0 && body.drawnTick >= 0 ? Number.POSITIVE_INFINITY : body.tick
    }
    return undefined
  }

  /**
   * For events without an emitter. An event with a place on the ground belongs to the body that is nearest to
   * this place. Any other belongs to its player's bodies or, if no player caused it, to those that no player owns: the
   * ball. Of several bodies, the body nearest to the present counts.
   */
  shownTickOf(seat: number, values: Readonly<Record<string, unknown>>): number {
    const { x, y, z } = values
    const { all, count } = this.#bodyTrajectories
    let tick = -1
    let min = Number.POSITIVE_INFINITY
    for (let n = 0; n < count; n++) {
      const body = all[n] as RenderedBody
      if (!body.of.pushes) continue
      if (typeof x === 'number' && typeof values[this.#ground] === 'number') {
        const { place } = body
        const gap = Math.hypot(place.x - x, gapAlong(place.y, y), gapAlong(place.z, z)) - body.of.radius
        if (gap >= min || body.row < 0) continue
        min = gap
        tick = body.tick
      } else if (body.owner === seat) tick = Math.max(tick, body.tick)
    }
    return tick
  }

  #fillTimeline(frame: NearFrame, next: Int32Array): void {
    const { snapshots, playback, prediction } = frame
    const { history, tick } = prediction
    const { stamp } = playback
    const timeline = this.#timeline
    const times = this.#times
    const knownTick = Math.min(snapshots.newestTick, tick)
    timeline.begin(stamp.older)
    for (let at = Math.min(stamp.older, tick) - EARLIER_TICKS; at <= knownTick; at++)
      timeline.add(at, snapshots.find(at), true)
    for (let at = knownTick + 1; at < tick; at++) timeline.add(at, history.find(at), false)
    if (knownTick < tick || snapshots.find(tick) === undefined) timeline.add(tick, prediction.present, false)
    timeline.add(tick + 1, next, false)
    times.known = timeline.momentOf(knownTick)
    times.settled = timeline.momentOf(tick)
    times.present = times.settled + Math.floor((frame.drawnTick - tick) * FRACTION_ONE)
    // If the next snapshot is late, playback goes on into the prediction.
    if (stamp.older === stamp.newer) times.past = Math.floor((playback.viewTick - stamp.older) * FRACTION_ONE)
    else times.past = (stamp.newer - stamp.older) * stamp.fraction
    times.past = Math.min(times.past, times.present)
    this.#pastTick = playback.viewTick
  }

  #drawTable({ of: { type }, bodies, count }: BodyTable<RenderedBody>, ints: Int32Array): void {
    const timeline = this.#timeline
    const times = this.#times
    let rows = 0
    for (let n = 0; n < count; n++) {
      const body = bodies[n] as RenderedBody
      body.advance(timeline, times, this.#seat)
      if (rows < type.max && body.draw(timeline, times, ints, rows)) rows++
    }
    ints[HEADER_COUNTS + type.index] = rows
  }
}

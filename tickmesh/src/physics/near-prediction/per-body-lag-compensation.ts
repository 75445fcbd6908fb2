/**
 * For `ctx.seenBy` in a game with `predict: 'near'`: puts each body at the moment at which the shooter's screen wanted to
 * show it. The result depends only on stored ticks and on the view stamp, so replays and standbys get the same.
 */
import {
  type CompiledGame,
  FRACTION_ONE,
  HEADER_COUNTS,
  type NearLagCompensator,
  type NearRewind,
  saveWorld,
  type TickInputs,
  type World,
} from '@tickmesh/shared/internal'
import { type BodyTable, BodyTrajectories, BodyTrajectory, type NearType } from './body-trajectories.ts'
import { claimAttached, groupJoined } from './joint-groups.ts'
import { PredictionFalloff } from './prediction-falloff.ts'
import { SnapshotToPredictionTimeline } from './snapshot-to-prediction-timeline.ts'

const never = (): boolean => false

export class PerBodyLagCompensation implements NearLagCompensator {
  readonly #timeline: SnapshotToPredictionTimeline
  readonly #bodyTrajectories: BodyTrajectories<BodyTrajectory>
  readonly #predictionFalloff: PredictionFalloff
  readonly #played: Int32Array

  constructor(game: CompiledGame, types: readonly NearType[]) {
    this.#timeline = new SnapshotToPredictionTimeline(game.worldInts)
    this.#bodyTrajectories = new BodyTrajectories(types, (of) => new BodyTrajectory(of))
    this.#predictionFalloff = new PredictionFalloff(game.tickRate)
    this.#played = new Int32Array(game.worldInts)
  }

  show(world: World, frame: NearRewind, live: World, inputs: TickInputs): void {
    const { seat, stamp, ticks } = frame
    const drawn = live.game.former?.rewindsToStamp ? undefined : frame.present.world
    const older = stamp[0] ?? 0
    const newer = stamp[1] ?? 0
    const past = (stamp[2] ?? 0) * (older === newer ? FRACTION_ONE : newer - older)
    const timeline = this.#timeline
    timeline.begin(older)
    const present = drawn ? ((frame.presentTick - older) * FRACTION_ONE) | 0 : timeline.momentOf(live.tick - 1)
    if (present <= past) return
    // With interest management, playback may differ from the stored ticks. So it stands in for them at its moment. If
    // it had no snapshot, the screen showed the prediction instead, which the stored ticks are nearer to.
    saveWorld(world, this.#played)
    if (older !== newer) timeline.addAt(past, this.#played, true)
    for (let at = older === newer ? older : older + (past >> 8) + 1; timeline.momentOf(at) < present; at++)
      timeline.add(at, ticks.find(at), true)
    if (drawn) timeline.addAt(present, drawn.ints, true)
    else timeline.add(live.tick - 1, ticks.find(live.tick - 1), true)
    const bodies = this.#bodyTrajectories
    bodies.clear()
    bodies.list(timeline, past, timeline.momentOf(newer), present, never)
    claimAttached(bodies, drawn ?? live, seat)
    // A replay ignores joints, because journals have the result of a tick in which they count.
    const countsJoints = !inputs.isReplayed && inputs.isDirectBot[seat] !== 1
    if (countsJoints && groupJoined(bodies, timeline.worldAt(timeline.indexAt(present)))) inputs.isRepeatable = false
    this.#predictionFalloff.choose(bodies, seat, present - past)
    for (let n = 0; n < bodies.tables.length; n++) {
      const { of, bodies: list, count } = bodies.tables[n] as BodyTable<BodyTrajectory>
      let rows = 0
      for (let at = 0; at < count && rows < of.type.max; at++) {
        const { id, wanted } = list[at] as BodyTrajectory
        if (timeline.sample(of.type, id, Math.round(present - wanted * (present - past)) | 0, world.ints, rows)) rows++
      }
      world.ints[HEADER_COUNTS + of.type.index] = rows
    }
    world.adopt()
  }
}

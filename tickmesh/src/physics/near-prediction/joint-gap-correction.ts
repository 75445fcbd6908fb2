/**
 * Each body is smoothed alone, which would open its joints on the screen. This moves bodies until each fixed, hinge and ball
 * joint is as closed as it really is. The player's own bodies and fixed bodies stay, and the others come to them.
 */
import { POSE_LENGTH, PoseFields, rotate } from '@tickmesh/shared/internal'
import type { BodyType } from '../compiled-bodies.ts'
import { type BodyTrajectories, type NearType, STILL, TrajectoryPoint } from './body-trajectories.ts'
import { bodyOf } from './joint-groups.ts'
import type { RenderedBody } from './rendered-body.ts'
import type { SnapshotToPredictionTimeline } from './snapshot-to-prediction-timeline.ts'

type Joint = BodyType['joints'][number]
type Anchor = { readonly x: number; readonly y: number; readonly z?: number } | undefined

const RIGID: readonly string[] = ['fixed', 'hinge', 'ball']

export class JointGapCorrection {
  readonly #timeline: SnapshotToPredictionTimeline
  /** By the index of the entity type. */
  readonly #poseFields: PoseFields[] = []
  /** The first `#count` entries are the joints that are still open: the body that declares each, and the other one. */
  readonly #owns: RenderedBody[] = []
  readonly #others: RenderedBody[] = []
  readonly #joints: Joint[] = []
  #count = 0
  readonly #pose = new Float64Array(POSE_LENGTH)
  readonly #vector = new Float64Array(3)
  readonly #way = new TrajectoryPoint()

  constructor(types: readonly NearType[], timeline: SnapshotToPredictionTimeline) {
    this.#timeline = timeline
    for (const { type, position, rotation } of types) {
      const turns = position.length === 3 ? rotation : type.fields.filter(({ name }) => name === 'angle')
      this.#poseFields[type.index] = new PoseFields(
        { fields: [...position, ...turns], position, hitbox: undefined },
        'z',
      )
    }
  }

  /** `ints` is the drawn world. */
  close(bodyTrajectories: BodyTrajectories<RenderedBody>, seat: number, ints: Int32Array): void {
    this.#list(bodyTrajectories, seat, ints)
    while (this.#count > 0) {
      const count = this.#count
      this.#count = 0
      for (let n = 0; n < count; n++) {
        const own = this.#owns[n] as RenderedBody
        const other = this.#others[n] as RenderedBody
        const joint = this.#joints[n] as Joint
        if (own.isPlaced !== other.isPlaced) this.#close(own, other, joint, ints)
        else if (!own.isPlaced) this.#add(own, other, joint)
      }
      if (this.#count === count) (this.#others[0] as RenderedBody).isPlaced = true
    }
  }

  #list(bodyTrajectories: BodyTrajectories<RenderedBody>, seat: number, ints: Int32Array): void {
    for (let n = 0; n < bodyTrajectories.count; n++) {
      const body = bodyTrajectories.all[n] as RenderedBody
      const { joints, kind } = body.of.body
      body.isPlaced = body.owner === seat || kind === 'fixed'
      for (let i = 0; body.row >= 0 && i < joints.length; i++) {
        const joint = joints[i] as Joint
        const other = bodyOf(bodyTrajectories, ints[joint.to.offset + body.row] ?? 0)
        if (other !== undefined && other.row >= 0 && RIGID.includes(joint.declared.kind)) this.#add(body, other, joint)
      }
    }
  }

  #add(own: RenderedBody, other: RenderedBody, joint: Joint): void {
    this.#owns[this.#count] = own
    this.#others[this.#count] = other
    this.#joints[this.#count++] = joint
  }

  #close(own: RenderedBody, other: RenderedBody, { declared }: Joint, ints: Int32Array): void {
    const timeline = this.#timeline
    const { scratch } = timeline
    const sign = own.isPlaced ? -1 : 1
    const follower = own.isPlaced ? other : own
    follower.isPlaced = true
    // Between two ticks, interpolation itself opens a joint that swings.
    const moment = timeline.momentAfter(own.moment)
    if (!timeline.sample(own.of.type, own.id, moment, scratch, 0)) return
    if (!timeline.sample(other.of.type, other.id, moment, scratch, 1)) return
    this.#way.copy(STILL)
    this.#addAnchor(own, declared.at, scratch, 0, sign)
    this.#addAnchor(other, declared.atOther, scratch, 1, -sign)
    this.#addAnchor(own, declared.at, ints, own.row, -sign)
    this.#addAnchor(other, declared.atOther, ints, other.row, sign)
    if (this.#way.length > 0) follower.move(this.#way, STILL, ints)
  }

  /** Adds the place of a joint's end, times `sign`, to `#way`. */
  #addAnchor({ of }: RenderedBody, at: Anchor, ints: Int32Array, row: number, sign: number): void {
    const pose = this.#pose
    const vector = this.#vector.fill(0)
    this.#poseFields[of.type.index]?.read(ints, row, true, pose)
    if (at !== undefined) {
      vector[0] = at.x
      vector[1] = at.y
      vector[2] = at.z ?? 0
      rotate(pose, vector)
    }
    this.#way.x += sign * ((pose[0] as number) + (vector[0] as number))
    this.#way.y += sign * ((pose[1] as number) + (vector[1] as number))
    this.#way.z += sign * ((pose[2] as number) + (vector[2] as number))
  }
}

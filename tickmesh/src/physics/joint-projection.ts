/**
 * Closes the joints that game code has torn, by moving bodies without giving them speed. Rapier would pull the two ends
 * together within a few ticks, and both would fly off.
 */
import type { Joint2, Joint3 } from './body-declarations.ts'
import { carried, closed, type Pose, wayBetween } from './joint-geometry.ts'

export interface JoinedBody {
  /** Fixed, kinematic or asleep: only game code moves it. */
  readonly isPinned: boolean
  readonly mass: number
  readonly radius: number
  /** False if the body must stay upright. */
  readonly turns: boolean
  /** Where the body was before game code ran. Undefined if game code has spawned it. */
  readonly before: Pose | undefined
  /** Where game code has left it. */
  readonly now: Pose
  /** True if game code has called `teleported()`. */
  readonly hasJumped: boolean
}

export interface JointLink {
  readonly joint: Joint2 | Joint3
  /** The body that declares the joint. */
  readonly own: JoinedBody
  readonly other: JoinedBody
  readonly isNew: boolean
}

/**
 * A joint is torn if game code has opened it by more than this, in metres. Less is a pull, as when a step drags an anchor
 * along. A spring is made to be stretched. After `teleported()`, nothing is a pull.
 */
const TORN_METRES = { joint: 0.1, spring: 5, jumped: 0.01 }
/** A joint that cannot be closed breaks, if it is open by this much more than that. */
const BREAK_METRES = 1

export class JointProjection {
  /** Where the bodies must be put that are joined to a torn joint. */
  readonly poses = new Map<JoinedBody, Pose>()
  readonly #metre: number

  constructor(metre: number) {
    this.#metre = metre
  }

  isTorn(tie: JointLink): boolean {
    return this.#excess(tie, tie.own.now, tie.other.now) > 0
  }

  /** Fills `poses`, and returns the joints that must break. */
  mend(ties: readonly JointLink[]): JointLink[] {
    const { poses } = this
    const tiesOf = new Map<JoinedBody, JointLink[]>()
    for (const tie of ties)
      for (const body of [tie.other, tie.own]) tiesOf.set(body, [...(tiesOf.get(body) ?? []), tie])
    const group = new Set(ties.filter((tie) => this.isTorn(tie)).flatMap(({ own, other }) => [other, own]))
    for (const body of group) for (const { own, other } of tiesOf.get(body) ?? []) group.add(other).add(own)
    poses.clear()
    for (const first of [...group].sort((a, b) => this.#rank(b) - this.#rank(a) || b.mass - a.mass)) {
      if (poses.has(first)) continue
      poses.set(first, first.now)
      const leaders = [first]
      for (const leader of leaders) {
        for (const tie of tiesOf.get(leader) ?? []) {
          const follower = tie.own === leader ? tie.other : tie.own
          if (follower.isPinned || poses.has(follower)) continue
          poses.set(follower, this.#follow(tie, follower, leader))
          leaders.push(follower)
        }
      }
    }
    const poseOf = (body: JoinedBody) => poses.get(body) ?? body.now
    return ties.filter(
      (tie) => !tie.isNew && this.#excess(tie, poseOf(tie.own), poseOf(tie.other)) > BREAK_METRES * this.#metre,
    )
  }

  /** Bodies of a higher rank stay where they are, and the others come to them. */
  #rank(body: JoinedBody): number {
    const wasMovedOrTurned = this.#wasMoved(body, body.radius)
    if (body.isPinned) return wasMovedOrTurned ? 4 : 5
    if (body.before === undefined) return 0
    return this.#wasMoved(body, 0) ? 3 : wasMovedOrTurned ? 2 : 1
  }

  /** With a `reach` of 0, a turn does not count. */
  #wasMoved({ before, now, hasJumped }: JoinedBody, reach: number): boolean {
    return before === undefined || hasJumped || wayBetween(before, now, reach) > TORN_METRES.jumped * this.#metre
  }

  #follow(tie: JointLink, body: JoinedBody, leader: JoinedBody): Pose {
    const goal = this.poses.get(leader) ?? leader.now
    const from = tie.isNew || this.#wasMoved(body, 0) ? leader.now : (leader.before ?? leader.now)
    const pose = carried(body.now, from, goal, body.turns && !('length' in tie.joint))
    const isOwn = tie.own === body
    const [own, other] = isOwn ? [pose, goal] : [goal, pose]
    if (this.#excess(tie, own, other) <= 0) return pose
    const wanted = closed(tie.joint, own, other)
    return isOwn ? wanted : carried(pose, wanted, own, true)
  }

  /** By how much more than a pull the joint is opened, with its bodies at these poses. */
  #excess({ joint, isNew, own, other }: JointLink, ownPose: Pose, otherPose: Pose): number {
    const isSpring = joint.kind === 'spring'
    if ((isSpring && isNew) || (own.isPinned && other.isPinned)) return 0
    const gap = (a: Pose, b: Pose) => wayBetween(a, closed(joint, a, b), own.radius)
    const gapBefore =
      isNew || own.before === undefined || other.before === undefined ? 0 : gap(own.before, other.before)
    const metres = TORN_METRES[own.hasJumped || other.hasJumped ? 'jumped' : isSpring ? 'spring' : 'joint']
    return gap(ownPose, otherPose) - gapBefore - metres * this.#metre
  }
}

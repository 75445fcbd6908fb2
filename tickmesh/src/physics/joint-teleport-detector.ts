/**
 * Notices when game code moves, spawns or joins bodies so that a joint is torn, and has the joined bodies follow. For that,
 * it keeps the bodies' values from its last look. Each step begins with a look, so nothing older changes the step's result.
 *
 * A move counts as a teleport if it opens a joint by more than 10 cm, or stretches a spring by more than 5 m. After
 * `teleported()`, 1 cm is enough for both.
 *
 * - Bodies that are teleported together, and whose joints still fit, stay where they were put. Otherwise the lighter
 *   body goes to the heavier body.
 * - All that hangs on a fixed or kinematic body follows it. A body that is moved away from such a body comes back as
 *   far as the joint demands.
 * - A chain between two such bodies breaks at the body that was moved: the joint's field becomes `NO_ENTITY`.
 * - A body that is spawned far from its joint starts at the joint. A new spring between distant bodies pulls instead.
 */
import { atan2 } from '@tickmesh/shared'
import {
  COLUMN_FLAGS,
  COLUMN_ID,
  FLAG_ASLEEP,
  HEADER_COUNTS,
  invalidateSpatialIndex,
  TELEPORT_MASK,
  TELEPORT_UNIT,
  teleportsOf,
  type World,
} from '@tickmesh/shared/internal'
import { isMended } from './behaviour-revisions.ts'
import { ANGLE, newState, POSITION, ROTATION } from './body-state.ts'
import { type BodyType, flagsOf, idOf, isDespawned, type Model } from './compiled-bodies.ts'
import { DYNAMIC } from './engine-interface.ts'
import type { Pose } from './joint-geometry.ts'
import { type JoinedBody, type JointLink, JointProjection } from './joint-projection.ts'

interface Found extends JoinedBody {
  readonly type: BodyType
  readonly row: number
  /** The body's row at the last look, or -1. */
  readonly oldRow: number
}

const countOf = ({ entity }: BodyType, ints: Int32Array) => ints[HEADER_COUNTS + entity.index] ?? 0

export class JointTeleportDetector {
  readonly #model: Model
  readonly #world: World
  readonly #jointProjection: JointProjection
  /** Laid out like the world. Only the bodies' ids, flags, poses and joints are filled. */
  readonly #old: Int32Array
  /** For each type, where these columns start. */
  readonly #columns: readonly Int32Array[]
  #loads = 0
  readonly #state = newState()

  constructor(model: Model, world: World) {
    this.#model = model
    this.#world = world
    this.#jointProjection = new JointProjection(model.settings.unitsPerMetre)
    this.#old = new Int32Array(world.ints.length)
    this.#loads = world.loads
    this.#columns = model.types.map(({ entity, offsets, joints }) =>
      Int32Array.of(
        ...[COLUMN_ID, COLUMN_FLAGS].map((column) => entity.base + column * entity.rows),
        ...offsets.filter((_offset, index) => !model.codec.isSpeed(index)),
        ...joints.map(({ to }) => to.offset),
      ),
    )
  }

  /** Call this after game code has run. What came into the world with a snapshot is no teleport. */
  look(): void {
    if (!isMended(this.#world)) return
    if (this.#loads === this.#world.loads && this.#hasJoinedBodyChanged()) this.#mend()
    this.remember()
  }

  /** Call this after the physics has moved the bodies. */
  remember(): void {
    const { types } = this.#model
    const { ints, loads } = this.#world
    this.#loads = loads
    for (let index = 0; index < types.length; index++) {
      const type = types[index] as BodyType
      const columns = this.#columns[index] as Int32Array
      const count = countOf(type, ints)
      this.#old[HEADER_COUNTS + type.entity.index] = count
      for (let i = 0; i < columns.length; i++)
        for (let at = columns[i] ?? 0, end = at + count; at < end; at++) this.#old[at] = ints[at] ?? 0
    }
  }

  /** This allocates nothing, so other ticks stay cheap. A body that has only got another row counts as changed. */
  #hasJoinedBodyChanged(): boolean {
    const { types } = this.#model
    const { ints } = this.#world
    const old = this.#old
    for (let index = 0; index < types.length; index++) {
      const type = types[index] as BodyType
      const columns = this.#columns[index] as Int32Array
      for (let row = 0, count = countOf(type, ints); row < count; row++) {
        let isSame = row < countOf(type, old)
        for (let i = 0; isSame && i < columns.length; i++)
          isSame = old[(columns[i] ?? 0) + row] === ints[(columns[i] ?? 0) + row]
        if (!isSame && this.#isJoined(idOf(type, ints, row))) return true
      }
    }
    return false
  }

  #isJoined(id: number): boolean {
    const { types } = this.#model
    const { ints } = this.#world
    for (let index = 0; index < types.length; index++) {
      const type = types[index] as BodyType
      for (let joint = 0; joint < type.joints.length; joint++) {
        for (let row = 0, count = countOf(type, ints); row < count; row++) {
          const other = ints[(type.joints[joint]?.to.offset ?? 0) + row]
          if (other === id || (other !== 0 && idOf(type, ints, row) === id)) return true
        }
      }
    }
    return false
  }

  #mend(): void {
    const { ints } = this.#world
    const bodies = new Map<number, Found | undefined>()
    const bodyOf = (id: number) => {
      if (!bodies.has(id)) bodies.set(id, this.#find(id))
      return bodies.get(id)
    }
    /** With the place of each joint's field in the world. */
    const ties = new Map<JointLink, number>()
    for (const type of this.#model.types) {
      for (const { to, declared } of type.joints) {
        for (let row = 0; row < countOf(type, ints); row++) {
          const id = ints[to.offset + row] ?? 0
          const other = id === 0 ? undefined : bodyOf(id)
          const own = other && bodyOf(idOf(type, ints, row))
          if (own === undefined || other === undefined || own === other) continue
          const isNew = own.oldRow < 0 || other.oldRow < 0 || this.#old[to.offset + own.oldRow] !== id
          ties.set({ joint: declared, own, other, isNew }, to.offset + row)
        }
      }
    }
    const all = [...ties.keys()]
    const isChanged = ({ before, now }: JoinedBody) => before !== now
    if (
      !all.some((tie) => (tie.isNew || isChanged(tie.own) || isChanged(tie.other)) && this.#jointProjection.isTorn(tie))
    )
      return
    for (const broken of this.#jointProjection.mend(all)) ints[ties.get(broken) ?? 0] = 0
    for (const [body, pose] of this.#jointProjection.poses) this.#put(body as Found, pose)
    invalidateSpatialIndex(this.#world)
  }

  #find(id: number): Found | undefined {
    const { ints } = this.#world
    const old = this.#old
    for (const type of this.#model.types) {
      const row = this.#world.table(type.entity.index).rowOf(id)
      if (row < 0 || isDespawned(type, ints, row)) continue
      let oldRow = row < countOf(type, old) && idOf(type, old, row) === id ? row : countOf(type, old) - 1
      while (oldRow >= 0 && idOf(type, old, oldRow) !== id) oldRow--
      const now = this.#poseAt(type, ints, row)
      const stands = type.offsets.every((at, i) => this.#model.codec.isSpeed(i) || ints[at + row] === old[at + oldRow])
      const flags = flagsOf(type, ints, row)
      return {
        ...{ type, row, oldRow, now, mass: type.solid.mass, radius: type.radius, turns: type.solid.turns === true },
        before: oldRow < 0 ? undefined : stands ? now : this.#poseAt(type, old, oldRow),
        isPinned: type.mode !== DYNAMIC || (flags & FLAG_ASLEEP) !== 0,
        hasJumped: oldRow >= 0 && teleportsOf(type.entity, ints, row) !== teleportsOf(type.entity, old, oldRow),
      }
    }
    return undefined
  }

  #poseAt(type: BodyType, ints: Int32Array, row: number): Pose {
    this.#model.codec.read(ints, type.offsets, row, this.#state)
    const [x = 0, y = 0, z = 0] = this.#state.subarray(POSITION)
    const [qx = 0, qy = 0, qz = 0, qw = 1] = this.#state.subarray(ROTATION)
    return { at: [x, y, z], turn: [qx, qy, qz, qw] }
  }

  /** Screens show the move as a jump. */
  #put({ type, row, now, hasJumped, oldRow }: Found, { at, turn }: Pose): void {
    if (at.every((value, i) => value === now.at[i]) && turn.every((value, i) => value === now.turn[i])) return
    const { codec } = this.#model
    const { ints } = this.#world
    const state = this.#state
    codec.read(ints, type.offsets, row, state)
    state.set(at, POSITION)
    state.set(turn, ROTATION)
    state[ANGLE] = 2 * atan2(turn[2], turn[3])
    codec.write(state, ints, type.offsets, row, false)
    if (hasJumped || oldRow < 0) return
    const flags = flagsOf(type, ints, row)
    ints[type.entity.base + COLUMN_FLAGS * type.entity.rows + row] =
      (flags & ~TELEPORT_MASK) | ((flags + TELEPORT_UNIT) & TELEPORT_MASK)
  }
}

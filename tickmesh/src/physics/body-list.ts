/** The bodies of a world at the start of a step, numbered from 0, with the pairs that may touch or are joined. */
import { COLUMN_OWNER, FLAG_ASLEEP, hashStep, type World } from '@tickmesh/shared/internal'
import { newState, putTopSpeed } from './body-state.ts'
import { BOX_LENGTH, boxesMeet, putBox, widenBox } from './bounds.ts'
import { groupsCollide } from './collision-groups.ts'
import { type BodyType, flagsOf, groupsOf, idOf, isDespawned, type Model } from './compiled-bodies.ts'
import { DYNAMIC, FIXED, KINEMATIC } from './engine-interface.ts'
import { IntList } from './int-list.ts'
import { mayNeedSubsteps, SubstepPlanner } from './substep-planner.ts'

/** Bodies are neighbours if the boxes around them meet. Each box is wider by this much, or by one tick's way. */
const MARGIN_METRES = 0.02
const SORT_GAPS = [701, 132, 23, 4, 1]

/** A pair is two bodies, and the number of the first one's joint, or NO_JOINT for neighbours. */
export const PAIR_LENGTH = 3
export const NO_JOINT = -1

export class BodyList {
  count = 0
  readonly types: BodyType[] = []
  readonly rows: Int32Array
  readonly modes: Int8Array
  readonly groups: Int32Array
  readonly owned: Uint8Array
  /** The speed of the body's fastest point. */
  readonly speeds: Float64Array
  /** A hash of all that the body's neighbours feel of it, except its speed. */
  readonly hashes: Int32Array
  /** Around all that the body can reach in this tick. */
  readonly boxes: Float64Array
  readonly pairs = new IntList()
  /** If false, no body needs substeps, and `slices` is out of date. */
  hasFastBodies = false
  readonly slices: SubstepPlanner
  readonly #model: Model
  readonly #world: World
  readonly #ids: Int32Array
  /** The bodies, sorted by the left side of their boxes. */
  readonly #order: Int32Array
  #ordered = 0
  /** For each type, the number of its first body. */
  readonly #firsts: Int32Array
  readonly #state = newState()
  readonly #margin = new Float64Array(1)

  constructor(model: Model, world: World) {
    const { max } = model
    this.#model = model
    this.#world = world
    this.rows = new Int32Array(max)
    this.modes = new Int8Array(max)
    this.groups = new Int32Array(max)
    this.owned = new Uint8Array(max)
    this.speeds = new Float64Array(max)
    this.hashes = new Int32Array(max)
    this.slices = new SubstepPlanner(model)
    this.#ids = new Int32Array(max)
    this.boxes = new Float64Array(max * BOX_LENGTH)
    this.#order = new Int32Array(max)
    this.#firsts = new Int32Array(model.types.length + 1)
  }

  /**
   * Entities that were spawned in this tick first move in the next one. A body with a parent is left out, because its parent
   * moves it. Without `maySlice`, no hit is foreseen.
   */
  read(maySlice: boolean): void {
    const { types } = this.#model
    const { ints, game } = this.#world
    this.count = 0
    this.hasFastBodies = false
    this.pairs.length = 0
    for (let index = 0; index < types.length; index++) {
      const type = types[index] as BodyType
      const rows = this.#world.settledCount(type.entity.index)
      for (let row = 0; row < rows; row++)
        if (!isDespawned(type, ints, row) && !game.attachments?.hasParent(type.entity, ints, row)) this.#add(type, row)
      this.#firsts[index + 1] = this.count
    }
    this.#sort()
    this.#findNeighbours()
    this.hasFastBodies &&= maySlice
    if (this.hasFastBodies) this.#foreseeHits()
    this.#findJoints()
  }

  #add(type: BodyType, row: number): void {
    const { codec, settings } = this.#model
    const { ints } = this.#world
    const { entity, offsets } = type
    const state = this.#state
    const body = this.count++
    const id = idOf(type, ints, row)
    const mode = this.#modeOf(type, row)
    this.types[body] = type
    this.rows[body] = row
    this.#ids[body] = id
    this.modes[body] = mode
    this.groups[body] = type.isSensor ? 0 : groupsOf(type, ints, row)
    this.owned[body] = ints[entity.base + COLUMN_OWNER * entity.rows + row] === 0 ? 0 : 1
    let hash = hashStep(hashStep(id, mode), this.groups[body] ?? 0)
    for (let i = 0; i < codec.width; i++)
      if (!codec.isSpeed(i)) hash = hashStep(hash, ints[(offsets[i] ?? 0) + row] ?? 0)
    this.hashes[body] = hash
    codec.read(ints, offsets, row, state)
    if (mode === FIXED) this.speeds[body] = 0
    else putTopSpeed(state, type, this.speeds, body)
    const speed = this.speeds[body] ?? 0
    if (speed > 0 && mayNeedSubsteps(type, state, settings)) this.hasFastBodies = true
    this.#margin[0] = Math.max(MARGIN_METRES * settings.unitsPerMetre, speed * settings.dt)
    putBox(type.extent, state, this.boxes, body * BOX_LENGTH, this.#margin)
  }

  /** On a client, a body that it does not predict goes on at its speed, and nothing pushes it. */
  #modeOf(type: BodyType, row: number): number {
    if ((flagsOf(type, this.#world.ints, row) & FLAG_ASLEEP) !== 0) return FIXED
    const isLocked = this.#world.table(type.entity.index).viewAt(row).locked > 0
    return type.mode === DYNAMIC && isLocked ? KINEMATIC : type.mode
  }

  /** Shell sort, which is quick for the nearly right order of the last tick. No two bodies count as equal. */
  #sort(): void {
    const order = this.#order
    const { boxes } = this
    if (this.#ordered !== this.count) for (let body = 0; body < this.count; body++) order[body] = body
    this.#ordered = this.count
    for (let round = 0; round < SORT_GAPS.length; round++) {
      const gap = SORT_GAPS[round] ?? 1
      for (let next = gap; next < this.count; next++) {
        const body = order[next] ?? 0
        const left = boxes[body * BOX_LENGTH] ?? 0
        let to = next
        for (; to >= gap; to -= gap) {
          const other = order[to - gap] ?? 0
          const otherLeft = boxes[other * BOX_LENGTH] ?? 0
          if (otherLeft < left || (otherLeft === left && other < body)) break
          order[to] = other
        }
        order[to] = body
      }
    }
  }

  #findNeighbours(): void {
    const { count, modes, groups } = this
    const order = this.#order
    const { boxes } = this
    for (let at = 0; at < count; at++) {
      const a = order[at] ?? 0
      const right = boxes[a * BOX_LENGTH + 3] ?? 0
      for (let next = at + 1; next < count; next++) {
        const b = order[next] ?? 0
        if ((boxes[b * BOX_LENGTH] ?? 0) > right) break
        if (!boxesMeet(boxes, a * BOX_LENGTH, boxes, b * BOX_LENGTH)) continue
        if ((modes[a] === DYNAMIC || modes[b] === DYNAMIC) && groupsCollide(groups[a] ?? 0, groups[b] ?? 0))
          this.#pair(a, b, NO_JOINT)
      }
    }
  }

  /** A body that is hit flies on in the same tick, so all that it can reach then become its neighbours. */
  #foreseeHits(): void {
    const { pairs, slices } = this
    for (let body = 0; body < this.count; body++) {
      const type = this.types[body] as BodyType
      this.#model.codec.read(this.#world.ints, type.offsets, this.rows[body] ?? 0, this.#state)
      slices.add(body, type, this.modes[body] ?? 0, this.#state)
    }
    let mayHit = false
    for (let at = 0; at < pairs.length; at += PAIR_LENGTH)
      if (slices.meet(pairs.ints[at] ?? 0, pairs.ints[at + 1] ?? 0)) mayHit = true
    if (!mayHit) return
    for (let body = 0; body < this.count; body++) widenBox(this.boxes, body * BOX_LENGTH, slices.flights[body] ?? 0)
    pairs.length = 0
    this.#sort()
    this.#findNeighbours()
  }

  #findJoints(): void {
    for (let body = 0; body < this.count; body++) {
      const { joints } = this.types[body] as BodyType
      for (let joint = 0; joint < joints.length; joint++) {
        const other = this.#bodyOf(this.#world.ints[(joints[joint]?.to.offset ?? 0) + (this.rows[body] ?? 0)] ?? 0)
        if (other < 0 || other === body) continue
        if (this.modes[body] === DYNAMIC || this.modes[other] === DYNAMIC) this.#pair(body, other, joint)
      }
    }
  }

  /** Returns -1 if no body has this id. The bodies of each type are sorted by id. */
  #bodyOf(id: number): number {
    for (let index = 0; id !== 0 && index + 1 < this.#firsts.length; index++) {
      let low = this.#firsts[index] ?? 0
      let high = this.#firsts[index + 1] ?? 0
      while (low < high) {
        const middle = (low + high) >> 1
        if (this.#ids[middle] === id) return middle
        if ((this.#ids[middle] ?? 0) < id) low = middle + 1
        else high = middle
      }
    }
    return -1
  }

  #pair(a: number, b: number, joint: number): void {
    this.pairs.push(a)
    this.pairs.push(b)
    this.pairs.push(joint)
  }
}

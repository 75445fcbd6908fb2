/**
 * What a body touches, and what a ray hits. Both read only the fields of a world. So they work in steps, in the server's
 * rules, on the world that a page draws, and on the world that a player saw.
 */
import { phase, type View, type World } from '@tickmesh/shared/internal'
import { newState } from './body-state.ts'
import { BOX_LENGTH, boxesMeet, putBox } from './bounds.ts'
import { groupsCollide } from './collision-groups.ts'
import {
  type BodyType,
  type Collidable,
  groupsOf,
  isDespawned,
  type Model,
  type StaticCollider,
} from './compiled-bodies.ts'
import { ContactRecord, closingSpeed } from './contact-record.ts'
import { DISTANCE, NORMAL, POINT, TOUCH_LENGTH } from './engine-interface.ts'

/** Solid things count as touching if they are at most this far apart. */
const TOUCH_METRES = 0.01

/** Writes a box around the body in this row. It fits however the body is turned, which is quicker than `putBox`. */
function putRoughBox({ position, radius }: BodyType, ints: Int32Array, row: number, box: Float64Array): void {
  for (let axis = 0; axis < 3; axis++) {
    const column = position[axis]
    const middle = column === undefined ? 0 : (ints[column.offset + row] ?? 0) * column.field.step
    box[axis] = middle - radius
    box[3 + axis] = middle + radius
  }
}

export class OverlapQueries {
  readonly #model: Model
  readonly #state = newState()
  readonly #otherState = newState()
  readonly #margin = new Float64Array(1)
  readonly #box = new Float64Array(BOX_LENGTH)
  readonly #otherBox = new Float64Array(BOX_LENGTH)
  readonly #record = new ContactRecord()

  constructor(model: Model) {
    this.#model = model
  }

  visit(world: World, own: BodyType, entity: View, visit: (contact: ContactRecord) => void): void {
    const { codec, types, scenery, settings } = this.#model
    const { ints } = world
    const groups = groupsOf(own, entity.ints, entity.row)
    codec.read(entity.ints, own.offsets, entity.row, this.#state)
    this.#margin[0] = TOUCH_METRES * settings.unitsPerMetre
    putBox(own.extent, this.#state, this.#box, 0, this.#margin)
    for (let index = 0; index < types.length; index++) {
      const type = types[index] as BodyType
      const table = world.table(type.entity.index)
      const { count } = table
      for (let row = 0; row < count; row++) {
        putRoughBox(type, ints, row, this.#otherBox)
        if (!boxesMeet(this.#box, 0, this.#otherBox, 0) || (type === own && row === entity.row)) continue
        if (isDespawned(type, ints, row) || !groupsCollide(groups, groupsOf(type, ints, row))) continue
        codec.read(ints, type.offsets, row, this.#otherState)
        if (this.#touches(own, type, this.#otherState, table.viewAt(row).id)) visit(this.#record)
      }
    }
    for (let index = 0; index < scenery.length; index++) {
      const piece = scenery[index] as StaticCollider
      if (!boxesMeet(this.#box, 0, piece.box, 0) || !groupsCollide(groups, piece.groups)) continue
      if (this.#touches(own, piece, piece.state, 0)) visit(this.#record)
    }
  }

  #touches(own: Collidable, other: Collidable, otherState: Float64Array, id: number): boolean {
    const { engine, settings } = this.#model
    const { touch } = this.#record
    const isSensor = own.isSensor || other.isSensor
    const margin = isSensor ? 0 : TOUCH_METRES * settings.unitsPerMetre
    if (!engine.touches(own.solid.shape, this.#state, other.solid.shape, otherState, margin, touch)) return false
    touch[DISTANCE] = closingSpeed(touch, this.#state, otherState)
    this.#record.with(id, other.name, isSensor)
    return true
  }
}

export class RaycastQueries {
  /** The caller fills this: origin, direction of length 1, and length. */
  readonly ray = new Float64Array(TOUCH_LENGTH)
  readonly #model: Model
  readonly #state = newState()
  readonly #box = new Float64Array(BOX_LENGTH)
  readonly #usualRecord = new ContactRecord()
  readonly #interestRecord = new ContactRecord()

  constructor(model: Model) {
    this.#model = model
  }

  /** A step may still read its hit after `ctx.emit`, during which `interest.visible` may cast rays of its own. */
  get #record(): ContactRecord {
    return phase.isInInterest ? this.#interestRecord : this.#usualRecord
  }

  /** Finds the nearest thing, but not the entity `skipped`. Without `names`, it hits all but sensors. */
  cast(world: World, skipped: number, names: readonly string[] | undefined): ContactRecord | undefined {
    const { codec, types, scenery } = this.#model
    const { ints } = world
    let found = false
    for (let index = 0; index < scenery.length; index++) {
      const piece = scenery[index] as StaticCollider
      if (canHit(piece, names) && this.#crosses(piece.box) && this.#hits(piece, piece.state, 0)) found = true
    }
    for (let index = 0; index < types.length; index++) {
      const type = types[index] as BodyType
      const table = world.table(type.entity.index)
      const count = canHit(type, names) ? table.count : 0
      for (let row = 0; row < count; row++) {
        putRoughBox(type, ints, row, this.#box)
        if (!this.#crosses(this.#box) || isDespawned(type, ints, row)) continue
        const { id } = table.viewAt(row)
        codec.read(ints, type.offsets, row, this.#state)
        if (id !== skipped && this.#hits(type, this.#state, id)) found = true
      }
    }
    return found ? this.#record : undefined
  }

  /** A hit shortens the ray, so that only nearer things are hit after it. */
  #hits(thing: Collidable, state: Float64Array, id: number): boolean {
    const record = this.#record
    if (!this.#model.engine.casts(thing.solid.shape, state, this.ray, record.touch)) return false
    this.ray[DISTANCE] = record.with(id, thing.name, thing.isSensor).distance
    return true
  }

  #crosses(box: Float64Array): boolean {
    const { ray } = this
    let enters = 0
    let leaves = ray[DISTANCE] ?? 0
    for (let axis = 0; axis < 3; axis++) {
      const direction = ray[NORMAL + axis] ?? 0
      const low = (box[axis] ?? 0) - (ray[POINT + axis] ?? 0)
      const high = (box[3 + axis] ?? 0) - (ray[POINT + axis] ?? 0)
      if (direction === 0 && (low > 0 || high < 0)) return false
      if (direction === 0) continue
      enters = Math.max(enters, Math.min(low / direction, high / direction))
      leaves = Math.min(leaves, Math.max(low / direction, high / direction))
    }
    return enters <= leaves
  }
}

function canHit({ name, isSensor }: Collidable, names: readonly string[] | undefined): boolean {
  return names === undefined ? !isSensor : names.includes(name)
}

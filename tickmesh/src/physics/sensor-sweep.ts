/**
 * Finds what a sensor crossed within a tick, and touches neither at its start nor at its end: a fast ball and a thin goal,
 * or a sword and its target. It tries places along the ways that the bodies move. Game code that puts a body elsewhere
 * does so before or after that move, so a teleport crosses nothing.
 */
import type { BodyList } from './body-list.ts'
import { lengthAt, newState, POSITION, SPIN, turnBySpin } from './body-state.ts'
import { BOX_LENGTH, boxesMeet } from './bounds.ts'
import { groupsCollide } from './collision-groups.ts'
import { type BodyType, type Collidable, groupsOf, type Model, type StaticCollider } from './compiled-bodies.ts'
import { closingSpeed } from './contact-record.ts'
import { DISTANCE, TOUCH_LENGTH } from './engine-interface.ts'
import { IntList } from './int-list.ts'
import { CONTACT_HEAD, CONTACT_LENGTH } from './solver-job.ts'

/** The places that are tried for one pair in a tick. */
const MAX_PLACES = 128
const STILL = -1

/** The way of one thing through a tick. */
class SweptPath {
  readonly start = newState()
  readonly end = newState()
  readonly now = newState()
  /** How far its fastest point moves. */
  length = 0.5

  stay(state: Float64Array): void {
    this.start.set(state)
    this.end.set(state)
    this.length = 0
  }

  measure({ isRound, radius }: BodyType, dt: number): void {
    const { start, end, now } = this
    for (let at = POSITION; at < POSITION + 3; at++) now[at] = (end[at] ?? 0) - (start[at] ?? 0)
    this.length = lengthAt(now, POSITION) + (isRound ? 0 : lengthAt(start, SPIN) * radius * dt)
  }

  /** Sets `now`. `part` is from 0 to 1. */
  goTo(part: number, dt: number): void {
    const { start, end, now } = this
    now.set(start)
    if (this.length === 0) return
    for (let at = POSITION; at < POSITION + 3; at++) now[at] = (1 - part) * (start[at] ?? 0) + part * (end[at] ?? 0)
    turnBySpin(now, part * dt)
  }
}

export class SensorSweep {
  /** As the contacts in the result of a job, with the numbers of the list. The contacts of a sensor are sorted by time. */
  readonly found = new IntList()
  readonly #model: Model
  readonly #list: BodyList
  readonly #moves: IntList
  /** For each body, where its raw values are in the moves, or STILL. */
  readonly #moveOf: Int32Array
  /** For each crossing of the current sensor, the part of the tick that had passed. */
  readonly #times = new IntList()
  readonly #own = new SweptPath()
  readonly #other = new SweptPath()
  readonly #touch = new Float64Array(TOUCH_LENGTH)

  /** `moves` has the number and the new raw values of each body that moves. */
  constructor(model: Model, list: BodyList, moves: IntList) {
    this.#model = model
    this.#list = list
    this.#moves = moves
    this.#moveOf = new Int32Array(model.max)
  }

  /** Call this before the moves are written to `ints`. */
  find(ints: Int32Array): void {
    const { count, types } = this.#list
    const moves = this.#moves
    this.found.length = 0
    if (moves.length === 0) return
    this.#moveOf.fill(STILL, 0, count)
    for (let at = 0; at < moves.length; at += 1 + this.#model.codec.width) this.#moveOf[moves.ints[at] ?? 0] = at + 1
    for (let body = 0; body < count; body++) {
      const type = types[body] as BodyType
      if (type.isSensor && type.onContact !== undefined) this.#findFor(body, type, ints)
    }
  }

  #findFor(sensor: number, own: BodyType, ints: Int32Array): void {
    const { count, types, rows, boxes } = this.#list
    const { scenery } = this.#model
    const groups = groupsOf(own, ints, rows[sensor] ?? 0)
    const isStill = this.#moveOf[sensor] === STILL
    this.#times.length = 0
    this.#read(sensor, ints, this.#own)
    for (let body = 0; body < count; body++) {
      if (body === sensor || (isStill && this.#moveOf[body] === STILL)) continue
      if (!boxesMeet(boxes, sensor * BOX_LENGTH, boxes, body * BOX_LENGTH)) continue
      const type = types[body] as BodyType
      if (!groupsCollide(groups, groupsOf(type, ints, rows[body] ?? 0))) continue
      this.#read(body, ints, this.#other)
      this.#try(sensor, own, body, type)
    }
    if (this.#own.length <= own.extent.core) return
    for (let index = 0; index < scenery.length; index++) {
      const piece = scenery[index] as StaticCollider
      if (!boxesMeet(boxes, sensor * BOX_LENGTH, piece.box, 0) || !groupsCollide(groups, piece.groups)) continue
      this.#other.stay(piece.state)
      this.#try(sensor, own, -1 - index, piece)
    }
  }

  #read(body: number, ints: Int32Array, sweptPath: SweptPath): void {
    const { codec, settings } = this.#model
    const type = this.#list.types[body] as BodyType
    const move = this.#moveOf[body] ?? STILL
    codec.read(ints, type.offsets, this.#list.rows[body] ?? 0, sweptPath.start)
    if (move === STILL) sweptPath.stay(sweptPath.start)
    else {
      codec.read(this.#moves.ints, codec.packed, move, sweptPath.end)
      sweptPath.measure(type, settings.dt)
    }
  }

  #try(sensor: number, own: Collidable, number: number, other: Collidable): void {
    const { engine, settings } = this.#model
    const ownWay = this.#own
    const otherWay = this.#other
    const a = own.solid.shape
    const b = other.solid.shape
    const touch = this.#touch
    const stride = Math.max(own.extent.core, other.extent.core)
    const places = Math.min(MAX_PLACES, Math.ceil((ownWay.length + otherWay.length) / stride))
    if (!(places > 1) || engine.touches(a, ownWay.start, b, otherWay.start, 0, touch)) return
    if (engine.touches(a, ownWay.end, b, otherWay.end, 0, touch)) return
    for (let place = 1; place < places; place++) {
      ownWay.goTo(place / places, settings.dt)
      otherWay.goTo(place / places, settings.dt)
      if (!engine.touches(a, ownWay.now, b, otherWay.now, 0, touch)) continue
      touch[DISTANCE] = closingSpeed(touch, ownWay.now, otherWay.now)
      this.#insert(sensor, number, place / places)
      return
    }
  }

  /** A bullet that despawns at its first contact must hear of the wall before the player behind it. */
  #insert(sensor: number, other: number, time: number): void {
    const { found } = this
    const times = this.#times
    let at = found.extend(CONTACT_LENGTH)
    let index = times.extend(1)
    for (; index > 0 && (times.floats[index - 1] ?? 0) > time; index--, at -= CONTACT_LENGTH) {
      times.floats[index] = times.floats[index - 1] ?? 0
      found.ints.copyWithin(at, at - CONTACT_LENGTH, at)
    }
    times.floats[index] = time
    found.ints[at] = sensor
    found.ints[at + 1] = other
    found.floats.set(this.#touch, at + CONTACT_HEAD)
  }
}

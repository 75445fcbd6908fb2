/** The bodies that exist at some moment of a timeline, and the way that each of them goes in that time. */
import {
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledField,
  HEADER_COUNTS,
  teleportsOf,
} from '@tickmesh/shared/internal'
import type { BodyType } from '../compiled-bodies.ts'
import type { SnapshotToPredictionTimeline } from './snapshot-to-prediction-timeline.ts'

/** What matters about a type of body for choosing its moment. */
export interface NearType {
  readonly body: BodyType
  readonly type: CompiledEntity
  /** No part of the body is further than this from its centre. */
  readonly radius: number
  /** False for a body that passes no push on: a fixed one, such as a floor, or a sensor. */
  readonly pushes: boolean
  /** The fields x and y, and z in 3D. */
  readonly position: readonly CompiledField[]
  /** The fields vx and vy, and vz in 3D. */
  readonly velocity: readonly CompiledField[]
  /** In 3D, the four fields of the quaternion. */
  readonly rotation: readonly CompiledField[]
}

export class TrajectoryPoint {
  x = 0
  y = 0
  z = 0

  get length(): number {
    return Math.sqrt(this.x * this.x + this.y * this.y + this.z * this.z)
  }

  /** Reads the position in row `row` of a world. */
  read({ position }: NearType, ints: Int32Array, row: number): void {
    this.readFields(position, ints, row)
  }

  readFields(axes: readonly CompiledField[], ints: Int32Array, row: number): void {
    const x = axes[0]
    const y = axes[1]
    const z = axes[2]
    if (x === undefined || y === undefined) return
    this.x = (ints[x.offset + row] ?? 0) * x.field.step
    this.y = (ints[y.offset + row] ?? 0) * y.field.step
    if (z === undefined) this.z = 0
    else this.z = (ints[z.offset + row] ?? 0) * z.field.step
  }

  copy({ x, y, z }: TrajectoryPoint): void {
    this.x = x
    this.y = y
    this.z = z
  }
}

/** No speed. */
export const STILL = new TrajectoryPoint()

export class BodyTrajectory {
  readonly of: NearType
  id = 0
  owner = 0
  /** True until the first frame or shot that includes the body is finished. */
  isNew = true
  /** True if one of the worlds that were last looked at has the body. */
  isListed = true
  /** The body's places at the beginning and at the end of the timeline, and the distance between them. */
  readonly from = new TrajectoryPoint()
  readonly to = new TrajectoryPoint()
  travel = 0
  /** Where on the timeline the body should be shown: 0 in the present, 1 at the moment of playback. */
  wanted = 0
  /** Bodies that joints connect have the same one. */
  group: BodyTrajectory = this
  /** True if a `parentRef` attaches it to another entity. It then touches nothing. */
  isCarried = false

  constructor(of: NearType) {
    this.of = of
  }
}

/** The bodies of one type, sorted by id. Objects after the first `count` are unused, and kept for later bodies. */
export interface BodyTable<B extends BodyTrajectory> {
  readonly of: NearType
  readonly bodies: B[]
  count: number
}

export class BodyTrajectories<B extends BodyTrajectory> {
  readonly tables: readonly BodyTable<B>[]
  /** After `list`, the first `count` entries are the bodies of all tables. */
  readonly all: B[] = []
  count = 0
  readonly #make: (of: NearType) => B

  constructor(types: readonly NearType[], make: (of: NearType) => B) {
    this.tables = types.map((of) => ({ of, bodies: [], count: 0 }))
    this.#make = make
  }

  /**
   * Lists the bodies that exist at the moments `past`, `known` or `present`, and finds their ways. A body that was listed
   * before keeps its object. A body that no longer exists stays in the list if `keeps` says so.
   */
  list(
    timeline: SnapshotToPredictionTimeline,
    past: number,
    known: number,
    present: number,
    keeps: (body: B) => boolean,
  ): void {
    this.count = 0
    for (let n = 0; n < this.tables.length; n++) {
      const table = this.tables[n] as BodyTable<B>
      for (let at = 0; at < table.count; at++) (table.bodies[at] as B).isListed = false
      this.#addAround(table, timeline, past)
      this.#add(table, timeline.worldAt(timeline.indexAt(known)))
      this.#addAround(table, timeline, present)
      let kept = 0
      for (let at = 0; at < table.count; at++) {
        const body = table.bodies[at] as B
        if (!body.isListed && !keeps(body)) continue
        table.bodies[at] = table.bodies[kept] as B
        table.bodies[kept++] = body
        this.all[this.count++] = body
        body.group = body
        body.isCarried = false
        this.#findWay(body, timeline, past, present)
      }
      table.count = kept
    }
  }

  clear(): void {
    for (let n = 0; n < this.tables.length; n++) (this.tables[n] as BodyTable<B>).count = 0
  }

  #addAround(table: BodyTable<B>, timeline: SnapshotToPredictionTimeline, moment: number): void {
    const index = timeline.indexAt(moment)
    this.#add(table, timeline.worldAt(index))
    this.#add(table, timeline.worldAt(index + 1))
  }

  #add(table: BodyTable<B>, ints: Int32Array): void {
    const { of, bodies } = table
    const { base, rows, index } = of.type
    let at = 0
    for (let row = 0; row < (ints[HEADER_COUNTS + index] ?? 0); row++) {
      const id = ints[base + COLUMN_ID * rows + row] ?? 0
      while (at < table.count && (bodies[at] as B).id < id) at++
      if (at === table.count || (bodies[at] as B).id !== id) this.#insert(table, at, id)
      const body = bodies[at] as B
      body.isListed = true
      body.owner = ints[base + COLUMN_OWNER * rows + row] ?? 0
      body.to.read(of, ints, row)
    }
  }

  #insert(table: BodyTable<B>, at: number, id: number): void {
    const { bodies } = table
    if (table.count === bodies.length) bodies.push(this.#make(table.of))
    const body = bodies[table.count] as B
    for (let to = table.count++; to > at; to--) bodies[to] = bodies[to - 1] as B
    bodies[at] = body
    body.id = id
    body.isNew = true
  }

  /** A body that does not exist at one end, or was teleported, counts as standing at its newest place. */
  #findWay(body: B, timeline: SnapshotToPredictionTimeline, past: number, present: number): void {
    const { of, id, from, to } = body
    const { scratch } = timeline
    const hasEnd = timeline.sample(of.type, id, present, scratch, 0)
    if (hasEnd) to.read(of, scratch, 0)
    const hasStart = timeline.sample(of.type, id, past, scratch, 1)
    const teleported = hasEnd && teleportsOf(of.type, scratch, 0) !== teleportsOf(of.type, scratch, 1)
    if (hasStart && !teleported) from.read(of, scratch, 1)
    else from.copy(to)
    const x = to.x - from.x
    const y = to.y - from.y
    const z = to.z - from.z
    body.travel = Math.sqrt(x * x + y * y + z * z)
  }
}

/**
 * Finishes the frames that the server composes of one player's screen, as for a kill cam. Like that screen, it puts children
 * on their parents, and lets an entity slide when its timeline or its support changes.
 */
import { COLUMN_ID } from '../game/compiled-game.ts'
import { saveWorld } from '../world/copy-and-compare.ts'
import type { World } from '../world/world.ts'
import type { HierarchyPredictionPolicy } from './hierarchy-prediction-policy.ts'
import { columnOf, HierarchySchema, type HierarchyType, parentIdOf, parentIn, rowIn } from './hierarchy-schema.ts'
import { MovingPlatformOffsets } from './moving-platform-offsets.ts'
import { MAX_SLIDE_MS, PlatformRiderPoses, type Ride } from './platform-rider-poses.ts'
import type { WorldHierarchy } from './world-hierarchy.ts'

/** The entity is already in its place. */
const PLACED: Ride = { support: 0, timeline: 0, snaps: false, placeOn: () => false }
const PREDICTED = -1

export class KillCamSmoothing {
  /** The moments of the frame's two timelines. Set them before `finish`. */
  pastTick = 0.5
  presentTick = 0.5
  /** The older snapshot of the frame's view stamp. */
  snapshotTick = -1
  readonly #frames
  readonly #live: World
  #seat = 0
  readonly #policy: HierarchyPredictionPolicy | undefined
  readonly #schema: HierarchySchema
  readonly #riders: PlatformRiderPoses
  readonly #jumps: MovingPlatformOffsets
  /**
   * Two numbers by an entity's index, for this frame and the last: `PREDICTED` or its platform, and its parent if that
   * shifts it to another time.
   */
  readonly #rides: Int32Array
  readonly #lastRides: Int32Array

  /** `world` gets the frames, and `live` is the server's. */
  constructor(world: World, live: World) {
    const { attachments, entities, up = 'y', worldInts } = world.game
    this.#frames = { advancedMs: 0.5, screen: { world, drawn: new Int32Array(worldInts), leaving: undefined } }
    this.#live = live
    this.#policy = attachments as HierarchyPredictionPolicy | undefined
    this.#schema = this.#policy?.schema ?? new HierarchySchema(entities, up)
    this.#riders = new PlatformRiderPoses(this.#frames)
    this.#jumps = new MovingPlatformOffsets(this.#schema)
    this.#rides = new Int32Array(2 * this.#schema.total)
    this.#lastRides = new Int32Array(2 * this.#schema.total)
  }

  /** Begins another watch, which continues no slide of the last one. */
  start(seat: number): this {
    this.#seat = seat
    this.#frames.screen.drawn.fill(0)
    return this
  }

  /** Call this for each row of the frame. Only an entity from the past has a `platform`, which is 0 for none. */
  note(type: number, row: number, platform = PREDICTED): void {
    this.#rides[2 * ((this.#schema.kinds[type] as HierarchyType).first + row)] = platform
  }

  /** `past` and `present` are the world at the two moments. `truth` is the result of the tick that the frame led to. */
  finish(past: Int32Array, present: Int32Array, truth: Int32Array): void {
    const { world, drawn } = this.#frames.screen
    const { kinds } = this.#schema
    const nowMs = (this.presentTick * 1000) / world.game.tickRate
    if (Math.abs(nowMs - this.#frames.advancedMs) > MAX_SLIDE_MS) drawn.fill(0)
    this.#frames.advancedMs = nowMs
    this.#riders.begin()
    world.adopt()
    for (let n = 0; n < kinds.length; n++) {
      const kind = kinds[n] as HierarchyType
      if (kind.refs.length > 0 || kind.sliding.length === 0) continue
      for (let row = 0; row < world.table(n).count; row++) this.#slide(kind, row, 0)
    }
    const links = this.#policy?.linksOf(world)
    const count = links?.listAttachable(true) ?? 0
    for (let n = 0; links && n < count; n++) this.#place(links, links.attachable[n] as number, past, present, truth)
    saveWorld(world, drawn)
    this.#lastRides.set(this.#rides)
  }

  #place(links: WorldHierarchy, at: number, past: Int32Array, present: Int32Array, truth: Int32Array): void {
    const { world, drawn } = this.#frames.screen
    const policy = this.#policy as HierarchyPredictionPolicy
    const kind = this.#schema.kindAt(at)
    const row = at - kind.first
    const parent = parentIdOf(kind, world.ints, row)
    const isChild = links.depths[at] !== 0
    const isAhead = this.#rides[2 * at] === PREDICTED
    if (isChild) {
      const isPredicted = kind.grounded === undefined ? policy.isAhead(links.viewAt(at), this.#seat, world) : isAhead
      // In the tick of a grab, `present` has an item on its way to the hand.
      const source = kind.grounded === undefined ? truth : present
      if (!(isPredicted && policy.put(world, links, at, source))) policy.put(world, links, at, past)
    }
    const histories = links.ownerAt(at) === 0 ? undefined : policy.historiesOf(this.#live)
    const history = isAhead ? histories?.present : histories?.past
    this.#jumps.snapshotTick = this.snapshotTick
    this.#jumps.tick = isAhead ? this.presentTick : this.pastTick
    if (history !== undefined) this.#jumps.add(history, kind, world.ints, row, isAhead ? present : past, world)
    const isShifted =
      history?.of(links.idAt(at)) === undefined && this.#rides[2 * links.rootOf(at)] !== this.#rides[2 * at]
    const snaps =
      isChild &&
      policy.snaps(links, at) &&
      (links.ownerAt(at) === 0 || parentIn(kind, drawn, links.idAt(at)) !== parent)
    this.#slide(kind, row, isShifted ? parent : 0, snaps)
  }

  #slide(kind: HierarchyType, row: number, parent: number, snaps = false): void {
    const { world, drawn } = this.#frames.screen
    const at = 2 * (kind.first + row)
    this.#rides[at + 1] = parent
    if (snaps) return
    const id = columnOf(kind, COLUMN_ID, world.ints, row)
    const then = rowIn(kind, drawn, id)
    const last = 2 * (kind.first + then)
    if (then >= 0 && (this.#lastRides[last] !== this.#rides[at] || this.#lastRides[last + 1] !== parent))
      this.#riders.restart(kind, id)
    this.#riders.draw(kind, row, PLACED)
  }
}

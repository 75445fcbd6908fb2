/** Lag compensation: puts the children of a rewound world on their parents, as the shooter's screen did. */

import { makePastWorld, type RewoundWorld } from '../sim/lag-compensation/rewound-world.ts'
import type { SeenFrame } from '../sim/lag-compensation/seen-frame.ts'
import type { StepObserver } from '../sim/step-observer.ts'
import type { TickInputs } from '../sim/tick-inputs.ts'
import { PREDICTED } from '../sim/timeline.ts'
import { copyRow, teleportsOf } from '../world/entity-rows.ts'
import { invalidateSpatialIndex, type View, type World } from '../world/world.ts'
import type { HierarchyPredictionPolicy } from './hierarchy-prediction-policy.ts'
import { parentIn, refOf, rowIn } from './hierarchy-schema.ts'
import { FADE_MS, MovingPlatformOffsets } from './moving-platform-offsets.ts'
import { PARENT, type ParentHistories, SINCE, SPAN } from './parent-history.ts'
import { PoseDelta } from './pose.ts'
import { FRAME_TICKS } from './render-frame-api.ts'
import type { WorldHierarchy } from './world-hierarchy.ts'

export class ChildLagCompensation implements StepObserver {
  protected readonly policy: HierarchyPredictionPolicy
  protected readonly live: World
  readonly #inputs: TickInputs
  readonly #slides: MovingPlatformOffsets
  /** For each entity's index: 1 once this view has placed it. */
  readonly #isPlaced: Uint8Array
  readonly #poseDelta = new PoseDelta()
  /** Has the entity that `seen.self` returns. Made for the first rewind. */
  #drawn: World | undefined
  /** `loads` of the rewound world when its children were placed. Steps with the same view share that world. */
  #loads = -1
  /** The seat whose view was rewound last. */
  #seat = 0

  constructor(policy: HierarchyPredictionPolicy, live: World, inputs: TickInputs) {
    this.#inputs = inputs
    this.#slides = new MovingPlatformOffsets(policy.schema)
    this.policy = policy
    this.live = live
    this.#isPlaced = new Uint8Array(policy.schema.total)
  }

  rewound(seen: RewoundWorld): RewoundWorld {
    const { moment, viewer } = seen
    const live = this.live
    if (moment === live) return seen
    const seat = this.policy.seatOf(viewer)
    this.#seat = seat
    if (this.#drawn === undefined) this.#drawChildren(seen)
    if (this.#loads !== moment.loads) {
      this.placeChildren(seen, seat)
      this.#loads = moment.loads
    }
    if (!this.#knowsFrame(seat)) this.#align(viewer, seen, seat)
    return seen
  }

  /** True if the client has said at which time it drew its predicted entities. Journals lack that. */
  #knowsFrame(seat: number): boolean {
    if ((this.#inputs.frameLags[seat] ?? -1) < 0) return false
    this.#inputs.isRepeatable = false
    return true
  }

  #drawChildren(seen: RewoundWorld): void {
    const { game, strict, hidesServerFields, blocks } = this.live
    const out = makePastWorld(game, strict, hidesServerFields, blocks)
    const { drawn } = seen
    this.#drawn = out
    seen.drawn = (entity) => {
      // Timers that are copied from the live world count from its tick.
      out.tick = this.live.tick
      const isLive = entity.ints === this.live.ints
      return (isLive && this.#drawnRider(entity, seen, this.policy.seatOf(seen.viewer), out)) || drawn(entity)
    }
  }

  /** Undefined if the client in `seat` draws by `parentRef` alone. A journal has the result of each tick that needs them. */
  #historiesFor(seat: number): ParentHistories | undefined {
    const { isReplayed, isDirectBot } = this.#inputs
    return isReplayed || isDirectBot[seat] === 1 ? undefined : this.policy.historiesOf(this.live)
  }

  protected placeChildren(view: RewoundWorld, seat: number): void {
    const histories = this.#historiesFor(seat)
    const links = this.policy.linksOf(view.moment)
    const count = links.listAttachable(histories !== undefined)
    this.#isPlaced.fill(0)
    for (let n = 0; n < count; n++) this.#placeFamily(view, links, links.attachable[n] as number, histories)
  }

  /** As on the screen, an entity comes after its parent, and after the parents between which it fades. */
  #placeFamily(view: RewoundWorld, links: WorldHierarchy, at: number, histories: ParentHistories | undefined): void {
    if (at < 0 || this.#isPlaced[at] === 1 || this.policy.schema.kindAt(at).refs.length === 0) return
    this.#isPlaced[at] = 1
    this.#placeFamily(view, links, links.parents[at] as number, histories)
    const spans = histories?.present.of(links.idAt(at))
    const { tickRate, ticksPerSnapshot } = this.live.game
    const oldest = view.tick - (FADE_MS * tickRate) / 1000 - ticksPerSnapshot
    for (let span = 0; spans !== undefined && span < spans.end; span += SPAN) {
      const parent = view.moment.find(spans.ints[span + PARENT] as number)
      if (parent !== undefined) this.#placeFamily(view, links, links.indexOf(parent), histories)
      if ((spans.ints[span + SINCE] as number) < oldest) break
    }
    if (spans !== undefined || links.depths[at] !== 0) this.#place(view, links, at, histories)
  }

  /** An entity has its place on its parent, and its jumps, from its own timeline. */
  #place(view: RewoundWorld, links: WorldHierarchy, at: number, histories: ParentHistories | undefined): void {
    const { policy } = this
    const slides = this.#slides
    const seen = view.moment
    const frame = view.frame as SeenFrame
    const { world, before, after } = frame.present
    const kind = policy.schema.kindAt(at)
    const id = links.idAt(at)
    const isPredicted = frame.timelineOf(kind.type, id, links.ownerAt(at)) === PREDICTED
    const own = isPredicted ? world.ints : policy.played
    if (links.depths[at] !== 0 && (isPredicted || !policy.put(seen, links, at, own))) {
      // In the tick of a grab, the present still has an item on its way to the hand.
      const isGrab = policy.snaps(links, at) && parentIn(kind, before, id) !== parentIn(kind, after, id)
      policy.put(seen, links, at, isGrab ? after : world.ints)
    }
    if (histories === undefined) return
    slides.snapshotTick = frame.stamp[0] as number
    slides.tick = frame.viewTick
    if (isPredicted) slides.tick = frame.presentTick
    if (slides.add(isPredicted ? histories.present : histories.past, kind, seen.ints, at - kind.first, own, seen))
      this.#inputs.isRepeatable = false
  }

  readonly #liveIfAhead = (id: number): Int32Array | undefined => {
    const parent = this.live.find(id)
    return parent && this.policy.isRootAhead(parent, this.#seat, this.live) ? this.live.ints : undefined
  }

  /** If the viewer's family is in the present, moves it so that the viewer is where its screen drew it. */
  #align(viewer: View, { moment: seen, drawn: drawnOf }: RewoundWorld, seat: number): void {
    const live = this.live
    const liveLinks = this.policy.linksOf(live)
    const liveAt = liveLinks.indexOf(viewer)
    if (liveLinks.isLinked[liveAt] !== 1 || !this.policy.isRootAhead(viewer, seat, live)) return
    const kind = this.policy.schema.kindAt(liveAt)
    const row = rowIn(kind, seen.ints, viewer.id)
    if (row < 0) return
    const drawn = drawnOf(viewer)
    kind.pose.read(seen.ints, row, false, this.#poseDelta.from)
    kind.pose.read(drawn.ints, drawn.row, false, this.#poseDelta.to)
    const links = this.policy.linksOf(seen)
    const root = links.rootOf(kind.first + row)
    for (let n = -1; n < links.count; n++) {
      const at = n < 0 ? root : (links.children[n] as number)
      const { pose, first } = this.policy.schema.kindAt(at)
      if (links.rootOf(at) === root)
        pose.follow(kind.pose, seen.ints, at - first, this.#poseDelta, seen.ints, at - first)
    }
    invalidateSpatialIndex(seen)
  }

  /** Undefined if the entity's origin says where it was drawn. */
  #drawnRider(entity: View, { moment: seen, frame }: RewoundWorld, seat: number, out: World): View | undefined {
    if (seen === this.live || !this.#knowsFrame(seat)) return this.#seenRider(entity, seen, seat, out)
    const present = (frame as SeenFrame).present.world.ints
    const kind = this.policy.schema.kindOf(present, entity.id)
    const row = kind === undefined || kind.refs.length === 0 ? -1 : rowIn(kind, seen.ints, entity.id)
    if (kind === undefined || row < 0) return undefined
    const { type } = kind
    if (teleportsOf(type, seen.ints, row) !== teleportsOf(type, entity.ints, entity.row)) return undefined
    copyRow(type, entity.ints, entity.row, out.ints, entity.row)
    let isShifted = false
    for (let axis = 0; axis < 3; axis++) {
      const offset = kind.pose.axes[axis]?.offset
      if (offset !== undefined)
        isShifted ||= seen.ints[offset + row] !== present[offset + rowIn(kind, present, entity.id)]
    }
    if (!isShifted) return undefined
    // The rider keeps the aim of this tick, turned with its parent as that was drawn.
    const rider = this.#seenChild(entity, seen, seat, out) ?? out.table(type.index).viewAt(entity.row)
    for (let axis = 0; axis < 3; axis++) {
      const offset = kind.pose.axes[axis]?.offset
      if (offset !== undefined) out.ints[offset + entity.row] = seen.ints[offset + row] as number
    }
    return rider
  }

  /** Like `#seenChild`, but also for an entity that has jumped off its parent, or still slides. */
  #seenRider(entity: View, seen: World, seat: number, out: World): View | undefined {
    const live = this.live
    const child = this.#seenChild(entity, seen, seat, out)
    const history = this.#historiesFor(seat)?.present
    const at = this.policy.linksOf(live).indexOf(entity)
    if (history?.of(entity.id) === undefined || seen === live || at < 0) return child
    const kind = this.policy.schema.kindAt(at)
    if (child === undefined) copyRow(kind.type, live.ints, entity.row, out.ints, entity.row)
    this.#slides.tick = live.tick - live.game.inputDelayTicks - FRAME_TICKS
    if (!this.#slides.add(history, kind, out.ints, entity.row, live.ints, seen, this.#liveIfAhead)) return child
    this.#inputs.isRepeatable = false
    return out.table(kind.type.index).viewAt(entity.row)
  }

  /** A child of the live world as it stands on its parent in `seen`, in a row of `out`. Undefined if it needs no other place. */
  #seenChild(entity: View, seen: World, seat: number, out: World): View | undefined {
    const live = this.live
    const links = this.policy.linksOf(live)
    const at = links.indexOf(entity)
    if (at < 0 || links.depths[at] === 0 || seen === live) return undefined
    const parentAt = links.parents[at] as number
    // In the present, the client says exactly where it drew the entity.
    if (this.policy.isRootAhead(entity, seat, live)) return undefined
    const child = this.policy.schema.kindAt(at)
    const parent = this.policy.schema.kindAt(parentAt)
    const parentRow = rowIn(parent, seen.ints, links.idAt(parentAt))
    const ref = refOf(child, live.ints, entity.row)
    if (parentRow < 0 || ref === undefined) return undefined
    parent.pose.read(live.ints, parentAt - parent.first, ref.turns, this.#poseDelta.from)
    parent.pose.read(seen.ints, parentRow, ref.turns, this.#poseDelta.to)
    copyRow(child.type, live.ints, entity.row, out.ints, entity.row)
    child.pose.follow(parent.pose, live.ints, entity.row, this.#poseDelta, out.ints, entity.row)
    return out.table(child.type.index).viewAt(entity.row)
  }
}

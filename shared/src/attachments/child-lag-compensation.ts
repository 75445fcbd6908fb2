/** Lag compensation: puts the children of a rewound world on their parents, as the shooter's screen did. */
import { makePastWorld, type RewoundWorld } from '../sim/lag-compensation/rewound-world.ts'
import type { StepObserver } from '../sim/step-observer.ts'
import type { TickInputs } from '../sim/tick-inputs.ts'
import { copyRow } from '../world/entity-rows.ts'
import { FRACTION_ONE, lerpRow } from '../world/interpolation.ts'
import { invalidateSpatialIndex, type View, type World } from '../world/world.ts'
import type { HierarchyPredictionPolicy } from './hierarchy-prediction-policy.ts'
import { type HierarchyType, refOf, rowIn } from './hierarchy-schema.ts'
import { MovingPlatformOffsets } from './moving-platform-offsets.ts'
import type { ParentHistories } from './parent-history.ts'
import { PoseDelta } from './pose.ts'
import { FRAME_TICKS } from './render-frame-api.ts'
import type { WorldHierarchy } from './world-hierarchy.ts'

export class ChildLagCompensation implements StepObserver {
  readonly #policy: HierarchyPredictionPolicy
  readonly #live: World
  protected readonly inputs: TickInputs
  /** How long before the tick of an input its screen was drawn. */
  protected readonly frameTicks: number = FRAME_TICKS
  readonly #slides: MovingPlatformOffsets
  readonly #poseDelta = new PoseDelta()
  /** Has the entity that `seen.self` returns. Made for the first rewind. */
  #drawn: World | undefined
  /** `loads` of the rewound world when its children were placed. Steps with the same view share that world. */
  #loads = -1
  /** The view that was rewound last, and its seat. */
  #view: RewoundWorld | undefined
  #seat = 0

  constructor(
    policy: HierarchyPredictionPolicy,
    live: World,
    inputs: TickInputs,
    slides = new MovingPlatformOffsets(policy.schema),
  ) {
    this.inputs = inputs
    this.#slides = slides
    this.#policy = policy
    this.#live = live
  }

  rewound(seen: RewoundWorld): RewoundWorld {
    const { moment, viewer } = seen
    const live = this.#live
    if (moment === live) return seen
    const seat = this.#policy.seatOf(viewer)
    this.#view = seen
    this.#seat = seat
    if (this.#drawn === undefined) this.#drawChildren(seen)
    if (this.#loads !== moment.loads) {
      this.#rewind(seen, live, seat)
      this.#loads = moment.loads
    }
    this.#align(viewer, seen, seat)
    return seen
  }

  #drawChildren(seen: RewoundWorld): void {
    const { game, strict, hidesServerFields, blocks } = this.#live
    const out = makePastWorld(game, strict, hidesServerFields, blocks)
    const { drawn } = seen
    this.#drawn = out
    seen.drawn = (entity) =>
      (entity.ints === this.#live.ints &&
        this.#seenRider(entity, seen.moment, this.#policy.seatOf(seen.viewer), out)) ||
      drawn(entity)
  }

  /** Undefined if the client in `seat` draws by `parentRef` alone. A journal has the result of each tick that needs them. */
  #historiesFor(seat: number): ParentHistories | undefined {
    const { isReplayed, drawsPast } = this.inputs
    return isReplayed || drawsPast?.[seat] === 1 ? undefined : this.keptHistories(seat)
  }

  protected keptHistories(_seat: number): ParentHistories | undefined {
    return this.#policy.historiesOf(this.#live)
  }

  #rewind(view: RewoundWorld, live: World, seat: number): void {
    const policy = this.#policy
    const seen = view.moment
    const histories = this.#historiesFor(seat)
    this.#takeAhead(policy.linksOf(seen), seen, seat)
    this.#takeAhead(policy.linksOf(live), seen, seat)
    seen.adopt()
    const links = policy.linksOf(seen)
    // A former parent may be a child itself, and come later in the list.
    if (histories !== undefined) this.#placeAll(view, links, seat, undefined)
    this.#placeAll(view, links, seat, histories)
  }

  #placeAll(view: RewoundWorld, links: WorldHierarchy, seat: number, histories: ParentHistories | undefined): void {
    const policy = this.#policy
    const live = this.#live
    const seen = view.moment
    const count = links.listAttachable(histories !== undefined)
    for (let n = 0; n < count; n++) {
      const at = links.attachable[n] as number
      const kind = policy.schema.kindAt(at)
      const entity = live.table(kind.type.index).get(links.idAt(at))
      const isAhead = entity !== undefined && policy.isAhead(entity, seat, live)
      if (links.depths[at] !== 0 && (isAhead || !policy.put(seen, links, at, policy.played)))
        policy.put(seen, links, at, live)
      if (histories === undefined || isAhead) continue
      this.#slides.tick = view.tick
      if (this.#slides.add(histories.past, kind, seen.ints, at - kind.first, policy.played, seen, this.#takeParent))
        this.inputs.isRepeatable = false
    }
  }

  /** A predicted parent that has no children at the moment is still at the time of playback. */
  readonly #takeParent = (id: number): undefined => {
    const seen = (this.#view as RewoundWorld).moment
    const kind = this.#policy.schema.kindOf(seen.ints, id)
    if (kind === undefined || !this.#liveIfAhead(id)) return
    this.#take(kind, id, seen, this.#seat)
    this.inputs.isRepeatable = false
  }

  readonly #liveIfAhead = (id: number): Int32Array | undefined => {
    const parent = this.#live.find(id)
    return parent && this.#policy.isRootAhead(parent, this.#seat, this.#live) ? this.#live.ints : undefined
  }

  /** Of the parents and children in `links`, takes those from the live world that the screen drew in the present. */
  #takeAhead(links: WorldHierarchy, seen: World, seat: number): void {
    for (let n = 0; n < 2 * links.count; n++) {
      const child = links.children[n >> 1] as number
      const at = n % 2 === 0 ? child : (links.parents[child] as number)
      this.#take(this.#policy.schema.kindAt(at), links.idAt(at), seen, seat)
    }
  }

  #take(kind: HierarchyType, id: number, seen: World, seat: number): void {
    const live = this.#live
    const view = live.table(kind.type.index).get(id)
    const row = rowIn(kind, seen.ints, id)
    if (view === undefined || row < 0 || !this.#policy.isAhead(view, seat, live)) return
    copyRow(kind.type, live.ints, view.row, seen.ints, row)
    if (this.#policy.seatOf(view) !== seat) this.rewindToFrame(kind, view, seen, row)
  }

  /** The screen's present lay between its playback and this tick. */
  protected rewindToFrame(kind: HierarchyType, view: View, seen: World, row: number): void {
    const live = this.#live
    const { played } = this.#policy
    const back =
      (live.game.inputDelayTicks + this.frameTicks) / Math.max(1, live.tick - (this.#view as RewoundWorld).tick)
    lerpRow(kind.type, live.ints, view.row, played, row, Math.round(Math.min(1, back) * FRACTION_ONE), seen.ints, row)
  }

  /** If the viewer's family is in the present, moves it so that the viewer is where its screen drew it. */
  #align(viewer: View, { moment: seen, drawn: drawnOf }: RewoundWorld, seat: number): void {
    const live = this.#live
    const liveLinks = this.#policy.linksOf(live)
    const liveAt = liveLinks.indexOf(viewer)
    if (liveLinks.isLinked[liveAt] !== 1 || !this.#policy.isRootAhead(viewer, seat, live)) return
    const kind = this.#policy.schema.kindAt(liveAt)
    const row = rowIn(kind, seen.ints, viewer.id)
    if (row < 0) return
    const drawn = drawnOf(viewer)
    kind.pose.read(seen.ints, row, false, this.#poseDelta.from)
    kind.pose.read(drawn.ints, drawn.row, false, this.#poseDelta.to)
    const links = this.#policy.linksOf(seen)
    const root = links.rootOf(kind.first + row)
    for (let n = -1; n < links.count; n++) {
      const at = n < 0 ? root : (links.children[n] as number)
      const { pose, first } = this.#policy.schema.kindAt(at)
      if (links.rootOf(at) === root)
        pose.follow(kind.pose, seen.ints, at - first, this.#poseDelta, seen.ints, at - first)
    }
    invalidateSpatialIndex(seen)
  }

  /** Like `#seenChild`, but also for an entity that has jumped off its parent, or still slides. */
  #seenRider(entity: View, seen: World, seat: number, out: World): View | undefined {
    const live = this.#live
    const child = this.#seenChild(entity, seen, seat, out)
    const history = this.#historiesFor(seat)?.present
    const at = this.#policy.linksOf(live).indexOf(entity)
    if (history?.of(entity.id) === undefined || seen === live || at < 0) return child
    const kind = this.#policy.schema.kindAt(at)
    if (child === undefined) copyRow(kind.type, live.ints, entity.row, out.ints, entity.row)
    this.#slides.tick = live.tick - live.game.inputDelayTicks - this.frameTicks
    if (!this.#slides.add(history, kind, out.ints, entity.row, live.ints, seen, this.#liveIfAhead)) return child
    this.inputs.isRepeatable = false
    return out.table(kind.type.index).viewAt(entity.row)
  }

  /** A child of the live world as it stands on its parent in `seen`, in a row of `out`. Undefined if it needs no other place. */
  #seenChild(entity: View, seen: World, seat: number, out: World): View | undefined {
    const live = this.#live
    const links = this.#policy.linksOf(live)
    const at = links.indexOf(entity)
    if (at < 0 || links.depths[at] === 0 || seen === live) return undefined
    const parentAt = links.parents[at] as number
    // In the present, the client says exactly where it drew the entity.
    if (this.#policy.isRootAhead(entity, seat, live)) return undefined
    const child = this.#policy.schema.kindAt(at)
    const parent = this.#policy.schema.kindAt(parentAt)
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

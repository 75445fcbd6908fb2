/** Lag compensation: puts the children of a rewound world on their parents, as the shooter's screen did. */
import { makePastWorld, type SeenWorld } from '../sim/lag-compensation/seen-world.ts'
import type { StepObserver } from '../sim/step-observer.ts'
import type { TickInputs } from '../sim/tick-inputs.ts'
import { FRACTION_ONE, mixRow } from '../world/interpolate.ts'
import { copyRow } from '../world/rows.ts'
import { discardPlaces, type View, type World } from '../world/world.ts'
import { FRAME_TICKS } from './display.ts'
import { type Kind, refOf, rowIn } from './family.ts'
import type { ParentHistories } from './parent-history.ts'
import { Move } from './pose.ts'
import type { Relations } from './relations.ts'
import { RewoundSlides } from './rewound-slides.ts'
import type { WorldLinks } from './world-links.ts'

export class SeenChildren implements StepObserver {
  readonly #relations: Relations
  readonly #live: World
  readonly #inputs: TickInputs
  readonly #slides: RewoundSlides
  readonly #move = new Move()
  /** Has the entity that `seen.self` returns. Made for the first rewind. */
  #drawn: World | undefined
  /** `loads` of the rewound world when its children were placed. Steps with the same view share that world. */
  #loads = -1
  /** The view that was rewound last, and its seat. */
  #view: SeenWorld | undefined
  #seat = 0

  constructor(relations: Relations, live: World, inputs: TickInputs) {
    this.#inputs = inputs
    this.#slides = new RewoundSlides(relations.family)
    this.#relations = relations
    this.#live = live
  }

  rewound(seen: SeenWorld): SeenWorld {
    const { moment, viewer } = seen
    const live = this.#live
    if (moment === live) return seen
    const seat = this.#relations.seatOf(viewer)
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

  #drawChildren(seen: SeenWorld): void {
    const { game, strict, hidesServerFields, blocks } = this.#live
    const out = makePastWorld(game, strict, hidesServerFields, blocks)
    const { drawn } = seen
    this.#drawn = out
    seen.drawn = (entity) =>
      (entity.ints === this.#live.ints &&
        this.#seenRider(entity, seen.moment, this.#relations.seatOf(seen.viewer), out)) ||
      drawn(entity)
  }

  /** Undefined if the client in `seat` draws by `parentRef` alone. A journal has the result of each tick that needs them. */
  #historiesFor(seat: number): ParentHistories | undefined {
    const { isReplayed, drawsPast } = this.#inputs
    return isReplayed || drawsPast?.[seat] === 1 ? undefined : this.#relations.historiesOf(this.#live)
  }

  #rewind(view: SeenWorld, live: World, seat: number): void {
    const relations = this.#relations
    const seen = view.moment
    const histories = this.#historiesFor(seat)
    this.#takeAhead(relations.linksOf(seen), seen, seat)
    this.#takeAhead(relations.linksOf(live), seen, seat)
    seen.adopt()
    const links = relations.linksOf(seen)
    const count = links.listAttachable(histories !== undefined)
    for (let n = 0; n < count; n++) {
      const at = links.attachable[n] as number
      const kind = relations.family.kindAt(at)
      const entity = live.table(kind.type.index).get(links.idAt(at))
      const isAhead = entity !== undefined && relations.isAhead(entity, seat, live)
      if (links.depths[at] !== 0 && (isAhead || !relations.put(seen, links, at, relations.played)))
        relations.put(seen, links, at, live)
      if (histories === undefined || isAhead) continue
      this.#slides.tick = view.tick
      if (this.#slides.add(histories.past, kind, seen.ints, at - kind.first, relations.played, seen, this.#takeParent))
        this.#inputs.isRepeatable = false
    }
  }

  /** A predicted parent that has no children at the moment is still at the time of playback. */
  readonly #takeParent = (id: number): undefined => {
    const seen = (this.#view as SeenWorld).moment
    const kind = this.#relations.family.kindOf(seen.ints, id)
    if (kind === undefined || !this.#liveIfAhead(id)) return
    this.#take(kind, id, seen, this.#seat)
    this.#inputs.isRepeatable = false
  }

  readonly #liveIfAhead = (id: number): Int32Array | undefined => {
    const parent = this.#live.find(id)
    return parent && this.#relations.isRootAhead(parent, this.#seat, this.#live) ? this.#live.ints : undefined
  }

  /** Of the parents and children in `links`, takes those from the live world that the screen drew in the present. */
  #takeAhead(links: WorldLinks, seen: World, seat: number): void {
    for (let n = 0; n < 2 * links.count; n++) {
      const child = links.children[n >> 1] as number
      const at = n % 2 === 0 ? child : (links.parents[child] as number)
      this.#take(this.#relations.family.kindAt(at), links.idAt(at), seen, seat)
    }
  }

  #take(kind: Kind, id: number, seen: World, seat: number): void {
    const live = this.#live
    const { defaults, inputDelayTicks } = live.game
    const { played } = this.#relations
    const view = live.table(kind.type.index).get(id)
    const row = rowIn(kind, seen.ints, id)
    if (view === undefined || row < 0 || !this.#relations.isAhead(view, seat, live)) return
    copyRow(kind.type, live.ints, view.row, seen.ints, row)
    if (!defaults.steadyRiders || this.#relations.seatOf(view) === seat) return
    // The screen's present lay between its playback and this tick.
    const back = (inputDelayTicks + FRAME_TICKS) / Math.max(1, live.tick - (this.#view as SeenWorld).tick)
    mixRow(kind.type, live.ints, view.row, played, row, Math.round(Math.min(1, back) * FRACTION_ONE), seen.ints, row)
  }

  /** If the viewer's family is in the present, moves it so that the viewer is where its screen drew it. */
  #align(viewer: View, { moment: seen, drawn: drawnOf }: SeenWorld, seat: number): void {
    const live = this.#live
    const liveLinks = this.#relations.linksOf(live)
    const liveAt = liveLinks.indexOf(viewer)
    if (liveLinks.isLinked[liveAt] !== 1 || !this.#relations.isRootAhead(viewer, seat, live)) return
    const kind = this.#relations.family.kindAt(liveAt)
    const row = rowIn(kind, seen.ints, viewer.id)
    if (row < 0) return
    const drawn = drawnOf(viewer)
    kind.pose.read(seen.ints, row, false, this.#move.from)
    kind.pose.read(drawn.ints, drawn.row, false, this.#move.to)
    const links = this.#relations.linksOf(seen)
    const root = links.rootOf(kind.first + row)
    for (let n = -1; n < links.count; n++) {
      const at = n < 0 ? root : (links.children[n] as number)
      const { pose, first } = this.#relations.family.kindAt(at)
      if (links.rootOf(at) === root) pose.follow(kind.pose, seen.ints, at - first, this.#move, seen.ints, at - first)
    }
    discardPlaces(seen)
  }

  /** Like `#seenChild`, but also for an entity that has jumped off its parent, or still slides. */
  #seenRider(entity: View, seen: World, seat: number, out: World): View | undefined {
    const live = this.#live
    const child = this.#seenChild(entity, seen, seat, out)
    const history = this.#historiesFor(seat)?.present
    const at = this.#relations.linksOf(live).indexOf(entity)
    if (history?.of(entity.id) === undefined || seen === live || at < 0) return child
    const kind = this.#relations.family.kindAt(at)
    if (child === undefined) copyRow(kind.type, live.ints, entity.row, out.ints, entity.row)
    this.#slides.tick = live.tick - live.game.inputDelayTicks
    if (!this.#slides.add(history, kind, out.ints, entity.row, live.ints, seen, this.#liveIfAhead)) return child
    this.#inputs.isRepeatable = false
    return out.table(kind.type.index).viewAt(entity.row)
  }

  /** A child of the live world as it stands on its parent in `seen`, in a row of `out`. Undefined if it needs no other place. */
  #seenChild(entity: View, seen: World, seat: number, out: World): View | undefined {
    const live = this.#live
    const links = this.#relations.linksOf(live)
    const at = links.indexOf(entity)
    if (at < 0 || links.depths[at] === 0 || seen === live) return undefined
    const parentAt = links.parents[at] as number
    // In the present, the client says exactly where it drew the entity.
    if (this.#relations.isRootAhead(entity, seat, live)) return undefined
    const child = this.#relations.family.kindAt(at)
    const parent = this.#relations.family.kindAt(parentAt)
    const parentRow = rowIn(parent, seen.ints, links.idAt(parentAt))
    const ref = refOf(child, live.ints, entity.row)
    if (parentRow < 0 || ref === undefined) return undefined
    parent.pose.read(live.ints, parentAt - parent.first, ref.turns, this.#move.from)
    parent.pose.read(seen.ints, parentRow, ref.turns, this.#move.to)
    copyRow(child.type, live.ints, entity.row, out.ints, entity.row)
    child.pose.follow(parent.pose, live.ints, entity.row, this.#move, out.ints, entity.row)
    return out.table(child.type.index).viewAt(entity.row)
  }
}

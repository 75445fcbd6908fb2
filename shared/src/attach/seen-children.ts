/** Lag compensation: puts the children of a rewound world on their parents, as the shooter's screen did. */
import { makePastWorld, type SeenWorld } from '../sim/seen-world.ts'
import type { StepObserver } from '../sim/step-observer.ts'
import { copyRow } from '../world/rows.ts'
import { discardPlaces, type View, type World } from '../world/world.ts'
import { refOf, rowIn } from './family.ts'
import { Move } from './pose.ts'
import type { Relations } from './relations.ts'
import type { WorldLinks } from './world-links.ts'

export class SeenChildren implements StepObserver {
  readonly #relations: Relations
  readonly #live: World
  readonly #move = new Move()
  /** Has the entity that `seen.self` returns. Made for the first rewind. */
  #drawn: World | undefined
  /** `loads` of the rewound world when its children were placed. Steps with the same view share that world. */
  #loads = -1

  constructor(relations: Relations, live: World) {
    this.#relations = relations
    this.#live = live
  }

  rewound(seen: SeenWorld): SeenWorld {
    const { moment, viewer } = seen
    const live = this.#live
    if (moment === live) return seen
    const seat = this.#relations.seatOf(viewer)
    if (this.#drawn === undefined) this.#drawChildren(seen)
    if (this.#loads !== moment.loads) {
      this.#rewind(moment, live, seat)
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
        this.#seenChild(entity, seen.moment, this.#relations.seatOf(seen.viewer), out)) ||
      drawn(entity)
  }

  #rewind(seen: World, live: World, seat: number): void {
    this.#takeAhead(this.#relations.linksOf(seen), seen, live, seat)
    this.#takeAhead(this.#relations.linksOf(live), seen, live, seat)
    seen.adopt()
    const links = this.#relations.linksOf(seen)
    for (let n = 0; n < links.count; n++) {
      const at = links.children[n] as number
      const view = live.table(this.#relations.family.kindAt(at).type.index).get(links.idAt(at))
      const isAhead = view !== undefined && this.#relations.isAhead(view, seat, live)
      if (isAhead || !this.#relations.put(seen, links, at, this.#relations.played))
        this.#relations.put(seen, links, at, live)
    }
  }

  /** Of the parents and children in `links`, copies those from `live` that the screen drew in the present. */
  #takeAhead(links: WorldLinks, seen: World, live: World, seat: number): void {
    for (let n = 0; n < 2 * links.count; n++) {
      const child = links.children[n >> 1] as number
      const at = n % 2 === 0 ? child : (links.parents[child] as number)
      const kind = this.#relations.family.kindAt(at)
      const view = live.table(kind.type.index).get(links.idAt(at))
      const row = rowIn(kind, seen.ints, links.idAt(at))
      if (view !== undefined && row >= 0 && this.#relations.isAhead(view, seat, live))
        copyRow(kind.type, live.ints, view.row, seen.ints, row)
    }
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

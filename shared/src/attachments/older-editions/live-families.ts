/**
 * Up to edition 3, lag compensation leaves predicted entities at the view stamp. Only parents and children are corrected,
 * from the running tick.
 */
import type { RewoundWorld } from '../../sim/lag-compensation/rewound-world.ts'
import { copyRow } from '../../world/entity-rows.ts'
import { FRACTION_ONE, lerpRow } from '../../world/interpolation.ts'
import type { View, World } from '../../world/world.ts'
import { ChildLagCompensation } from '../child-lag-compensation.ts'
import { type HierarchyType, rowIn } from '../hierarchy-schema.ts'
import type { ParentHistories } from '../parent-history.ts'
import type { WorldHierarchy } from '../world-hierarchy.ts'

export class LiveFamilyLagCompensation extends ChildLagCompensation {
  protected override placeChildren(view: RewoundWorld): void {
    this.#takeAhead(this.policy.linksOf(view.moment))
    this.#takeAhead(this.policy.linksOf(this.live))
    view.moment.adopt()
    const histories = this.historiesFor(this.seat)
    const links = this.policy.linksOf(view.moment)
    // A former parent may be a child itself, and come later in the list. So fades need a second pass.
    for (let n = 0; n < links.count; n++) this.#place(view, links, links.children[n] as number, undefined)
    const count = histories === undefined ? 0 : links.listAttachable(true)
    for (let n = 0; n < count; n++) this.#place(view, links, links.attachable[n] as number, histories)
  }

  #place(view: RewoundWorld, links: WorldHierarchy, at: number, histories: ParentHistories | undefined): void {
    const { policy, live, slides } = this
    const seen = view.moment
    const kind = policy.schema.kindAt(at)
    const entity = live.table(kind.type.index).get(links.idAt(at))
    const isAhead = entity !== undefined && policy.isAhead(entity, this.seat, live)
    if (links.depths[at] !== 0 && (isAhead || !policy.put(seen, links, at, policy.played)))
      policy.put(seen, links, at, live)
    if (histories === undefined || isAhead) return
    slides.tick = view.tick
    if (slides.add(histories.past, kind, seen.ints, at - kind.first, policy.played, seen, this.#takeParent))
      this.inputs.isRepeatable = false
  }

  /** A predicted parent that has no children at the moment is still at the time of playback. */
  readonly #takeParent = (id: number): undefined => {
    const kind = this.policy.schema.kindOf((this.view as RewoundWorld).moment.ints, id)
    if (kind === undefined || !this.liveIfAhead(id)) return
    this.#take(kind, id)
    this.inputs.isRepeatable = false
  }

  /** Takes those parents and children from the live world that the screen drew in the present. */
  #takeAhead(links: WorldHierarchy): void {
    for (let n = 0; n < 2 * links.count; n++) {
      const child = links.children[n >> 1] as number
      const at = n % 2 === 0 ? child : (links.parents[child] as number)
      this.#take(this.policy.schema.kindAt(at), links.idAt(at))
    }
  }

  #take(kind: HierarchyType, id: number): void {
    const { live, policy, seat } = this
    const seen = (this.view as RewoundWorld).moment
    const entity = live.table(kind.type.index).get(id)
    const row = rowIn(kind, seen.ints, id)
    if (entity === undefined || row < 0 || !policy.isAhead(entity, seat, live)) return
    copyRow(kind.type, live.ints, entity.row, seen.ints, row)
    kind.type.timers?.advanceRow(seen.ints, row, live.tick, 0)
    if (policy.seatOf(entity) !== seat) this.rewindToFrame(kind, entity, seen, row)
  }

  /** The screen's present lay between its playback and this tick. */
  protected rewindToFrame(kind: HierarchyType, entity: View, seen: World, row: number): void {
    const { live } = this
    const back =
      (live.game.inputDelayTicks + this.frameTicks) / Math.max(1, live.tick - (this.view as RewoundWorld).tick)
    const fraction = Math.round(Math.min(1, back) * FRACTION_ONE)
    lerpRow(kind.type, live.ints, entity.row, this.policy.played, row, fraction, seen.ints, row)
  }
}

/** The attachments of editions 1 to 3, as far as a replay needs them. */
import { AttachmentSystem } from '../../attachments/attachment-system.ts'
import { ChildLagCompensation } from '../../attachments/child-lag-compensation.ts'
import { type HierarchyType, rowIn } from '../../attachments/hierarchy-schema.ts'
import { FRAME_TICKS } from '../../attachments/render-frame-api.ts'
import { TransformPropagator } from '../../attachments/transform-propagator.ts'
import type { WorldHierarchy } from '../../attachments/world-hierarchy.ts'
import type { RewoundWorld } from '../../sim/lag-compensation/rewound-world.ts'
import type { Simulation } from '../../sim/simulation.ts'
import { copyRow } from '../../world/entity-rows.ts'
import { FRACTION_ONE, lerpRow } from '../../world/interpolation.ts'

/** Edition 3. */
export class LiveFamilyAttachments extends AttachmentSystem {
  override carrierFor({ world, context, inputs }: Simulation): TransformPropagator {
    context.observers.push(new LiveFamilyLagCompensation(this, world, inputs))
    return new TransformPropagator(this.schema, world, this.linksOf(world), undefined)
  }
}

/** Editions 1 and 2 round each turn of a child by itself, and take the running tick for the screen's present. */
export class DriftingAttachments extends AttachmentSystem {
  override carrierFor({ world, context, inputs }: Simulation): TransformPropagator {
    const rewind = new LiveFamilyLagCompensation(this, world, inputs)
    rewind.rewindsToFrame = false
    context.observers.push(rewind)
    const propagator = new TransformPropagator(this.schema, world, this.linksOf(world), undefined)
    propagator.poseDelta.isReversible = propagator.poseDelta.keepsSign = false
    return propagator
  }
}

/** Copies the parents and children that the shooter predicted from the live world. Other entities stay rewound. */
class LiveFamilyLagCompensation extends ChildLagCompensation {
  /** If true, others' entities are where the screen's present had them: between its playback and the running tick. */
  rewindsToFrame = true

  protected override placeChildren(view: RewoundWorld, seat: number): void {
    const { policy, live } = this
    const seen = view.moment
    this.#takeFamilies(view, seat, policy.linksOf(seen))
    this.#takeFamilies(view, seat, policy.linksOf(live))
    seen.adopt()
    const links = policy.linksOf(seen)
    for (let n = 0; n < links.count; n++) {
      const at = links.children[n] as number
      const entity = live.table(policy.schema.kindAt(at).type.index).get(links.idAt(at))
      const isAhead = entity !== undefined && policy.isAhead(entity, seat, live)
      if (links.depths[at] !== 0 && (isAhead || !policy.put(seen, links, at, policy.played)))
        policy.put(seen, links, at, live)
    }
  }

  #takeFamilies(view: RewoundWorld, seat: number, links: WorldHierarchy): void {
    for (let n = 0; n < links.count; n++) {
      const child = links.children[n] as number
      for (const at of [child, links.parents[child] as number])
        this.#take(view, seat, this.policy.schema.kindAt(at), links.idAt(at))
    }
  }

  #take({ moment: seen, tick }: RewoundWorld, seat: number, kind: HierarchyType, id: number): void {
    const { live, policy } = this
    const { type } = kind
    const entity = live.table(type.index).get(id)
    const row = rowIn(kind, seen.ints, id)
    if (entity === undefined || row < 0 || !policy.isAhead(entity, seat, live)) return
    copyRow(type, live.ints, entity.row, seen.ints, row)
    type.timers?.advanceRow(seen.ints, row, live.tick, 0)
    if (!this.rewindsToFrame || policy.seatOf(entity) === seat) return
    const back = (live.game.inputDelayTicks + FRAME_TICKS) / Math.max(1, live.tick - tick)
    const fraction = Math.round(Math.min(1, back) * FRACTION_ONE)
    lerpRow(type, live.ints, entity.row, policy.played, row, fraction, seen.ints, row)
  }
}

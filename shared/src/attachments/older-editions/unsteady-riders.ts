/**
 * The attachments of editions 1 and 2. A child drifts on a turning parent, a jump is not relative to the parent, and only
 * a player's character slides onto one.
 */
import { exp } from '../../math/exponential.ts'
import type { Simulation } from '../../sim/simulation.ts'
import type { TickInputs } from '../../sim/tick-inputs.ts'
import type { World } from '../../world/world.ts'
import { AttachmentSystem } from '../attachment-system.ts'
import { type HierarchySchema, type HierarchyType, parentIdOf } from '../hierarchy-schema.ts'
import { MovingPlatformOffsets } from '../moving-platform-offsets.ts'
import { type ParentHistories, ParentHistory, SINCE } from '../parent-history.ts'
import { MAX_SLIDE_MS, SLIDE_MS } from '../platform-rider-poses.ts'
import { TransformPropagator } from '../transform-propagator.ts'
import type { WorldHierarchy } from '../world-hierarchy.ts'
import { LiveFamilyLagCompensation } from './live-families.ts'
import { RoundingDriftWarning } from './rounding-drift-warning.ts'

export class UnsteadyAttachments extends AttachmentSystem {
  protected override readonly History = HistoryWithoutJumps

  override carrierFor({ world, context, inputs }: Simulation): TransformPropagator {
    const characters = this.schema.attachable.filter(({ grounded }) => grounded !== undefined)
    const histories =
      context.predicting || characters.length === 0 ? undefined : this.startHistories(characters, world.game)
    context.observers.push(new BoardingLagCompensation(this, world, inputs, histories))
    return new DriftingPropagator(this.schema, world, this.linksOf(world), histories)
  }

  /** Screens and kill cams draw by `parentRef` alone. Only the server's lag compensation has histories. */
  override keepHistories(): undefined {
    return undefined
  }

  /** Lag compensation repeats only the slides of owned characters. */
  override snaps(links: WorldHierarchy, at: number): boolean {
    return this.schema.kindAt(at).grounded === undefined || links.ownerAt(at) === 0
  }

  /** A character stays grounded until the snapshot that has it in the air. */
  protected override takeOff(): void {}
}

class HistoryWithoutJumps extends ParentHistory {
  protected override keepsParent(): boolean {
    return false
  }
}

class DriftingPropagator extends TransformPropagator {
  readonly #warning: RoundingDriftWarning | undefined

  constructor(schema: HierarchySchema, world: World, links: WorldHierarchy, histories: ParentHistories | undefined) {
    super(schema, world, links, histories)
    this.poseDelta.isReversible = this.poseDelta.keepsSign = false
    if (world.strict && !world.hidesServerFields) this.#warning = new RoundingDriftWarning(schema.total)
  }

  protected override onPlaced(child: HierarchyType, row: number): void {
    this.#warning?.reset(child, row)
  }

  protected override beforeFollow(child: HierarchyType, parent: HierarchyType, ints: Int32Array, row: number): void {
    this.#warning?.look(child, parent, ints, row, this.poseDelta)
  }
}

/** Takes what a screen predicts from the live tick, and repeats the slide onto a parent. */
class BoardingLagCompensation extends LiveFamilyLagCompensation {
  protected override readonly frameTicks = 0
  readonly #histories: ParentHistories | undefined

  constructor(system: AttachmentSystem, live: World, inputs: TickInputs, histories: ParentHistories | undefined) {
    super(system, live, inputs, new BoardingOffsets(system.schema))
    this.#histories = histories
  }

  /** Clients up to 0.5.0 do not slide. */
  protected override keptHistories(seat: number): ParentHistories | undefined {
    return this.inputs.slides?.[seat] === 1 ? this.#histories : undefined
  }

  protected override rewindToFrame(): void {}
}

class BoardingOffsets extends MovingPlatformOffsets {
  override add(
    history: ParentHistory,
    kind: HierarchyType,
    out: Int32Array,
    row: number,
    own: Int32Array,
    shown: World,
    elsewhere?: (parent: number) => Int32Array | undefined,
  ): boolean {
    return parentIdOf(kind, out, row) !== 0 && super.add(history, kind, out, row, own, shown, elsewhere)
  }

  protected override fadeIn(
    spans: Int32Array,
    at: number,
    _interval: number,
    _kind: HierarchyType,
    { game }: World,
  ): void {
    // The screen's slide begins with the first frame of the span, on average half a tick late.
    const ageMs = Math.max(0, this.tick - (spans[at + SINCE] as number) - 0.5) * (1000 / game.tickRate)
    this.progress[0] = this.progress[1] = ageMs > MAX_SLIDE_MS ? 1 : 1 - exp(-ageMs / SLIDE_MS)
  }
}

/**
 * A server's `ctx.seenBy`. It gives the results of `LagCompensation`, but rewinds a table only when a step reads it, and for a
 * ray or a circle only the entities near it. Clients rewind only for themselves, and do not load this code.
 */
import type { HierarchyPredictionPolicy } from '../attachments/hierarchy-prediction-policy.ts'
import type { Attachments } from '../game/attachments.ts'
import { entityAtShotOrigin } from '../sim/lag-compensation/entity-at-shot-origin.ts'
import {
  makePastWorld,
  RewoundWorld,
  type SeatViews,
  type SnapshotSource,
} from '../sim/lag-compensation/rewound-world.ts'
import { type NearLagCompensator, nearPredictionOf } from '../sim/near-prediction.ts'
import type { Simulation } from '../sim/simulation.ts'
import { STAMP_WIDTH } from '../sim/tick-inputs.ts'
import type { View } from '../world/entity-view.ts'
import { FRACTION_ONE } from '../world/interpolation.ts'
import { LazyHitFinder } from './lazy-hit-finder.ts'
import { LazyRewoundTables } from './lazy-rewound-tables.ts'
import { rewindAttachments } from './rewind-attachments.ts'

const NO_STEP = -2

export class LazyLagCompensation {
  readonly #sim: Simulation
  readonly #tables: LazyRewoundTables
  readonly #seen: RewoundWorld
  readonly #finder: LazyHitFinder | undefined
  /** `seen.world`. */
  readonly #byName = {}
  /** For each type, the entity whose step has last read its table. That step may hold the table over its next `seenBy`. */
  readonly #readers: Int32Array
  #near: NearLagCompensator | undefined
  #isCurrent = false

  constructor(sim: Simulation, history: SnapshotSource) {
    const { game, world: live, inputs, context } = sim
    const past = makePastWorld(game, live.strict, false, live.blocks)
    let drawn: typeof past | undefined
    const drawnOf = (entity: View) => {
      drawn ??= makePastWorld(game, live.strict, false, live.blocks)
      return entityAtShotOrigin(entity, live, inputs, drawn)
    }
    this.#sim = sim
    this.#tables = new LazyRewoundTables(past, history)
    this.#readers = new Int32Array(game.entities.length).fill(NO_STEP)
    this.#seen = new RewoundWorld(past, context, drawnOf, context.observers, inputs, live)
    this.#finder = this.#seen.finder && new LazyHitFinder(this.#seen.finder, this.#tables)
    this.#seen.finder = this.#finder
    past.rewindTable = (index) => this.#read(index)
    for (const { name, index } of game.entities) {
      const table = past.byName[name]
      const get = () => {
        this.#read(index)
        return table
      }
      Object.defineProperty(this.#byName, name, { get, enumerable: true })
    }
  }

  /** Call this when a tick begins. */
  forget(): void {
    this.#isCurrent = false
    for (let index = 0; index < this.#readers.length; index++) this.#readers[index] = NO_STEP
  }

  /** Call this if a stored snapshot is written again. */
  snapshotChanged(tick: number): void {
    this.#finder?.forget(tick)
  }

  seenBy(owner: number, views: SeatViews | undefined): RewoundWorld {
    const seen = this.#seen
    if (this.#open(owner, views)) {
      const { stamp, world } = this.#tables
      const older = stamp[0] as number
      seen.tick = older + (((stamp[1] as number) - older || FRACTION_ONE) * (stamp[2] as number)) / FRACTION_ONE
      seen.moment = world
      seen.world = this.#byName
    } else {
      seen.tick = this.#sim.world.tick
      seen.show(this.#sim.world)
    }
    return seen
  }

  /** Game code may have kept `seen.world` for so long that its snapshots are gone. */
  #read(index: number): void {
    const tables = this.#tables
    this.#readers[index] = this.#sim.context.entityId
    if (this.#isCurrent || (tables.snapshot(0) && tables.snapshot(1))) tables.fill(index)
  }

  /** Returns false if the input has no view stamp, or if its snapshots are no longer stored. */
  #open(owner: number, views: SeatViews | undefined): boolean {
    const { game, world: live, inputs } = this.#sim
    const tables = this.#tables
    const { stamp } = tables
    const older = inputs.stamps[owner * STAMP_WIDTH] ?? -1
    const newer = inputs.stamps[owner * STAMP_WIDTH + 1] ?? -1
    const fraction = inputs.stamps[owner * STAMP_WIDTH + 2] ?? 0
    if (older < 0) return false
    const seat = views === undefined && game.predict !== 'near' && !game.attachments && !live.riders ? 0 : owner
    const lifetimes = inputs.lifetimesOf(owner)
    const isSameViewer = tables.seat === seat && tables.world.lifetimes === lifetimes
    if (this.#isCurrent && isSameViewer && stamp[0] === older && stamp[1] === newer && stamp[2] === fraction)
      return true
    const isInQuery = this.#finder?.leaveView() === true
    const source = views?.of(seat) ?? tables.history
    const first = source.find(older)
    if (first === undefined || source.find(newer) === undefined) return false
    this.#isCurrent = true
    tables.seat = seat
    tables.views = views
    stamp[0] = older
    stamp[1] = newer
    stamp[2] = fraction
    tables.world.lifetimes = lifetimes
    tables.world.level = live.level
    tables.world.physicsRevision = live.physicsRevision
    tables.empty(first)
    this.#fillAtOnce(isInQuery)
    return true
  }

  /** Children, near bodies and riders depend on the present, which the step goes on to change. So they cannot wait. */
  #fillAtOnce(isInQuery: boolean): void {
    const { game, world: live, inputs, context } = this.#sim
    const tables = this.#tables
    const { world, seat, stamp } = tables
    const isNear = game.predict === 'near'
    if (game.attachments) rewindAttachments(tables, live, game.attachments as Attachments & HierarchyPredictionPolicy)
    for (let index = 0; index < game.entities.length; index++) {
      const isMoved = (isNear && game.physics?.bodies[index] !== undefined) || live.riders?.carries(index)
      const isHeld = this.#readers[index] === context.entityId || (isInQuery && game.entities[index]?.hitbox)
      if (isMoved || isHeld) tables.complete(index)
    }
    game.attachments?.keepPlayback(world)
    if (isNear) {
      this.#near ??= nearPredictionOf(game)?.hitsFor(game)
      this.#near?.show(world, seat, stamp, tables.history, live, inputs)
    }
    live.riders?.rewind(world, seat, stamp, inputs)
    for (let index = 0; index < game.entities.length; index++) if (!tables.isEmpty(index)) tables.fill(index)
  }
}

/**
 * A server's `ctx.seenBy`. It gives the results of `LagCompensation`, but rewinds a table only when a step reads it, and for a
 * ray or a circle only the entities near it. Clients rewind only for themselves, and do not load this code.
 */
import type { HierarchyPredictionPolicy } from '../attachments/hierarchy-prediction-policy.ts'
import type { Attachments } from '../game/attachments.ts'
import { entityAtShotOrigin } from '../sim/lag-compensation/entity-at-shot-origin.ts'
import {
  makePastWorld,
  type RewoundWorld,
  type SeatViews,
  type SnapshotSource,
} from '../sim/lag-compensation/rewound-world.ts'
import { SearchableWorld } from '../sim/lag-compensation/searchable-world.ts'
import type { Simulation } from '../sim/simulation.ts'
import type { View } from '../world/entity-view.ts'
import { LazyHitFinder } from './lazy-hit-finder.ts'
import { LazyRewoundTables } from './lazy-rewound-tables.ts'
import { rewindAttachments } from './rewind-attachments.ts'
import { ServerSeenFrame } from './server-seen-frame.ts'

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

  constructor(sim: Simulation, history: SnapshotSource) {
    const { game, world: live, inputs, context } = sim
    const past = makePastWorld(game, live.strict, false, live.blocks)
    let drawn: typeof past | undefined
    const drawnOf = (entity: View) => {
      drawn ??= makePastWorld(game, live.strict, false, live.blocks)
      return entityAtShotOrigin(entity, live, inputs, drawn)
    }
    this.#sim = sim
    this.#tables = new LazyRewoundTables(past, history, new ServerSeenFrame(sim, history))
    this.#readers = new Int32Array(game.entities.length).fill(NO_STEP)
    this.#seen = new SearchableWorld(past, context, drawnOf, context.observers, inputs, live)
    this.#finder = this.#seen.finder && new LazyHitFinder(this.#seen.finder, this.#tables)
    this.#seen.finder = this.#finder && (live.sweep?.sweeping(this.#finder) ?? this.#finder)
    this.#seen.frame = this.#tables.frame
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
    this.#tables.frame.forget()
    for (let index = 0; index < this.#readers.length; index++) this.#readers[index] = NO_STEP
  }

  /** Call this if a stored snapshot is written again. */
  snapshotChanged(tick: number): void {
    this.#finder?.forget(tick)
  }

  seenBy(owner: number, views: SeatViews | undefined): RewoundWorld {
    const seen = this.#seen
    if (this.#open(owner, views)) {
      seen.tick = this.#tables.frame.viewTick
      seen.moment = this.#tables.world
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
    if (tables.frame.isCurrent || (tables.snapshot(0) && tables.snapshot(1))) tables.fill(index)
  }

  /** Returns false if the input has no view stamp, or if its snapshots are no longer stored. */
  #open(owner: number, views: SeatViews | undefined): boolean {
    const live = this.#sim.world
    const tables = this.#tables
    const state = tables.frame.open(owner, views, this.#finder)
    if (state !== 'new') return state === 'same'
    tables.world.lifetimes = tables.frame.lifetimes
    tables.world.level = live.level
    tables.world.physicsRevision = live.physicsRevision
    tables.empty(tables.snapshot(0))
    this.#fillAtOnce(this.#finder?.isInQuery === true)
    return true
  }

  /** Children, near bodies and riders depend on the present, which the step goes on to change. So they cannot wait. */
  #fillAtOnce(isInQuery: boolean): void {
    const { game, world: live, context } = this.#sim
    const tables = this.#tables
    const isNear = game.predict === 'near'
    if (game.attachments) rewindAttachments(tables, live, game.attachments as Attachments & HierarchyPredictionPolicy)
    for (let index = 0; index < game.entities.length; index++) {
      const isMoved = (isNear && game.physics?.bodies[index] !== undefined) || live.riders?.carries(index)
      const isHeld = this.#readers[index] === context.entityId || (isInQuery && game.entities[index]?.hitbox)
      if (isMoved || isHeld) tables.complete(index)
    }
    tables.frame.moveBodies(tables.world)
    for (let index = 0; index < game.entities.length; index++) if (!tables.isEmpty(index)) tables.fill(index)
  }
}

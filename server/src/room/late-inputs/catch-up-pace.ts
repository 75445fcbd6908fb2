/**
 * Decides how many late ticks a seat runs in one tick of the room. Code that compares positions in each tick must see the
 * seat's path. If the room has no such code, nothing could have caught the player, and all late ticks run at once.
 */
import { NEUTRAL_HOLD_MS, type Simulation } from '@tickmesh/shared/internal'
import type { UntypedRules } from '../api/check-rules.ts'
import type { OpenTicks } from './open-ticks.ts'
import type { SavedEntity } from './saved-entity.ts'
import { SeenPath } from './seen-path.ts'
import { SkippedPaths } from './skipped-paths.ts'
import { SweptQueries } from './swept-queries.ts'

/** What a late tick has spawned is mostly a bullet, which never goes back. So it needs only its last seen position. */
const MIN_TICKS = 2

export class CatchUpPace {
  readonly skipped: SkippedPaths
  private readonly sim: Simulation
  private readonly commands: { readonly hasUnpromptedCommands: boolean; readonly senderSeat: number }
  private readonly hasTickCode: boolean
  private readonly openTicks: number

  constructor(sim: Simulation, rules: UntypedRules, commands: CatchUpPace['commands'], maxWaitMs: number) {
    const { game } = sim
    this.sim = sim
    this.commands = commands
    this.skipped = new SkippedPaths(sim.context, commands)
    sim.world.sweep = new SweptQueries(sim.world, this.skipped)
    // A change of pace would tell that the first hidden trap or monster has begun to look.
    const hidesActors = rules.interest !== undefined && game.entities.filter(({ step }) => step).length > 1
    this.hasTickCode = hidesActors || Boolean(rules.onTick ?? game.step) || Object.keys(rules.timers ?? {}).length > 0
    this.openTicks = Math.ceil(((maxWaitMs + NEUTRAL_HOLD_MS) * game.tickRate) / 1000) + 2
  }

  /** True if code runs that may compare an entity's position. */
  get isWatched(): boolean {
    return this.hasTickCode || this.sim.context.hasLooked || this.commands.hasUnpromptedCommands
  }

  /** The room's present tick is open, and has changed the entity. */
  show(entity: SavedEntity, tick: number): void {
    if (this.isWatched) this.pathOf(entity, this.openTicks).show(tick)
  }

  /** The seat's entities have gone back to the end of `tick`. */
  start({ entities, count }: OpenTicks, tick: number): void {
    for (let i = 0; i < count && this.isWatched; i++) {
      const entity = entities[i] as SavedEntity
      const path = entity.seen ?? this.pathOf(entity, this.openTicks)
      path.start(Math.max(tick, entity.fromTick - 1))
    }
  }

  /** A late tick has spawned the entity. */
  spawned(entity: SavedEntity, tick: number): void {
    if (this.isWatched) this.pathOf(entity, MIN_TICKS).begin(tick)
  }

  /** Call this after each late tick. Returns false if other code must see the seat's entities before they go on. */
  mayGoOn({ entities, count, seat }: OpenTicks, tick: number): boolean {
    let mayGoOn = true
    for (let i = 0; i < count; i++) {
      const entity = entities[i] as SavedEntity
      if (entity.fromTick <= tick && entity.belongsTo(seat) && entity.seen?.advance(tick) === false) mayGoOn = false
    }
    for (let i = 0; i < count; i++) {
      const entity = entities[i] as SavedEntity
      const { seen, fromTick } = entity
      if (seen === undefined || fromTick > tick + 1 || !entity.belongsTo(seat)) continue
      if (!mayGoOn) seen.show(tick)
      else if (seen.leave(tick)) this.skipped.add(seen)
    }
    return mayGoOn
  }

  private pathOf(entity: SavedEntity, ticks: number): SeenPath {
    if (entity.seen === undefined || entity.seen.ticks < ticks)
      entity.seen = new SeenPath(entity.type, entity.view, ticks)
    return entity.seen
  }
}

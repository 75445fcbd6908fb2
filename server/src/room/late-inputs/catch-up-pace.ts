/**
 * Decides how many late ticks a seat runs in one tick of the room. Code that compares positions in each tick must get each
 * position of the seat's path, in its real run or in a look (../rules/position-checks.ts). If the room has no such code, nothing
 * could have caught the player, and all late ticks run at once.
 */
import { NEUTRAL_HOLD_MS, type Simulation } from '@tickmesh/shared/internal'
import type { UntypedRules } from '../api/check-rules.ts'
import type { OpenTicks } from './open-ticks.ts'
import type { SavedEntity } from './saved-entity.ts'
import { GO_ON, LOOK, SeenPath, WAIT } from './seen-path.ts'

/** What a late tick has spawned is mostly a bullet, which never goes back. So it needs only its last seen position. */
const MIN_TICKS = 2

export class CatchUpPace {
  /** For each seat, the late tick at which its catch-up continues after the position checks. -1 if it is not paused. */
  readonly pausedTicks: Int32Array
  private readonly sim: Simulation
  private readonly commands: { readonly hasUnpromptedCommands: boolean }
  private readonly hasTickCode: boolean
  private readonly openTicks: number
  /** True if the running late tick has spawned an entity, whose first position is then unseen. */
  private hasSpawned = false

  constructor(sim: Simulation, rules: UntypedRules, commands: CatchUpPace['commands'], maxWaitMs: number) {
    const { game } = sim
    this.sim = sim
    this.pausedTicks = new Int32Array(sim.game.seatRows).fill(-1)
    this.commands = commands
    this.hasTickCode = Boolean(rules.onTick ?? game.step) || Object.keys(rules.timers ?? {}).length > 0
    this.openTicks = Math.ceil(((maxWaitMs + NEUTRAL_HOLD_MS) * game.tickRate) / 1000) + 2
  }

  isPaused(seat: number): boolean {
    return (this.pausedTicks[seat] ?? -1) >= 0
  }

  /** True if code runs that may compare an entity's position. */
  get isWatched(): boolean {
    return this.hasTickCode || this.sim.context.hasLooked || this.commands.hasUnpromptedCommands
  }

  /** The room's present tick is open, and has changed the entity. */
  show(entity: SavedEntity, tick: number): void {
    if (this.isWatched) this.pathOf(entity, this.openTicks).show(tick)
  }

  /** The seat's entities have gone back to the end of `tick`. With `wasBehind`, this continues a catch-up. */
  start({ entities, count }: OpenTicks, tick: number, wasBehind: boolean): void {
    for (let i = 0; i < count && this.isWatched; i++) {
      const entity = entities[i] as SavedEntity
      const path = entity.seen ?? this.pathOf(entity, this.openTicks)
      path.start(Math.max(tick, entity.fromTick - 1))
      if (!wasBehind) path.setBaseline()
    }
  }

  /** A late tick has spawned the entity. */
  spawned(entity: SavedEntity, tick: number): void {
    if (!this.isWatched) return
    const path = this.pathOf(entity, MIN_TICKS)
    path.start(tick)
    path.clearBaseline()
    this.hasSpawned = true
  }

  /** Call this after each late tick. Returns what the seat's entities need before they go on: `GO_ON`, `LOOK` or `WAIT`. */
  advance({ entities, count, seat }: OpenTicks, tick: number): number {
    let need = this.hasSpawned ? LOOK : GO_ON
    this.hasSpawned = false
    for (let i = 0; i < count; i++) {
      const entity = entities[i] as SavedEntity
      if (entity.fromTick <= tick && entity.belongsTo(seat)) need = Math.max(need, entity.seen?.advance(tick) ?? GO_ON)
    }
    for (let i = 0; i < count && need === WAIT; i++) {
      const entity = entities[i] as SavedEntity
      if (entity.fromTick <= tick + 1 && entity.belongsTo(seat)) entity.seen?.show(tick)
    }
    return need
  }

  /** Puts the entities of a paused seat where the baseline run of a dry run needs them. */
  moveToBaseline({ entities, count, seat }: OpenTicks): void {
    const pausedTick = this.pausedTicks[seat] ?? -1
    for (let i = 0; i < count; i++) {
      const entity = entities[i] as SavedEntity
      if (entity.fromTick <= pausedTick && entity.belongsTo(seat)) entity.seen?.moveToBaseline(this.sim.world)
    }
  }

  /** The seat has paused after `tick`. Unless it `mayPass`, it stays there, and the position checks' real run sees it. */
  endPause({ entities, count, seat }: OpenTicks, tick: number, mayPass: boolean): void {
    for (let i = 0; i < count; i++) {
      const entity = entities[i] as SavedEntity
      if (entity.fromTick > tick + 1 || !entity.belongsTo(seat)) continue
      if (mayPass) entity.seen?.pass(tick)
      else entity.seen?.show(tick)
    }
  }

  private pathOf(entity: SavedEntity, ticks: number): SeenPath {
    if (entity.seen === undefined || entity.seen.ticks < ticks)
      entity.seen = new SeenPath(entity.type, entity.view, ticks)
    return entity.seen
  }
}

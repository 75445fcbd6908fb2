/**
 * The versions of the game on which one simulated match has run. Each upgrade begins a stage, with the state that the new
 * version has converted. If that version's shards die before it has committed a tick, the stage before may continue.
 */
import { type CompiledGame, Replica, useLevel } from '@tickmesh/shared/internal'
import { rowsOf, textOf, worldOf } from '../game/world-rows.ts'
import type { Invariants } from '../invariants.ts'

/**
 * What a shard recorded about one tick: the inputs of all players, or a snapshot from which another shard can continue.
 */
export interface TickOutcome {
  readonly tick: number
  readonly journal: Uint8Array
}

interface MatchHead {
  readonly historyTicks: number
  readonly publicSeed: number
}

/** A room as it began on a version. */
export interface Beginning {
  readonly game: CompiledGame
  readonly base: TickOutcome
  readonly head: MatchHead
  /** How many effects the world has had before. */
  readonly effects: number
  /** Undefined before a room's first tick. The room may then still move, and get its level on another shard. */
  level: object | undefined
}

interface Stage extends Beginning {
  readonly before: Stage | undefined
  /** The converted state, as `textOf` writes it. Undefined in the first stage, and after the match's end. */
  readonly converted: string | undefined
}

export class MatchVersions {
  /** How often an earlier version continued the match, because the shards of the new one had died. */
  undone = 0
  /** The ticks after which an `async` `onJoin` was running. */
  readonly ticksWithJoins = new Set<number>()
  /**
   * Keyframes by tick. Resuming removes the entities of an ended match's players, and of players who are still joining,
   * without a record.
   */
  readonly vacated = new Map<number, Uint8Array>()
  readonly #room: string
  readonly #invariants: Invariants
  readonly #all: Stage[]
  #stage: Stage

  constructor(room: string, first: Beginning, invariants: Invariants) {
    this.#room = room
    this.#invariants = invariants
    this.#stage = { ...first, before: undefined, converted: undefined }
    this.#all = [this.#stage]
  }

  upgraded(beginning: Beginning, converted: string | undefined, copyTick: number): void {
    // Another shard may have converted the same copy, skipped a rest, and died.
    while (this.#stage.before !== undefined && this.#stage.base.tick > copyTick) this.#stage = this.#stage.before
    this.#stage = { ...beginning, before: this.#stage, converted }
    this.#all.push(this.#stage)
  }

  /** Call this with the level of a room that has run a tick. */
  ticked({ build }: CompiledGame, level: object | undefined): void {
    for (const stage of this.#all) if (stage.game.build === build) stage.level ??= level
  }

  /** Call this when a shard continues the match after `tick`, from a copy that it has not converted. */
  continued({ build }: CompiledGame, tick: number): void {
    const stage = this.#all.findLast(({ game, base }) => game.build === build && base.tick <= tick)
    if (stage === undefined) {
      const what = `${this.#room}: from ${this.#stage.game.build} to ${build} after tick ${tick}`
      return this.#invariants.accuse('room changed its version without an upgrade', what)
    }
    if (stage !== this.#stage) this.undone++
    this.#stage = stage
  }

  /**
   * Computes the match again up to `lastTick`, each tick with the steps of its version, and checks that each upgrade has
   * kept the state. `apply` computes the next tick or skips a rest, and returns false to stop. Returns the number of
   * ticks.
   */
  replay(lastTick: number, apply: (replica: Replica, tick: number) => boolean): number {
    let ticks = 0
    let next: Stage | undefined
    for (let stage: Stage | undefined = this.#stage; stage !== undefined; stage = stage.before) {
      const { game, head, base, level } = stage
      const replica = new Replica(game, head)
      replica.load(base.journal)
      if (level !== undefined) useLevel(replica.sim.world, level)
      const untilTick = next?.base.tick ?? lastTick
      while (replica.tick < untilTick && apply(replica, replica.tick + 1));
      ticks += replica.tick - base.tick
      const before = textOf(rowsOf(worldOf(replica.sim.world)))
      if (next?.converted !== undefined && next.converted !== before) {
        const what = `${this.#room} after tick ${untilTick}: ${before} became ${next.converted}`
        this.#invariants.accuse('upgrade changed the state', what)
      }
      next = stage
    }
    return ticks
  }
}

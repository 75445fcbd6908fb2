/**
 * The *position checks* are the code that may compare positions in each tick: `onTick`, timers that repeat in each tick, the
 * game's step, steps that read the world, and the commands that these keep sending. A seat that catches up has more
 * positions than the room has ticks. So before it leaves one that they have not seen, they get a *look* at it.
 *
 * - An `onTick` that has done nothing in this tick is simply called again. So it acts at most once in a tick, and is not undone.
 * - All others get a dry run. If they react, the seat stays there, and their next real run finds it.
 */
import {
  COLUMN_FLAGS,
  type CompiledEntity,
  FLAG_ASLEEP,
  FLAG_DEAD,
  GAME_STEP,
  type Table,
} from '@tickmesh/shared/internal'
import type { FeatureRegistry } from '../extension/feature-registry.ts'
import type { CatchUpPace } from '../late-inputs/catch-up-pace.ts'
import { Habits } from '../late-inputs/habits.ts'
import type { OpenTickGate } from '../late-inputs/open-tick-gate.ts'
import type { OpenTicks } from '../late-inputs/open-ticks.ts'
import {
  COMMANDS,
  DRAWS,
  EVENTS,
  LOG_ENTRIES,
  ReactionDetector,
  THROWS,
  WRITES,
} from '../late-inputs/reaction-detector.ts'
import type { Match } from '../match/match.ts'
import { declaresSecrets } from '../snapshots/public-state.ts'
import type { CommandDispatcher } from './command-dispatcher.ts'
import type { HookRunner } from './hook-runner.ts'
import type { TickTimers } from './tick-timers.ts'

/** A tick has at most this many looks, and fewer with dry runs. Seats that need more go on in the next tick. */
const MAX_LOOKS = 16
const MAX_DRY_LOOKS = 3

export interface PositionCheckParts {
  readonly match: Match
  readonly hooks: HookRunner
  readonly timers: TickTimers
  readonly commands: CommandDispatcher
  readonly features: FeatureRegistry
}

export class PositionChecks {
  readonly #parts: PositionCheckParts
  readonly #gate: OpenTickGate
  readonly #pace: CatchUpPace
  /** Whether `onTick` acts in most ticks, as one that regenerates health does. */
  readonly #onTickActs = new Habits(1)
  readonly #hasSecrets: boolean
  #looks = 0
  #reaction: ReactionDetector | undefined = undefined
  readonly #runSteps = (): void => this.#stepCheckers()
  readonly #callDry = (call: () => unknown): void => {
    try {
      this.#parts.hooks.transact(undefined, call)
    } catch {
      this.#count(THROWS)
    }
  }

  constructor(parts: PositionCheckParts, gate: OpenTickGate, pace: CatchUpPace) {
    this.#parts = parts
    this.#gate = gate
    this.#pace = pace
    this.#hasSecrets = parts.hooks.rules.interest !== undefined || declaresSecrets(parts.match.game)
  }

  /** Call this in each tick, after `onTick`. */
  beginTick(): void {
    const { hooks, match } = this.#parts
    this.#looks = 0
    if (hooks.onTick.actedInTick === match.tick) this.#onTickActs.note(0, match.tick)
  }

  /** Shows the positions of the seats that are paused. Returns false if they must stay there for the rest of the tick. */
  mayMoveOn(): boolean {
    const { hooks, timers, commands, match } = this.#parts
    const { sim, tick } = match
    const hasOnTick = hooks.rules.onTick !== undefined
    const actsOften = this.#onTickActs.has(0, tick)
    const hasActed = actsOften || hooks.onTick.actedInTick === tick
    // A dry run could leave the author's own variables wrong, so the seat rather waits for the next call. But with
    // secrets, that wait would tell its player in which ticks `onTick` acts.
    if (hasActed && !actsOften && (!this.#hasSecrets || hooks.onTick.isAsync)) return false
    // What an `async` function has started cannot be undone, and its writes come too late to be compared.
    const callsDry = hasOnTick && hasActed && !hooks.onTick.isAsync
    const needsDryRun =
      callsDry || sim.context.hasLooked || commands.habitTick >= tick - 1 || timers.runInEachTick(tick)
    // With secrets, the limit must not depend on what `onTick` has done either.
    if (++this.#looks > (needsDryRun || this.#hasSecrets ? MAX_DRY_LOOKS : MAX_LOOKS)) return false
    if (needsDryRun && this.#reacts(callsDry)) return false
    if (!hasOnTick || hasActed) return true
    hooks.onTick.call()
    if (hooks.onTick.actedInTick === tick) sim.settle()
    return true
  }

  #reacts(callsOnTick: boolean): boolean {
    const { transaction, sim } = this.#parts.match
    this.#reaction ??= new ReactionDetector(sim.world)
    const reaction = this.#reaction
    this.#begin()
    this.#runDry(reaction, callsOnTick)
    reaction.keepFirstRun()
    this.#undo()

    this.#begin()
    const { seats } = this.#gate
    for (let seat = 1; seat < seats.length; seat++)
      if (seats[seat] !== undefined && this.#pace.isPaused(seat)) this.#pace.moveToBaseline(seats[seat] as OpenTicks)
    this.#runDry(reaction, callsOnTick)
    const isFound = reaction.hasReacted(transaction.world.savedWorld)
    this.#undo()
    return isFound
  }

  #begin(): void {
    const { match, features } = this.#parts
    // What features do before steps must not be undone with them.
    features.emit('beforeSteps')
    features.emit('afterSteps')
    match.transaction.begin()
    match.transaction.world.saveWorld()
  }

  #undo(): void {
    const { transaction, sim, tick } = this.#parts.match
    transaction.rollBack()
    sim.events.begin(tick, this.#gate.lateEvents)
    // This forgets the commands.
    sim.context.begin(tick)
    sim.actAsRules()
  }

  /** Runs the position checks in the order of a tick, and counts what they do. */
  #runDry({ counts }: ReactionDetector, callsOnTick: boolean): void {
    const { match, hooks, timers, commands } = this.#parts
    const { sim, transaction, random, tick } = match
    const { writes, entries } = transaction
    const { drawn } = random
    counts.fill(0)
    timers.runInEachTick(tick, this.#callDry)
    if (callsOnTick) this.#callDry(hooks.onTick.run)
    this.#stepDry()
    for (let i = 0; i < sim.commands.length; i++) this.#count(COMMANDS + (sim.commands[i]?.index ?? 0))
    commands.runHabitual(this.#callDry)
    sim.world.seal()
    counts[WRITES] = transaction.writes - writes
    counts[LOG_ENTRIES] = transaction.entries - entries
    counts[DRAWS] = random.drawn - drawn
    counts[EVENTS] = sim.events.count(tick)
  }

  #stepDry(): void {
    const { match, features } = this.#parts
    const { sim, tick } = match
    const { world, context } = sim
    const { late } = context
    features.emit('beforeSteps')
    world.tick = tick
    sim.inputs.clear()
    context.begin(tick)
    context.late = undefined
    try {
      sim.runSteps(this.#runSteps)
    } catch {
      this.#count(THROWS)
    }
    context.late = late
    context.stepping = 0
    world.seal()
    sim.actAsRules()
    features.emit('afterSteps')
  }

  #stepCheckers(): void {
    const { world, context, game } = this.#parts.match.sim
    for (let index = 0; index < world.tables.length; index++)
      game.entities[index]?.timers?.beginTick(world.ints, world.tick - 1)
    for (let index = 0; index < world.tables.length; index++)
      if (this.#gate.looks.has(index) || this.#parts.commands.habitualSenders[index] === 1)
        this.#stepTable(world.table(index))
    if (game.step === undefined) return
    context.actFor(0, 0)
    context.stepping = GAME_STEP
    game.step(context.world, context)
  }

  #stepTable(table: Table): void {
    const { world, context } = this.#parts.match.sim
    const type: CompiledEntity = table.type
    const flags = type.base + COLUMN_FLAGS * type.rows
    for (let row = 0; type.step !== undefined && row < world.settledCount(type.index); row++) {
      if ((world.ints[flags + row] as number) & (FLAG_ASLEEP | FLAG_DEAD)) continue
      const view = table.viewAt(row)
      const open = this.#gate.seats[view.owner]
      // An entity that is behind does not step in the present.
      if (open?.isBehind && open.find(view)?.isListed) continue
      context.stepping = view.id
      context.actFor(view.owner, view.id)
      try {
        type.step(view, world.inputView(view.owner), context)
      } catch {
        this.#count(THROWS)
      }
    }
  }

  #count(what: number): void {
    const { counts } = this.#reaction as ReactionDetector
    counts[what] = (counts[what] as number) + 1
  }
}

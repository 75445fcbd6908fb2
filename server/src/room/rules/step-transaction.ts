/**
 * Runs the steps and commands of a tick as one transaction. If some of them throw, it undoes them all, and runs them again
 * without the culprits.
 *
 * The first runs end at their first throw, because its half-done work could make sound code throw, too. Later runs go on,
 * and so find a thousand culprits at once.
 */
import type { FeatureRegistry } from '../extension/feature-registry.ts'
import type { Match } from '../match/match.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { CommandDispatcher } from './command-dispatcher.ts'
import { Culprit, type FailedCall } from './culprit.ts'
import { CulpritFilter } from './culprit-filter.ts'
import type { HookRunner } from './hook-runner.ts'
import { PressFilter } from './press-filter.ts'

/** This many runs of a tick end at their first throw. */
const EXACT_RUNS = 2
/** Each culprit may hide the next one, as when all grab one item. After this run, no earlier culprit gets another try. */
const MANY_RUNS = 4
/** From this run on, a culprit takes its whole kind out of the tick, so that the runs end. */
const TOO_MANY_RUNS = 8

/** The present tick, or a late one. */
export interface TickSteps {
  /** Returns false if its run is to be undone and repeated, although nothing has thrown. */
  step(): boolean
  runCommands(): void
  /** Restores what `step` has changed outside the world. */
  undo(): void
  /** Only in a late tick, which leaves out the entities that were frozen at its time. */
  readonly hasRun?: (entity: number) => boolean
}

interface StepParts {
  readonly match: Match
  readonly players: readonly ServerPlayer[]
  readonly features: FeatureRegistry
  readonly hooks: HookRunner
  readonly events: CommandDispatcher
}

interface Throw extends FailedCall {
  /** The seat whose press is blamed first, or 0. */
  readonly presser: number
}

export class StepTransaction {
  readonly presses: PressFilter
  readonly #parts: StepParts
  readonly #culprits: CulpritFilter
  /** The first throw of each culprit in this run. */
  readonly #throws = new Map<Culprit['key'], Throw>()
  #run = 0

  constructor(parts: StepParts) {
    const { sim } = parts.match
    this.#parts = parts
    this.presses = new PressFilter(sim, parts.players)
    this.#culprits = new CulpritFilter(sim, (entity, seat) => {
      this.presses.noteFrozen(entity, seat, sim.world.tick)
      sim.world.timerReads?.stepMissed(entity, sim.world.tick)
    })
    parts.events.onThrow = (failed) => this.#threw(failed)
    sim.context.onThrow = (error) => {
      const culprit = new Culprit().note(sim)
      this.#threw({ culprit, name: culprit.nameIn(sim), error })
    }
  }

  /** Call this when the world is settled, and the inputs of `tick` are set. */
  run(tick: number, steps: TickSteps): void {
    const { match, features } = this.#parts
    const { transaction } = match
    for (this.#run = 1; ;) {
      this.#culprits.beginRun(tick)
      features.emit('beforeSteps')
      transaction.begin()
      transaction.world.saveWorld()
      if (this.#runOnce(tick, steps) && this.#throws.size === 0) break
      this.#report()
      this.#rollBack(steps)
      if (this.#throws.size === 0) continue
      this.#leaveOut()
      this.#run++
    }
    transaction.commit()
    this.#culprits.endTick()
    this.presses.endTick(tick, steps.hasRun)
  }

  /** Returns whether the run has reached its end. */
  #runOnce(tick: number, steps: TickSteps): boolean {
    const { match, features } = this.#parts
    try {
      try {
        if (!steps.step()) return false
      } finally {
        // This also tells observers that a step which has thrown is over.
        if (this.#throws.size > 0) match.sim.actAsRules()
        features.emit('afterSteps')
      }
      if (this.#throws.size === 0) steps.runCommands()
      return true
    } catch (error) {
      if (this.#throws.size > 0) return false
      // No culprit has run, as when the sync test finds a difference. The room fails, and its crash file needs the tick.
      this.#rollBack(steps)
      match.sim.world.tick = tick
      throw error
    }
  }

  #threw(failed: FailedCall): void {
    const { culprit, error } = failed
    const presser = this.#run < TOO_MANY_RUNS ? culprit.presserIn(this.#parts.match.sim) : 0
    if (!this.#throws.has(culprit.key)) this.#throws.set(culprit.key, { ...failed, presser })
    if (this.#run <= EXACT_RUNS) throw error
  }

  /** A crash file reads the inputs of the run, so this comes before the rollback. */
  #report(): void {
    const { hooks, players } = this.#parts
    for (const { culprit, presser, name, error } of this.#throws.values()) {
      const player = players.find(({ seat, seated }) => seated && seat === (presser || culprit.seat))
      hooks.failed(name, error, player, culprit.entity > 0 ? { culprit: culprit.entity } : {})
    }
  }

  #rollBack(steps: TickSteps): void {
    const { transaction, sim } = this.#parts.match
    transaction.rollBack()
    steps.undo()
    sim.context.stepping = 0
    sim.context.touching = undefined
    // A replay runs the steps once, and with all of them. So it needs the result of this tick.
    sim.inputs.isRepeatable = false
  }

  /** If the code throws without the press, too, it becomes the culprit itself. */
  #leaveOut(): void {
    const throws = [...this.#throws.values()]
    this.#throws.clear()
    if (this.#run >= MANY_RUNS) this.#culprits.leaveOutKnown()
    for (const { culprit, presser } of throws) if (presser !== 0) this.presses.drop(presser, culprit)
    for (const { culprit } of throws.filter(({ presser }) => presser === 0)) {
      this.presses.giveBack(culprit)
      this.#culprits.leaveOut(culprit)
      if (this.#run >= TOO_MANY_RUNS) this.#culprits.leaveOutKind(culprit)
    }
  }
}

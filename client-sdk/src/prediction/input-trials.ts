/**
 * Predicts a step that reads a held input which this client lacks. The step runs once for each value that the input may
 * have, and only what all runs agree on happens. See docs/internals/netcode.md.
 */
import {
  type CompiledGame,
  type CompiledLevel,
  hashStep,
  heldInputOffset,
  phase,
  type Simulation,
  type StepTrials,
} from '@tickmesh/shared/internal'
import { RefutedChanges } from './refuted-changes.ts'
import { TrialOutcomes } from './trial-outcomes.ts'

/** Up to this many combinations of values are all tried. */
const MAX_COMBINATIONS = 64
/** If there are more, only this many are. */
const SAMPLES = 12

const valuesOf = ({ field }: CompiledLevel): number => field.rawMax - field.rawMin + 1

export class InputTrials implements StepTrials {
  /** True if ticks that were predicted before would now have another result. */
  isStale = false
  readonly refuted: RefutedChanges
  readonly #game: CompiledGame
  readonly #sims: readonly Simulation[]
  /** 1 for each kind of code that has read a lacking input. Only its writes are logged. */
  readonly #isLogged: Uint8Array
  #kind = 0
  #isRunning = false
  /** The lacking inputs that the running code has read: as bits for each seat, and as a list. */
  readonly #readBits: Int32Array
  readonly #readSeats: number[] = []
  readonly #readLevels: CompiledLevel[] = []
  #readCount = 0
  #combinations = 1
  /** The number of the next combination. */
  #next = 0
  /** One for each simulation, from the first read of a lacking input on. */
  #outcomes: readonly TrialOutcomes[] | undefined

  constructor(game: CompiledGame, sims: readonly Simulation[]) {
    this.refuted = new RefutedChanges(game.entities)
    this.#game = game
    this.#sims = sims
    this.#isLogged = new Uint8Array(2 * game.entities.length + 1)
    this.#readBits = new Int32Array(game.seatRows)
  }

  /** The client has gained or lost an input. */
  invalidate(): void {
    if (this.#outcomes) this.isStale = true
  }

  /** Game code has read lacking inputs of a seat. `bits` has one for each index in `game.levels`. */
  noteRead(seat: number, bits: number): void {
    if (this.#isRunning) this.#addReads(seat, bits & ~(this.#readBits[seat] as number))
    else if (phase.isInSteps) this.#startLogging()
  }

  /** Most games lack no input, so their steps run as on the server. */
  #startLogging(): void {
    if (this.#isLogged[this.#kind] === 1) return
    this.isStale = true
    // Which kind of code has read is known only once it runs through `run`.
    if (this.#outcomes) this.#isLogged[this.#kind] = 1
    else this.#outcomes = this.#sims.map((sim) => new TrialOutcomes(sim, this.refuted))
    for (const { context } of this.#sims) context.trials = this
  }

  #addReads(seat: number, bits: number): void {
    this.#readBits[seat] = (this.#readBits[seat] as number) | bits
    for (let index = 0; bits !== 0; index++, bits >>>= 1) {
      if ((bits & 1) === 0) continue
      const level = this.#game.levels[index] as CompiledLevel
      this.#readSeats[this.#readCount] = seat
      this.#readLevels[this.#readCount++] = level
      this.#combinations = Math.min(MAX_COMBINATIONS + 1, this.#combinations * valuesOf(level))
      // A run may read an input that earlier runs have not reached. Their values must meet its values, too.
      this.#next = 1
    }
  }

  run<A, B, C>(kind: number, code: (a: A, b: B, context: C) => void, a: A, b: B, context: C): void {
    this.#kind = kind
    const which = this.#sims[0]?.context === context ? 0 : 1
    const outcomes = this.#outcomes?.[which]
    if (this.#isLogged[kind] === 0 || !outcomes) return code(a, b, context)
    const sim = this.#sims[which] as Simulation
    let hasThrown: boolean
    let thrown: unknown
    this.#readCount = 0
    this.#combinations = 1
    this.#isRunning = true
    outcomes.begin()
    for (;;) {
      hasThrown = false
      try {
        code(a, b, context)
      } catch (error) {
        hasThrown = true
        thrown = error
      }
      if (this.#readCount === 0) break
      // The player may never hold the values with which a run throws, so it counts only if all runs do.
      if (!hasThrown) outcomes.add()
      outcomes.undo()
      const isComplete = this.#combinations <= MAX_COMBINATIONS
      const isOver = this.#next >= (isComplete ? this.#combinations : SAMPLES)
      this.#hold(sim, isOver ? 0 : this.#next++)
      if (!isOver) continue
      hasThrown = !outcomes.apply(isComplete)
      break
    }
    this.#isRunning = false
    for (let n = 0; n < this.#readCount; n++) this.#readBits[this.#readSeats[n] as number] = 0
    outcomes.end()
    if (hasThrown) throw thrown
  }

  /** Gives the inputs that were read their values in a combination. In number 0, all are neutral. */
  #hold(sim: Simulation, combination: number): void {
    const isSampled = this.#combinations > MAX_COMBINATIONS && combination > 0
    for (let n = 0, digits = combination; n < this.#readCount; n++) {
      const level = this.#readLevels[n] as CompiledLevel
      const { rawMin, initial } = level.field
      const values = valuesOf(level)
      const at = heldInputOffset(this.#game, level.index) + (this.#readSeats[n] as number)
      let above = (initial - rawMin + digits) % values
      // The first two samples are the lowest and the highest values.
      if (isSampled && combination < 3) above = (combination - 1) * (values - 1)
      else if (isSampled) above = Math.floor((values * (hashStep(hashStep(at, combination), at) >>> 24)) / 256)
      sim.world.ints[at] = rawMin + above
      digits = Math.floor(digits / values)
    }
    for (let n = 0; n < this.#readCount; n++) sim.shortenSticks(this.#readSeats[n] as number)
  }
}

/** The ticks in which an entity's step was skipped or has run late. `MissedTimers` asks for them. */
import type { CompiledEntity } from '@tickmesh/shared/internal'

export class IrregularSteps {
  /** The first and last tick of the newest run of guesses that skipped its step. */
  skippedFrom = 0
  skippedTo = -2
  /** The first tick of its newest run of late ticks. */
  firstLateTick = 0
  private readonly type: CompiledEntity
  /** `skippedFrom` and `skippedTo` before the open ticks. */
  private savedFrom = 0
  private savedTo = -2
  /** For a type with timers: the entity's columns just before its last rollback. */
  private readonly guessed: Int32Array | undefined

  constructor(type: CompiledEntity) {
    this.type = type
    this.guessed = type.timers && new Int32Array(type.columns)
  }

  noteSkipped(tick: number): void {
    if (tick > this.skippedTo + 1) this.skippedFrom = tick
    this.skippedTo = tick
  }

  /** Call this before the first open tick. */
  save(): void {
    this.savedFrom = this.skippedFrom
    this.savedTo = this.skippedTo
  }

  /** Call this when the open ticks are taken back, with the columns that they have left. */
  restore(columns: Int32Array): void {
    this.guessed?.set(columns)
    this.skippedFrom = this.savedFrom
    this.skippedTo = this.savedTo
  }

  /** True if a timer has run out in the late ticks, and had another end in the guesses. */
  hasEndedLate(offset: number, endTick: number): boolean {
    return endTick >= this.firstLateTick && this.guessed?.[(offset - this.type.base) / this.type.rows] !== endTick
  }
}

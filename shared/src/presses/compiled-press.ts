/** A game's presses, and what the rest of Tickmesh calls of the code for their values. No runtime code. */
import type { BitWriter } from '../bytes/bit-writer.ts'
import type { AnyField } from '../fields/field.ts'

export interface DeclaredPress {
  readonly name: string
  readonly index: number
  readonly values?: unknown
  /** Set if a tick applies several presses with values: how many at most. */
  readonly perTick?: number | undefined
}

interface CompiledPressValue {
  readonly name: string
  readonly field: AnyField
  /** Where this value starts in `TickInputs.pressed`. Each seat has `perTick` places, or one. */
  readonly offset: number
}

export interface CompiledPress extends DeclaredPress {
  /** Undefined for a press without values. */
  readonly values?: readonly CompiledPressValue[] | undefined
}

/** The part of an `InputRing` that has the press counters. */
export interface PressCounters {
  readonly rows: Int32Array
  readonly levels: number
  readonly pressLog: PressLog | undefined
  find(tick: number): number
  rowOffset(slot: number): number
  newestCounter(press: number): number
}

/** The ticks of an input message that decide which values it has. */
export interface SentPresses {
  readonly newestTick: number
  readonly confirmedTick?: number
}

/** The values of one player's newest presses. press-payload-history.ts explains its members. */
export interface PressLog {
  readonly ints: Int32Array
  readonly presses: readonly CompiledPress[]
  readonly hasLists: boolean
  find(press: CompiledPress, number: number): number
  put(press: CompiledPress, number: number, raw: ArrayLike<number>, from: number): void
  take(press: CompiledPress, applied: number, newest: number, pressed: Int32Array, seat: number): number
  write(bits: BitWriter, ring: PressCounters, head: SentPresses): void
}

/** The values of the presses that wait for a tick in a client. press-payload-queues.ts explains its members. */
export interface PressQueues {
  overflowed?: CompiledPress | undefined
  perTick(press: number): number
  add(press: number, given: unknown, max: number): void
  removeOldest(press: number, count: number): void
  offer(inputs: PressCounters, row: Int32Array): void
}

/** The part of a `Simulation` that a preview runs. */
export interface PreviewSimulation {
  readonly game: { readonly worldInts: number }
  readonly world: { readonly tick: number; readonly ints: Int32Array; load(ints: Int32Array): void }
  step(tick: number): void
  settle(): void
}

/** What else a preview does with that simulation. */
export interface PreviewSteps {
  /** Applies the new presses of the input at `row[at]` for `tick`. Returns their number. */
  applyPresses(tick: number, row: Int32Array, at: number): number
  save(out: Int32Array): void
  /** Loads `after`, but with the smooth fields of `before`. */
  blend(after: Int32Array, before: Int32Array): void
}

/** Draws the presses that wait for their ticks. pending-press-preview.ts explains its members. */
export interface PressPreview {
  shown(present: Int32Array, tick: number): Int32Array
  add(row: Int32Array, at: number): void
}

export interface PressValuesCode {
  /** Gives each value of a press its place in `TickInputs.pressed`, after the counts of all presses. */
  place(presses: readonly DeclaredPress[], seatRows: number): CompiledPress[]
  /**
   * Returns what a step reads of the `count` presses of a seat. Their values are in plain objects, so that
   * `{ ...input.go }` works. The objects are filled at each read, so what game code writes to them has no lasting effect.
   * `lists` keeps them for the next call. It begins empty.
   */
  read(press: CompiledPress, pressed: Int32Array, seat: number, count: number, lists: object | undefined): unknown
  log(presses: readonly CompiledPress[], capacity: number): PressLog
  queues(presses: readonly CompiledPress[], strict: boolean): PressQueues
  preview(sim: PreviewSimulation, inputs: PressCounters, steps: PreviewSteps): PressPreview
}

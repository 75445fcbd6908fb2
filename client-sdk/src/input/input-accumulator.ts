/**
 * Collects the player's input until the next tick: the current value of each held input, and the number of presses. For
 * each kind of press it also remembers what the screen showed at the last one. Times do not include stalls of the
 * server or the client (press-age-clock.ts).
 */
import { type CompiledGame, FULL_TEXTS, type PressQueues, toRaw, usageError } from '@tickmesh/shared/internal'
import type { ViewStamp } from '../interpolation/interpolation-clock.ts'
import { applyStickTolerance } from './stick-tolerance.ts'

type Sample = Readonly<Record<string, unknown>>

/** Stands for the result of a `sample` that has thrown. It releases efforts, and keeps settings. */
export const FAILED_SAMPLE: Sample = {}

/** A tick applies at most this many presses of one kind. More are dropped and counted. */
export const MAX_PRESSES_PER_TICK = 8
/** While play is stalled, this many presses of one kind may wait. */
const MAX_WAITING = 64
/** A press is dropped if the match has gone on for longer than this before it gets a tick, in ms. */
const MAX_AGE_MS = 500
/** One call adds at most this many presses, even if a greater count is passed. */
const MAX_COUNTED = 1_000

/** Lets the checks of development see each result of `sample`. */
interface SampleObserver {
  afterTake(sample: Sample): void
}

export class InputAccumulator {
  observer: SampleObserver | undefined
  /** The current value of each input that can be held, in the order of `game.levels`. */
  readonly held: Int32Array
  /** For each kind of press, how many the next tick takes. */
  readonly presses: Int32Array
  /** For each kind of press, what the screen showed when the player last pressed it. */
  readonly pressStamps: readonly ViewStamp[]
  /** The values of the presses that wait. Undefined if no press of the game has values. */
  readonly queues: PressQueues | undefined
  /** Presses that were dropped because there were too many since the last tick, or because they got too old. */
  dropped = 0
  /** Set this when play is stalled. It stays true until the presses of that time have got their ticks. */
  stalled = false
  /** For each kind of press, when those that wait were made, oldest first. */
  readonly #pressTimesMs: number[][]
  /** When presses last got a tick. Those that wait behind others do not get old. */
  #lastConsumedMs = Number.NEGATIVE_INFINITY
  /** The held inputs of the last sample. */
  readonly #sampled: Int32Array
  /** For each button, when it went down. NaN if it has not since the last tick. */
  readonly #downMs: Float64Array
  readonly #game: CompiledGame
  readonly #strict: boolean

  constructor(game: CompiledGame, strict: boolean) {
    this.#game = game
    this.#strict = strict
    this.held = Int32Array.from(game.levels, ({ field }) => field.initial)
    this.#sampled = this.held.slice()
    this.#downMs = new Float64Array(this.held.length).fill(Number.NaN)
    this.presses = new Int32Array(game.presses.length)
    this.#pressTimesMs = game.presses.map(() => [])
    this.pressStamps = game.presses.map(() => ({ older: -1, newer: -1, fraction: 0 }))
    this.queues = game.pressValues?.queues(game.presses, strict)
  }

  /** Makes all efforts neutral, as if the player touched nothing. Settings stay, and so do presses that wait. */
  release(): void {
    this.#downMs.fill(Number.NaN)
    for (let i = 0; i < this.held.length; i++) {
      const heldInput = this.#game.levels[i]
      if (heldInput?.isSetting === false) this.held[i] = heldInput.field.initial
    }
  }

  /** Takes the result of `sample`. Inputs that it leaves out are neutral. `shown` says what is on the screen. */
  take(sample: Sample, shown: ViewStamp, nowMs: number): void {
    if (sample === FAILED_SAMPLE) this.release()
    else this.#hold(sample, nowMs)
    const game = this.#game
    for (let i = 0; i < game.presses.length; i++) {
      const given = sample[game.presses[i]?.name ?? '']
      if (given) this.#add(i, given, shown, nowMs)
    }
    this.observer?.afterTake(sample)
  }

  #hold(sample: Sample, nowMs: number): void {
    const sampled = this.#sampled
    const game = this.#game
    for (let i = 0; i < game.levels.length; i++) {
      const heldInput = game.levels[i]
      if (heldInput === undefined) continue
      const given = sample[heldInput.name]
      const value = heldInput.part === '' || given === undefined ? given : (given as Sample)[heldInput.part]
      const wasUp = sampled[i] === 0
      sampled[i] =
        value === undefined
          ? heldInput.field.initial
          : toRaw(heldInput.field, value, this.#strict, `input ${heldInput.name}`)
      if (wasUp && sampled[i] === 1 && heldInput.field.kind === 'bool' && !heldInput.isSetting) this.#downMs[i] = nowMs
    }
    applyStickTolerance(game, this.held, sampled)
    this.held.set(sampled)
  }

  /** Keeps a button down until a tick has taken it. A tap expires as a press does. Call this after `take`. */
  holdTaps(nowMs: number): void {
    const oldestMs = nowMs - MAX_AGE_MS - 1000 / this.#game.tickRate
    for (let i = 0; i < this.held.length; i++) if ((this.#downMs[i] ?? Number.NaN) >= oldestMs) this.held[i] = 1
  }

  /** Adds presses at the moment of a key event. Throws BAD_ARGUMENT if `name` is not a press of the game. */
  press(name: string, given: unknown, shown: ViewStamp, nowMs: number): void {
    const press = this.#game.presses.find((known) => known.name === name)
    if (press === undefined) {
      throw usageError(
        'BAD_ARGUMENT',
        `the press "${name}"`,
        FULL_TEXTS && [
          `"${name}" is not a press.`,
          `Presses are: ${this.#game.presses.map((known) => known.name).join(', ')}.`,
        ],
      )
    }
    if (FULL_TEXTS && press.values === undefined && typeof given === 'object') {
      throw usageError('BAD_ARGUMENT', `the press "${name}"`, [
        `the press "${name}" got values, but has none.`,
        `Declare them in the game, as in ${name}: press({ x: int(0, 800) }).`,
      ])
    }
    this.#add(press.index, given, shown, nowMs)
  }

  /** `given` is the values of one press, or for a press without values how often it was pressed. */
  #add(press: number, given: unknown, shown: ViewStamp, nowMs: number): void {
    const madeMs = this.#pressTimesMs[press] ?? []
    const perTick = this.queues?.perTick(press)
    const max = (this.stalled ? MAX_WAITING : MAX_PRESSES_PER_TICK) * (perTick || 1)
    // Only the server can tell whether the match has gone on. So old presses wait, too, as long as there is space.
    if (madeMs.length >= max) this.#dropExpired(press, nowMs)
    let count = 1
    if (perTick) this.queues?.add(press, given, max)
    else count = Number(given)
    if (!(count >= 1)) return
    const wanted = madeMs.length + Math.min(MAX_COUNTED, Math.floor(count))
    while (madeMs.length < Math.min(max, wanted)) madeMs.push(nowMs)
    this.presses[press] = Math.min(MAX_PRESSES_PER_TICK, madeMs.length)
    this.dropped += wanted - madeMs.length
    Object.assign(this.pressStamps[press] ?? {}, shown)
  }

  /** Drops presses that are too old, because no tick has run since. Call this before each tick. */
  expire(nowMs: number): void {
    if (this.pressStamp() === undefined) this.stalled = false
    for (let press = 0; press < this.presses.length; press++) this.#dropExpired(press, nowMs)
    this.#lastConsumedMs = nowMs
  }

  hasOld(nowMs: number): boolean {
    for (let press = 0; press < this.presses.length; press++) if (this.#isExpired(press, nowMs)) return true
    return false
  }

  #isExpired(press: number, nowMs: number): boolean {
    return nowMs - Math.max(this.#lastConsumedMs, this.#pressTimesMs[press]?.[0] ?? nowMs) > MAX_AGE_MS
  }

  #dropExpired(press: number, nowMs: number): void {
    for (; this.#isExpired(press, nowMs); this.dropped++) this.#removeOldest(press)
  }

  #removeOldest(press: number): void {
    const madeMs = this.#pressTimesMs[press] ?? []
    madeMs.shift()
    this.presses[press] = Math.min(MAX_PRESSES_PER_TICK, madeMs.length)
    this.queues?.removeOldest(press, 1)
  }

  /** Returns what the screen showed at the press that waits for the next tick. Undefined if no press waits. */
  pressStamp(): ViewStamp | undefined {
    for (let press = 0; press < this.presses.length; press++)
      if ((this.presses[press] ?? 0) > 0) return this.pressStamps[press]
    return undefined
  }

  /**
   * Removes the taps and presses that a tick has taken. It takes one press with values of each kind, or `perTick`. The
   * others wait, and are judged by `shown`, because the server does not believe an older view.
   */
  clearPresses(shown?: ViewStamp): void {
    this.#downMs.fill(Number.NaN)
    for (let press = 0; press < this.presses.length; press++) {
      const count = this.presses[press] ?? 0
      if (count === 0) continue
      for (let left = this.queues?.perTick(press) || count; left > 0; left--) this.#removeOldest(press)
      Object.assign(this.pressStamps[press] ?? {}, shown)
    }
  }
}

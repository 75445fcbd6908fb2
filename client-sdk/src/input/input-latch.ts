/**
 * Collects the player's input until the next tick: the current value of each held input, and the number of presses. For
 * each kind of press it also remembers what the screen showed at the last one. Times do not include stalls of the
 * server or the client (press-clock.ts).
 */
import { type CompiledGame, FULL_TEXTS, mistake, type PressQueues, toRaw } from '@tickmesh/shared/internal'
import type { ViewStamp } from '../interpolation/playback.ts'

type Sample = Readonly<Record<string, unknown>>

/** A tick applies at most this many presses of one kind. More are dropped and counted. */
export const MAX_PRESSES_A_TICK = 8
/** While play stands still, this many presses of one kind may wait. */
const MAX_WAITING = 64
/** A press is dropped if the match has gone on for longer than this without it, in ms. The server would refuse it, too. */
const MAX_AGE_MS = 500
/** One call adds at most this many presses, even if a greater count is passed. */
const MOST_COUNTED = 1_000

/** Lets the checks of development see each result of `sample`. */
interface SampleObserver {
  afterTake(sample: Sample): void
}

export class InputLatch {
  observer: SampleObserver | undefined
  /** The current value of each input that can be held, in the order of `game.levels`. */
  readonly levels: Int32Array
  /** For each kind of press, how many the next tick takes. */
  readonly presses: Int32Array
  /** For each kind of press, what the screen showed when the player last pressed it. */
  readonly pressStamps: readonly ViewStamp[]
  /** The values of the presses that wait. Undefined if no press of the game has values. */
  readonly queues: PressQueues | undefined
  /** Presses that were dropped because there were too many since the last tick, or because they got too old. */
  dropped = 0
  /** Set this when play stands still. It stays true until the presses of that time have got their ticks. */
  isHeldUp = false
  /** For each kind of press, when those that wait were made, oldest first. */
  readonly #madeMs: number[][]
  /** When presses last got a tick. Those that wait behind others do not get old. */
  #tickMs = Number.NEGATIVE_INFINITY
  readonly #game: CompiledGame
  readonly #strict: boolean

  constructor(game: CompiledGame, strict: boolean) {
    this.#game = game
    this.#strict = strict
    this.levels = new Int32Array(game.levels.length)
    this.release()
    this.presses = new Int32Array(game.presses.length)
    this.#madeMs = game.presses.map(() => [])
    this.pressStamps = game.presses.map(() => ({ older: -1, newer: -1, fraction: 0 }))
    this.queues = game.pressValues?.queues(game.presses, strict)
  }

  /** Makes all inputs neutral, as if the player touched nothing. Presses that wait for the next tick are kept. */
  release(): void {
    for (let i = 0; i < this.levels.length; i++) this.levels[i] = this.#game.levels[i]?.field.initial ?? 0
  }

  /** Takes the result of `sample`. Inputs that it leaves out are neutral. `shown` says what is on the screen. */
  take(sample: Sample, shown: ViewStamp, nowMs: number): void {
    const { levels } = this
    const game = this.#game
    for (let i = 0; i < game.levels.length; i++) {
      const level = game.levels[i]
      if (level === undefined) continue
      const given = sample[level.name]
      const value = level.part === '' || given === undefined ? given : (given as Sample)[level.part]
      levels[i] =
        value === undefined ? level.field.initial : toRaw(level.field, value, this.#strict, `input ${level.name}`)
    }
    for (let i = 0; i < game.presses.length; i++) {
      const given = sample[game.presses[i]?.name ?? '']
      if (given) this.#add(i, given, shown, nowMs)
    }
    this.observer?.afterTake(sample)
  }

  /** Adds presses at the moment of a key event. Throws BAD_ARGUMENT if `name` is not a press of the game. */
  press(name: string, given: unknown, shown: ViewStamp, nowMs: number): void {
    const press = this.#game.presses.find((known) => known.name === name)
    if (press === undefined) {
      throw mistake(
        'BAD_ARGUMENT',
        `the press "${name}"`,
        FULL_TEXTS && [
          `"${name}" is not a press.`,
          `Presses are: ${this.#game.presses.map((known) => known.name).join(', ')}.`,
        ],
      )
    }
    if (FULL_TEXTS && press.values === undefined && typeof given === 'object') {
      throw mistake('BAD_ARGUMENT', `the press "${name}"`, [
        `the press "${name}" got values, but has none.`,
        `Declare them in the game, as in ${name}: press({ x: int(0, 800) }).`,
      ])
    }
    this.#add(press.index, given, shown, nowMs)
  }

  /** `given` is the values of one press, or for a press without values how often it was pressed. */
  #add(press: number, given: unknown, shown: ViewStamp, nowMs: number): void {
    const madeMs = this.#madeMs[press] ?? []
    const perTick = this.queues?.perTick(press)
    const most = (this.isHeldUp ? MAX_WAITING : MAX_PRESSES_A_TICK) * (perTick || 1)
    // Only the server can tell whether the match has gone on. So old presses wait, too, as long as there is space.
    if (madeMs.length >= most) this.#dropOld(press, nowMs)
    let count = 1
    if (perTick) this.queues?.add(press, given, most)
    else count = Number(given)
    if (!(count >= 1)) return
    const wanted = madeMs.length + Math.min(MOST_COUNTED, Math.floor(count))
    while (madeMs.length < Math.min(most, wanted)) madeMs.push(nowMs)
    this.presses[press] = Math.min(MAX_PRESSES_A_TICK, madeMs.length)
    this.dropped += wanted - madeMs.length
    Object.assign(this.pressStamps[press] ?? {}, shown)
  }

  /** Drops presses that are too old, because no tick has run since. Call this before each tick. */
  dropOld(nowMs: number): void {
    if (this.pressStamp() === undefined) this.isHeldUp = false
    for (let press = 0; press < this.presses.length; press++) this.#dropOld(press, nowMs)
    this.#tickMs = nowMs
  }

  hasOld(nowMs: number): boolean {
    for (let press = 0; press < this.presses.length; press++) if (this.#isOld(press, nowMs)) return true
    return false
  }

  #isOld(press: number, nowMs: number): boolean {
    return nowMs - Math.max(this.#tickMs, this.#madeMs[press]?.[0] ?? nowMs) > MAX_AGE_MS
  }

  #dropOld(press: number, nowMs: number): void {
    for (; this.#isOld(press, nowMs); this.dropped++) this.#removeOldest(press)
  }

  #removeOldest(press: number): void {
    const madeMs = this.#madeMs[press] ?? []
    madeMs.shift()
    this.presses[press] = Math.min(MAX_PRESSES_A_TICK, madeMs.length)
    this.queues?.removeOldest(press, 1)
  }

  /** Returns what the screen showed at the press that waits for the next tick. Undefined if no press waits. */
  pressStamp(): ViewStamp | undefined {
    for (let press = 0; press < this.presses.length; press++)
      if ((this.presses[press] ?? 0) > 0) return this.pressStamps[press]
    return undefined
  }

  /**
   * Removes the presses that a tick has taken. It takes one press with values of each kind, or `perTick`. The others
   * wait, and are judged by `shown`, because the server does not believe an older view.
   */
  clearPresses(shown?: ViewStamp): void {
    for (let press = 0; press < this.presses.length; press++) {
      const count = this.presses[press] ?? 0
      if (count === 0) continue
      for (let left = this.queues?.perTick(press) || count; left > 0; left--) this.#removeOldest(press)
      Object.assign(this.pressStamps[press] ?? {}, shown)
    }
  }
}

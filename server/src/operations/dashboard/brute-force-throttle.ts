/**
 * Slows down callers who guess tokens. After a few wrong tokens, the tokens of that address are judged late, and only a few
 * at a time. Right tokens wait, too, or the missing answer would tell a wrong token at once. No address is ever banned, and a
 * token that has worked from an address does not wait at that address. So a stranger behind the operator's proxy cannot
 * sign the operator out.
 */
import { NetError } from '@tickmesh/shared'
import { setBounded } from '../../core/bounded-map.ts'
import type { Log } from '../../log/log-line.ts'
import type { LogLimitClock } from '../log-rate-limiter.ts'

const FREE_GUESSES = 5
const WAIT_MS = 2_000
const MAX_WAITING = 16
/** After this long without a wrong token, an address is not slowed down any more. */
const FORGET_MS = 60_000
/** Of each of the two tables. The oldest entry goes first. */
const MAX_ENTRIES = 10_000

export class BruteForceThrottle {
  readonly #guessers = new Map<string, { wrong: number; lastMs: number; waiting: number }>()
  /** Apart from the guessers, so that these cannot push an operator out. */
  readonly #proven = new Map<string, true>()
  readonly #clock: LogLimitClock
  readonly #log: Log

  constructor(clock: LogLimitClock, log: Log) {
    this.#clock = clock
    this.#log = log
  }

  /** Resolves when the visitor may learn the result. `name` is that of its token, if that is right. Rejects with TOO_FAST. */
  async pass(address: string, name: string | undefined): Promise<void> {
    const pair = `${address} ${name}`
    if (name !== undefined && this.#proven.has(pair)) return
    const nowMs = this.#clock.nowMs()
    const known = this.#guessers.get(address)
    const guesser = known && nowMs - known.lastMs < FORGET_MS ? known : { wrong: 0, lastMs: nowMs, waiting: 0 }
    if (guesser.waiting >= MAX_WAITING)
      throw new NetError('TOO_FAST', 'too many wrong tokens came from this address.', 'Try again in a few seconds.')
    const mustWait = guesser.wrong >= FREE_GUESSES
    if (name === undefined) {
      guesser.lastMs = nowMs
      setBounded(this.#guessers, address, guesser, MAX_ENTRIES)
      const message = `${FREE_GUESSES} wrong tokens for the console came from ${address}, which is slowed down now.`
      if (++guesser.wrong === FREE_GUESSES) this.#log({ level: 'warn', event: 'wrong-tokens', message })
    }
    if (mustWait) {
      guesser.waiting++
      await new Promise<void>((resolve) => this.#clock.after(WAIT_MS, resolve))
      guesser.waiting--
    }
    if (name !== undefined) setBounded(this.#proven, pair, true, MAX_ENTRIES)
  }
}

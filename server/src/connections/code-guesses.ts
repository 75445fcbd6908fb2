/**
 * Limits how many wrong codes one address may try: ids of rooms, and codes of parties.
 *
 * A code is paid for before it is looked up, and refunded once it has proved right. So neither parallel requests nor an
 * early disconnect make a guess free. An address that cannot pay is refused for right codes, too, or the refusal would
 * tell them apart. A class behind one NAT asks for the same few codes, so a recent code costs nothing.
 */
import { NetError } from '@tickmesh/shared'
import { TokenBucket } from './token-bucket.ts'

/** For this long, a wrong code may be repeated for free. That is short, because a new room may get it. */
const WRONG_MS = 60_000
/** For this long after its last use, a right code works even if the address cannot pay. */
const RIGHT_MS = 600_000
/** How many right codes, and how many unproven ones, an address may repeat for free. Further ones replace the oldest. */
const MAX_REMEMBERED = 256

export class TooManyGuesses extends NetError {
  constructor(waitMs: number) {
    const wait = Number.isFinite(waitMs) ? `Try again in ${Math.ceil(waitMs / 1000)} s. ` : ''
    const remedy = `${wait}To allow more, raise limits.wrongCodesPerMinute of the server.`
    super('TOO_FAST', 'your address has asked for too many rooms or parties that do not exist.', remedy)
    if (Number.isFinite(waitMs)) this.retryAfterMs = Math.ceil(waitMs)
  }
}

export class CodeGuesses {
  readonly #perMinute: number
  readonly #bucket: TokenBucket
  /** Until when each code is free. The address has paid for those in `#unproven`. */
  readonly #unproven = new Map<string, number>()
  readonly #right = new Map<string, number>()

  constructor(perMinute: number, burst: number, nowMs: number) {
    this.#perMinute = perMinute
    this.#bucket = new TokenBucket(perMinute / 60, burst, nowMs)
  }

  /**
   * Pays for a code, or returns the refusal. Every shard of a cluster answers for all codes, so each allows only its
   * share of the rate.
   */
  ask(code: string, shards: number, nowMs: number): TooManyGuesses | undefined {
    const isFree = [this.#right, this.#unproven].some((codes) => nowMs < (codes.get(code) ?? nowMs))
    if (isFree) return undefined
    this.#bucket.setRate(this.#perMinute / 60 / shards, nowMs)
    if (!this.#bucket.take(1, nowMs)) return new TooManyGuesses(this.#bucket.waitMs(1, nowMs))
    remember(this.#unproven, code, nowMs + WRONG_MS)
    return undefined
  }

  /** The code's room or party exists. */
  found(code: string, nowMs: number): void {
    if (this.#unproven.delete(code)) this.#bucket.spend(-1)
    remember(this.#right, code, nowMs + RIGHT_MS)
  }

  isUnused(nowMs: number): boolean {
    return this.#bucket.isFull(nowMs)
  }
}

function remember(codes: Map<string, number>, code: string, untilMs: number): void {
  codes.delete(code)
  codes.set(code, untilMs)
  if (codes.size > MAX_REMEMBERED) codes.delete(codes.keys().next().value ?? '')
}

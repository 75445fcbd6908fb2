/**
 * Gives `ctx.secretRandom` its numbers, and logs those of the newest tick. Recordings and crash files store that log in
 * place of a key, so they can repeat a tick, and tell nothing about the next one.
 */

/** Returns 32 random bits, as a signed integer. Equal arguments give equal bits, so a step that runs again draws the same. */
export interface SecretSource {
  /** `index` counts the entity's draws in that tick: from 0 upwards, or from -1 downwards if its owner has pressed. */
  bitsAt(tick: number, entity: number, index: number): number
}

/** A draw in the log is its tick, its entity, its index and its bits. */
export const DRAW_WIDTH = 4
/** Further draws of a tick are not logged. */
export const MAX_LOGGED_DRAWS = 65_536

export class SecretDraws {
  source: SecretSource
  #log = new Int32Array(0)
  #roomTick = -1
  #count = 0

  constructor(source: SecretSource) {
    this.source = source
  }

  /** `tick` is earlier than `roomTick` if the step runs a late input. */
  draw(roomTick: number, tick: number, entity: number, index: number): number {
    const bits = this.source.bitsAt(tick, entity, index)
    if (roomTick !== this.#roomTick) this.#count = 0
    this.#roomTick = roomTick
    const at = DRAW_WIDTH * this.#count++
    if (this.#count > MAX_LOGGED_DRAWS) return bits
    if (at === this.#log.length) this.#grow()
    const log = this.#log
    log[at] = tick
    log[at + 1] = entity
    log[at + 2] = index
    log[at + 3] = bits
    return bits
  }

  #grow(): void {
    const log = new Int32Array(Math.max(16 * DRAW_WIDTH, 2 * this.#log.length))
    log.set(this.#log)
    this.#log = log
  }

  /** How many numbers the steps have drawn in that tick of the room. Only the newest tick is known. */
  countIn(roomTick: number): number {
    return roomTick === this.#roomTick ? this.#count : 0
  }

  /** The logged draws of that tick, valid until the next draw. */
  logOf(roomTick: number): Int32Array {
    return this.#log.subarray(0, DRAW_WIDTH * Math.min(MAX_LOGGED_DRAWS, this.countIn(roomTick)))
  }
}

/** Repeats the draws of a log. Any other draw comes from `others`, or is 0. */
export function loggedSource(log: ArrayLike<number>, others?: SecretSource): SecretSource {
  const logged = new Map<string, number | undefined>()
  for (let at = 0; at < log.length; at += DRAW_WIDTH)
    logged.set(`${log[at]} ${log[at + 1]} ${log[at + 2]}`, log[at + 3])
  return {
    bitsAt: (tick, entity, index) =>
      logged.get(`${tick} ${entity} ${index}`) ?? others?.bitsAt(tick, entity, index) ?? 0,
  }
}

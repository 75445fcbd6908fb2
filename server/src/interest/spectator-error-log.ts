/**
 * Handles the throws of interest functions for spectators. A function that reads `viewer.seat` throws for them all the time,
 * and harms no player. So such a throw only hides something: it never fails a room, nor counts against a release.
 */
import { errorOf } from '../log/game-error-log-line.ts'
import type { Log } from '../log/log-line.ts'
import type { InterestFunction, SpectatorErrors } from './guard-interest.ts'

/** After `visible` has thrown for some entities, one tick calls it again for at most this many of them. */
const MAX_RETRIES_PER_TICK = 4

const OUTCOMES: Partial<Record<InterestFunction, string>> = {
  visible: 'they do not get that entity. Write `if (viewer === undefined) return …` first, with what anyone may see',
  hears: 'they miss that event. Write `if (viewer === undefined) return isSeen` first',
  center: 'they have no viewpoint. Write `if (viewer === undefined) return …` first, with the points they see around',
}

interface Clock {
  readonly tick: number
  readonly game: { readonly tickRate: number }
}

export class SpectatorErrorLog implements SpectatorErrors {
  readonly #clock: Clock
  readonly #options: { readonly id: string; readonly log: Log }
  readonly #logged = new Set<InterestFunction>()
  /** Maps each entity to the last tick in which `visible` threw for it. */
  readonly #failedTicks = new WeakMap<object, number>()
  #retryTick = -1
  #retries = 0

  constructor(clock: Clock, options: { readonly id: string; readonly log: Log }) {
    this.#clock = clock
    this.#options = options
  }

  threw(name: InterestFunction, error: unknown): void {
    if (this.#logged.has(name)) return
    this.#logged.add(name)
    const { id, log } = this.#options
    const message = `rules.interest.${name} failed for spectators, whose \`viewer\` is undefined, so ${OUTCOMES[name]}. The cause: ${errorOf(error).message}`
    log({ level: 'warn', event: 'hidden-from-spectators', message, room: id })
  }

  rejected(name: InterestFunction, error: unknown): void {
    this.threw(name, error)
  }

  failedFor(entity: object): void {
    this.#failedTicks.set(entity, this.#clock.tick)
  }

  mayAskAbout(entity: object): boolean {
    const failedTick = this.#logged.size === 0 ? undefined : this.#failedTicks.get(entity)
    if (failedTick === undefined) return true
    const { tick, game } = this.#clock
    if (tick - failedTick < game.tickRate) return false
    if (this.#retryTick !== tick) this.#retries = 0
    this.#retryTick = tick
    return this.#retries++ < MAX_RETRIES_PER_TICK && this.#failedTicks.delete(entity)
  }
}

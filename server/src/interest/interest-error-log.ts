/** Logs the errors of one room's interest functions, and decides whether its match can go on with them. */
import { failureLine } from '../log/game-error-log-line.ts'
import type { Log } from '../log/log-line.ts'
import type { ThrownCall } from '../log/thrown-call.ts'
import type { InterestErrors, InterestFunction } from './guard-interest.ts'
import { SpectatorErrorLog } from './spectator-error-log.ts'

/** Each error takes some µs. More than these in one tick would slow down the other rooms, so they fail this one. */
const MAX_PER_TICK = 1_000
const REPEAT_SECONDS = 60

const OUTCOMES: Record<InterestFunction, string> = {
  visible: 'the entity is hidden from that player',
  center: 'that player has no viewpoint',
  priority: 'the entity has the priority 1',
  hears: 'that player misses the event',
  extents: 'the entity covers only its position, and the points that were added',
  predict: "the entity's updates may wait for the budget",
}

export interface InterestErrorOptions {
  readonly id: string
  readonly log: Log
  readonly onThrow?: ((call: ThrownCall) => void) | undefined
  readonly countInterestError?: (() => void) | undefined
}

export class InterestErrorLog implements InterestErrors {
  readonly ofSpectators: SpectatorErrorLog
  readonly #world: { readonly tick: number; readonly game: { readonly tickRate: number } }
  readonly #options: InterestErrorOptions
  readonly #loggedTicks = new Map<InterestFunction, number>()
  /** The functions whose result was reported as no boolean. */
  readonly #unclear = new Set<InterestFunction>()
  #tick = -1
  #countInTick = 0

  constructor(world: { readonly tick: number; readonly game: { tickRate: number } }, options: InterestErrorOptions) {
    this.ofSpectators = new SpectatorErrorLog(world, options)
    this.#world = world
    this.#options = options
  }

  threw(name: InterestFunction, error: unknown): void {
    if (this.#tick !== this.#world.tick) this.#countInTick = 0
    this.#tick = this.#world.tick
    if (++this.#countInTick > MAX_PER_TICK) throw error
    this.rejected(name, error)
  }

  rejected(name: InterestFunction, error: unknown): void {
    this.#options.countInterestError?.()
    if (this.#isDue(name)) this.#log(name, error)
  }

  notBoolean(name: InterestFunction): void {
    if (this.#unclear.has(name)) return
    this.#unclear.add(name)
    const message = `rules.interest.${name} returned a value that is no boolean, so ${OUTCOMES[name]}. Only true counts: compare the value, or wrap it in Boolean().`
    this.#options.log({ level: 'warn', event: 'interest-not-boolean', message, room: this.#options.id })
  }

  #isDue(name: InterestFunction): boolean {
    const { tick, game } = this.#world
    const loggedTick = this.#loggedTicks.get(name)
    return loggedTick === undefined || tick - loggedTick >= REPEAT_SECONDS * game.tickRate
  }

  #log(name: InterestFunction, error: unknown): void {
    this.#loggedTicks.set(name, this.#world.tick)
    const { id, log, onThrow } = this.#options
    const place = name === 'predict' ? "the game's predict" : `rules.interest.${name}`
    const problem = `${place} failed, so ${OUTCOMES[name]}. The match continues, but fix the function. A room logs this once a minute. The cause`
    log(failureLine('interest-failed', problem, error, { room: id }))
    onThrow?.({ name: `interest.${name}`, error })
  }
}

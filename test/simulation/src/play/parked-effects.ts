/** Judges each effect that a server parks. Every reason for parking needs its own recorded fact. */
import type { Effect, EffectRules } from '../../../../server/src/room/api/side-effect-api.ts'
import { PARK_REASONS } from '../../../../server/src/store/outbox-api.ts'
import type { FeatureContext } from '../game/feature-context.ts'
import type { ServerHome } from './gameplay-api.ts'

const OPERATOR_MS = 1_000

export class ParkedEffects {
  readonly #stage: FeatureContext
  /** The calls that have begun, and have not ended. */
  readonly #calls = new Set<{ readonly id: string; hasDied(): boolean }>()

  constructor(stage: FeatureContext) {
    this.#stage = stage
  }

  /** Returns the same functions, which now record their calls. */
  watch(effects: EffectRules, machine: ServerHome): EffectRules {
    const { boot } = machine
    const hasDied = () => machine.boot !== boot || machine.process === undefined
    const watched = (run: EffectRules[string]) => (effect: Effect) => {
      const call = { id: effect.id, hasDied }
      const end = () => void (hasDied() || this.#calls.delete(call))
      const result = run(effect)
      this.#calls.add(call)
      Promise.resolve(result).then(end, end)
      return result
    }
    return Object.fromEntries(Object.entries(effects).map(([name, run]) => [name, watched(run)]))
  }

  /** `message` is that of the line `effect-parked`. An operator retries an effect that random crashes have parked. */
  explain(message: string): boolean {
    const { time, database, failures, matches } = this.#stage
    const id = /\((\S+)\) is parked/.exec(message)?.[1] ?? ''
    const unread = failures.finishedUnread.find((key) => id.startsWith(key))
    if (message.includes(PARK_REASONS.stale)) return unread !== undefined
    if (message.includes(PARK_REASONS.unsaved))
      return unread !== undefined && matches.excuses.for(unread, 'payouts') !== undefined
    const hasCrashed = message.includes(PARK_REASONS.crash)
      ? [...this.#calls].some((call) => call.id === id && call.hasDied())
      : message.includes('processes in a row have died') && database?.claims.explainsParking(id) === true
    if (hasCrashed && !failures.poisoned.has(id)) time.at(time.now() + OPERATOR_MS, () => database?.retryEffect(id))
    return hasCrashed
  }
}

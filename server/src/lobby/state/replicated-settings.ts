/** Operators' settings. If two shards write the same key at the same time, the value with the later timestamp wins. */
import { NetError } from '@tickmesh/shared'
import type { LobbyLimits, LobbyRules } from './convergence-rules.ts'
import type { DotStore } from './crdt/dot-store.ts'
import type { SendOperation } from './crdt/operation.ts'
import { type Plain, problemOf } from './validate-plain-data.ts'

export interface SettingsOptions {
  readonly limits: Pick<LobbyLimits, 'maxSettings' | 'maxValueBytes'>
  readonly rules: Pick<LobbyRules, 'lastWriter'>
}

const MAX_KEY_LENGTH = 256

export class ReplicatedSettings {
  readonly #store: DotStore
  readonly #options: SettingsOptions
  readonly #send: SendOperation

  constructor(store: DotStore, options: SettingsOptions, send: SendOperation) {
    this.#store = store
    this.#options = options
    this.#send = send
  }

  get(key: string): Plain | undefined {
    const [first, ...others] = this.#store.of(key)
    const { lastWriter } = this.#options.rules
    let last = first
    for (const entry of others) if (last !== undefined && lastWriter(entry.stamp, last.stamp)) last = entry
    return last?.value
  }

  /** Undefined deletes the setting. */
  set(key: string, value: unknown): void {
    const isNew = !this.#store.has(key)
    if (isNew && value === undefined) return
    const { maxSettings, maxValueBytes } = this.#options.limits
    const tooLong = key.length > MAX_KEY_LENGTH ? `its key has ${key.length} characters` : undefined
    const problem = tooLong ?? problemOf(value ?? null, maxValueBytes)
    if (problem !== undefined)
      throw new NetError(
        'BAD_ARGUMENT',
        `cannot store the setting ${key.slice(0, MAX_KEY_LENGTH)}: ${problem}.`,
        `Use text, numbers, booleans, lists and plain objects, with at most ${maxValueBytes} bytes in all, and at most ${MAX_KEY_LENGTH} characters for the key.`,
      )
    if (isNew && this.#store.size >= maxSettings)
      throw new NetError(
        'TOO_LARGE',
        `cannot add the setting ${key}: there are already ${maxSettings}, the maximum.`,
        'Delete some by setting them to undefined.',
      )
    this.#send(this.#store.change(key, value as Plain | undefined))
  }
}

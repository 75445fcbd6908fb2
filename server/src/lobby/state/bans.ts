/**
 * The bans that no database has yet (an observed-remove set, Bieniusa et al., 2012). If one shard lifts a ban while
 * another sets the same ban, the ban stays.
 */
import { NetError } from '@tickmesh/shared'
import type { DotStore } from './crdt/dot-store.ts'
import type { SendOperation } from './crdt/operation.ts'

const MAX_SUBJECT_LENGTH = 256

/** Gets what `ban` and `unban` of this shard do. */
export interface DurableBans {
  /** Calls `forget` once the database has the ban, so that the lobby needs it no longer. */
  add(subject: string, isNew: boolean, forget: () => void): void
  remove(subject: string, wasListed: boolean): void
  subjects(): readonly string[]
}

export class Bans {
  readonly #store: DotStore
  readonly #max: number
  readonly #send: SendOperation
  #all: ReadonlySet<string> = new Set()
  #version = 0

  constructor(store: DotStore, max: number, send: SendOperation) {
    this.#store = store
    this.#max = max
    this.#send = send
  }

  all(): ReadonlySet<string> {
    if (this.#version !== this.#store.version) {
      this.#all = new Set([...this.#store.keys()].sort())
      this.#version = this.#store.version
    }
    return this.#all
  }

  /** Like `remove`, this returns whether something has changed. */
  add(subject: string): boolean {
    const key = subject.slice(0, MAX_SUBJECT_LENGTH)
    if (this.#store.has(key)) return false
    if (this.#store.size >= this.#max)
      throw new NetError(
        'TOO_LARGE',
        `cannot ban ${key}: there are already ${this.#max} bans, the maximum.`,
        'Remove old bans, or keep them in your own accounts.',
      )
    this.#send(this.#store.change(key, null))
    return true
  }

  remove(subject: string): boolean {
    const key = subject.slice(0, MAX_SUBJECT_LENGTH)
    if (!this.#store.has(key)) return false
    this.#send(this.#store.change(key, undefined))
    return true
  }
}

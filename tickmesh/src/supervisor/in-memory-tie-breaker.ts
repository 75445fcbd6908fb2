/**
 * The supervisor as its cluster's authority, so that two shards can fail over. Memory is enough for the record, because
 * no shard outlives the supervisor.
 */
import type { AuthorityCalls } from './ipc-messages.ts'

export class InMemoryTieBreaker {
  #value: string | undefined
  #revision = 0

  readonly calls: AuthorityCalls = {
    readAuthority: () => ({ value: this.#value, revision: String(this.#revision) }),
    replaceAuthority: ({ before, value }) => {
      if (before.revision !== String(this.#revision)) return false
      this.#value = value
      this.#revision++
      return true
    },
  }

  /** Call this only while no shard runs. The next shards then start a cluster without waiting for the earlier ones. */
  clear(): void {
    this.#value = undefined
    this.#revision++
  }
}

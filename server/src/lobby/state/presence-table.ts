/**
 * Lists the lobby's users that this shard knows of. A user who moves between two shards is listed by both for a
 * moment, and counts as present if one of them says so.
 */
import type { ShardId } from '../../core/shard-id.ts'
import type { Presence } from './lobby-api.ts'

/** What `where` says of a party member who has lost the connection, and may come back. */
export const AWAY = ''

interface Listed {
  readonly shardId: ShardId
  readonly presence: Presence
}

export class PresenceTable {
  readonly #byId = new Map<string, readonly Listed[]>()

  get size(): number {
    return this.#byId.size
  }

  /** Sets what one shard says of a person. */
  set(shardId: ShardId, id: string, presence: Presence | undefined): void {
    const listed = this.#byId.get(id)?.filter((one) => one.shardId !== shardId) ?? []
    if (presence !== undefined) listed.push({ shardId, presence })
    if (listed.length === 0) this.#byId.delete(id)
    else this.#byId.set(id, listed)
  }

  /** Returns the same object until the person changes. */
  get(id: string): Presence | undefined {
    const listed = this.#byId.get(id)
    return (listed?.find(({ presence }) => presence.where !== AWAY) ?? listed?.at(-1))?.presence
  }

  shardsOf(id: string): ShardId[] {
    return this.#byId.get(id)?.map(({ shardId }) => shardId) ?? []
  }

  /** Everyone once, in the order in which they came. */
  *all(): IterableIterator<Presence> {
    for (const id of this.#byId.keys()) {
      const presence = this.get(id)
      if (presence !== undefined) yield presence
    }
  }
}

/** Finds out whether another shard answers. Everyone who asks about the same shard at the same time shares one connection. */
import type { Duplex } from 'node:stream'
import type { ShardId } from '../../core/shard-id.ts'

export class ShardProbe {
  readonly #reach: (shard: ShardId) => Promise<Duplex>
  readonly #asked = new Map<ShardId, Promise<boolean>>()

  /** `reach` connects to a shard, and rejects if that is not possible. */
  constructor(reach: (shard: ShardId) => Promise<Duplex>) {
    this.#reach = reach
  }

  /** Never rejects. A shard that hangs is given up after the time limit of `reach`. */
  answers(shard: ShardId): Promise<boolean> {
    const known = this.#asked.get(shard)
    if (known !== undefined) return known
    const reached = (stream: Duplex): boolean => {
      stream.destroy()
      return true
    }
    const asked = this.#reach(shard).then(reached, () => false)
    this.#asked.set(shard, asked)
    return asked.finally(() => this.#asked.delete(shard))
  }
}

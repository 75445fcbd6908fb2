/**
 * Queue of gossip messages. Each is sent a limited number of times, and those that were sent least often go first. When
 * the queue is full, it drops one of the messages that were sent most often.
 */
import { firstNotBefore } from '../../core/binary-search.ts'

interface Broadcast {
  /** The member that the message is about. A new message replaces the queued message about it. Empty: nothing is replaced. */
  readonly subject: string
  readonly bytes: Uint8Array
  readonly order: number
  transmits: number
}

/** The most messages in one packet. Older versions of memberlist misread packets with more. */
const MAX_PARTS = 127

export class BroadcastQueue {
  /** The bucket at index n has the messages that were sent n times, in the order in which they are sent next. */
  readonly #buckets: Broadcast[][] = []
  readonly #bySubject = new Map<string, Broadcast>()
  readonly #capacity: number
  #size = 0
  #order = 0

  constructor(capacity: number) {
    this.#capacity = capacity
  }

  get size(): number {
    return this.#size
  }

  /** The queue keeps `bytes` without copying them, so the caller must not change them afterwards. */
  queue(subject: string, bytes: Uint8Array): void {
    this.#remove(this.#bySubject.get(subject))
    if (this.#size >= this.#capacity) this.#remove(this.#buckets.findLast(({ length }) => length > 0)?.at(-1))
    this.#insert({ subject, bytes, order: this.#order++, transmits: 0 })
  }

  /**
   * Appends messages to `out` as long as they fit into `spaceBytes`, and returns the space that is left. A message that
   * was sent `limit` times leaves the queue. Hot path.
   */
  take(out: Uint8Array[], spaceBytes: number, perMessageBytes: number, limit: number): number {
    if (this.#size === 0) return spaceBytes
    let space = spaceBytes
    const taken: Broadcast[] = []
    const isTooLong = ({ bytes }: Broadcast) => bytes.length + perMessageBytes > space
    for (const bucket of this.#buckets) {
      while (out.length < MAX_PARTS) {
        const broadcast = bucket[firstNotBefore(bucket, isTooLong)]
        if (broadcast === undefined) break
        this.#remove(broadcast)
        taken.push(broadcast)
        out.push(broadcast.bytes)
        space -= broadcast.bytes.length + perMessageBytes
      }
    }
    for (const broadcast of taken) if (++broadcast.transmits < limit) this.#insert(broadcast)
    return space
  }

  #insert(broadcast: Broadcast): void {
    // A message comes from the bucket before this one, so the list has no holes.
    const bucket = this.#buckets[broadcast.transmits] ?? []
    this.#buckets[broadcast.transmits] = bucket
    bucket.splice(placeOf(bucket, broadcast), 0, broadcast)
    if (broadcast.subject !== '') this.#bySubject.set(broadcast.subject, broadcast)
    this.#size++
  }

  #remove(broadcast: Broadcast | undefined): void {
    if (broadcast === undefined) return
    const bucket = this.#buckets[broadcast.transmits] ?? []
    bucket.splice(placeOf(bucket, broadcast), 1)
    this.#bySubject.delete(broadcast.subject)
    this.#size--
  }
}

/** Longer messages come first, and of equally long ones the newer. */
function placeOf(bucket: readonly Broadcast[], { bytes, order }: Broadcast): number {
  return firstNotBefore(bucket, (other) => (other.bytes.length - bytes.length || other.order - order) > 0)
}

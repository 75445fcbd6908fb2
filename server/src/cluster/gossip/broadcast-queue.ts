/**
 * Queue of gossip messages. Each is sent a limited number of times, and those that were sent least often go first. When
 * the queue is full, it drops one of the messages that were sent most often.
 */

interface Broadcast {
  /** The member that the message is about. A new message replaces the queued one. Empty: it replaces none. */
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
  readonly #taken: Broadcast[] = []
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
    if (subject !== '') {
      const before = this.#bySubject.get(subject)
      if (before !== undefined) this.#remove(before)
    }
    if (this.#size >= this.#capacity) this.#dropOne()
    const broadcast = { subject, bytes, order: this.#order++, transmits: 0 }
    if (subject !== '') this.#bySubject.set(subject, broadcast)
    this.#insert(broadcast)
  }

  /**
   * Appends messages to `out` as long as they fit into `spaceBytes`, and returns the space that is left. A message that
   * was sent `limit` times leaves the queue. Hot path.
   */
  take(out: Uint8Array[], spaceBytes: number, perMessageBytes: number, limit: number): number {
    if (this.#size === 0) return spaceBytes
    let space = spaceBytes
    const taken = this.#taken
    taken.length = 0
    for (let transmits = 0; transmits < this.#buckets.length; transmits++) {
      const bucket = this.#buckets[transmits]
      if (bucket === undefined) continue
      for (;;) {
        const at = firstNotLonger(bucket, space - perMessageBytes)
        const broadcast = bucket[at]
        if (broadcast === undefined || out.length >= MAX_PARTS) break
        bucket.splice(at, 1)
        taken.push(broadcast)
        out.push(broadcast.bytes)
        space -= broadcast.bytes.length + perMessageBytes
      }
    }
    for (let i = 0; i < taken.length; i++) {
      const broadcast = taken[i]
      if (broadcast === undefined) continue
      this.#size--
      broadcast.transmits++
      if (broadcast.transmits < limit) this.#insert(broadcast)
      else this.#forget(broadcast)
    }
    taken.length = 0
    return space
  }

  #insert(broadcast: Broadcast): void {
    let bucket = this.#buckets[broadcast.transmits]
    if (bucket === undefined) {
      bucket = []
      while (this.#buckets.length <= broadcast.transmits) this.#buckets.push([])
      this.#buckets[broadcast.transmits] = bucket
    }
    bucket.splice(placeOf(bucket, broadcast), 0, broadcast)
    this.#size++
  }

  #remove(broadcast: Broadcast): void {
    const bucket = this.#buckets[broadcast.transmits] ?? []
    const at = placeOf(bucket, broadcast)
    if (bucket[at] !== broadcast) return
    bucket.splice(at, 1)
    this.#size--
    this.#forget(broadcast)
  }

  #forget(broadcast: Broadcast): void {
    if (this.#bySubject.get(broadcast.subject) === broadcast) this.#bySubject.delete(broadcast.subject)
  }

  #dropOne(): void {
    for (let transmits = this.#buckets.length - 1; transmits >= 0; transmits--) {
      const last = this.#buckets[transmits]?.pop()
      if (last === undefined) continue
      this.#size--
      this.#forget(last)
      return
    }
  }
}

function comesBefore(a: Broadcast, b: Broadcast): boolean {
  return a.bytes.length !== b.bytes.length ? a.bytes.length > b.bytes.length : a.order > b.order
}

function placeOf(bucket: readonly Broadcast[], broadcast: Broadcast): number {
  let low = 0
  let high = bucket.length
  while (low < high) {
    const middle = (low + high) >> 1
    const at = bucket[middle]
    if (at !== undefined && comesBefore(at, broadcast)) low = middle + 1
    else high = middle
  }
  return low
}

function firstNotLonger(bucket: readonly Broadcast[], maxBytes: number): number {
  let low = 0
  let high = bucket.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((bucket[middle]?.bytes.length ?? 0) > maxBytes) low = middle + 1
    else high = middle
  }
  return low
}

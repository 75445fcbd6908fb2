/**
 * Tells operators why shards do not find each other: another key, or a closed port. Each host is named at most every
 * five minutes, and at most `MAX_HOSTS` of them in that time, so that strangers cannot fill the log.
 */
import { dropOldest } from '../../core/bounded-map.ts'
import type { NoteEvent } from '../../core/cluster-events.ts'
import type { ClusterAddress } from '../../core/shard-id.ts'

/**
 * How a gossip request over TCP ended.
 * - `closed`: there was no connection
 * - `unanswered`: the other side closed the connection without an answer that this shard can decrypt
 * - `silent`: the other side did nothing until the time was over
 */
export type Contact = 'answered' | 'closed' | 'unanswered' | 'silent'

const SAY_AGAIN_MS = 300_000
const MAX_HOSTS = 64
/** Other shards may still be starting, so it is not logged earlier that there is no connection to them. */
const PATIENCE_MS = 10_000
/** A shard tries each address again within this time. */
const MEMORY_MS = 120_000

export class ConnectivityWarnings {
  readonly #note: NoteEvent
  /** When each host was last named in the log. */
  readonly #saidMs = new Map<string, number>()
  /** Since when requests to an address have failed. If there are too many addresses, the oldest one is forgotten. */
  readonly #failingMs = new Map<ClusterAddress, number>()
  /** Whether any shard has answered. Later, a shard that cannot be reached has died, and others report that. */
  #isInTouch = false
  #answeredMs = Number.NEGATIVE_INFINITY
  /** When shards last closed the connection without an answer. */
  readonly #refusedMs = new Map<ClusterAddress, number>()
  /** Shards that have answered, so they have the same key. If there are too many, the oldest one is forgotten. */
  readonly #answered = new Set<ClusterAddress>()
  /** Hosts that have sent something by TCP which no key decrypts. */
  readonly #strangers = new Set<string>()

  constructor(note: NoteEvent) {
    this.#note = note
  }

  /**
   * Call this for a packet or a request that none of this shard's keys decrypts. Only a packet (UDP) comes from the other
   * shard's cluster port. So after the first request (TCP), the log waits for a packet that names the port.
   */
  undecryptable(from: ClusterAddress, by: 'UDP' | 'TCP', nowMs: number): void {
    const host = from.slice(0, from.lastIndexOf(':'))
    if (by === 'TCP' && !this.#strangers.has(host)) {
      if (this.#strangers.size >= MAX_HOSTS) this.#strangers.clear()
      this.#strangers.add(host)
      return
    }
    const sender = by === 'UDP' ? from : host
    this.#warn(
      `from ${host}`,
      nowMs,
      'other-key',
      `${sender} sends messages that the key of this shard does not decrypt. If it is a shard of this cluster, give both the same key file`,
    )
  }

  /**
   * Returns why this shard is alone, if the reason is its key: others closed its connections, and none has answered.
   */
  otherKey(nowMs: number): string | undefined {
    if (nowMs - this.#answeredMs < MEMORY_MS) return undefined
    const refusing = [...this.#refusedMs].filter(([, atMs]) => nowMs - atMs < MEMORY_MS).map(([address]) => address)
    if (refusing.length === 0) return undefined
    return `${refusing.sort().join(', ')} cannot decrypt what this shard sends, so it has another key. Give all shards the same key file, and restart this one`
  }

  /** `reason` is the error of the connection, if there was one. */
  ended(to: ClusterAddress, contact: Contact, reason: string | undefined, nowMs: number): void {
    if (contact === 'answered') {
      this.#isInTouch = true
      this.#answeredMs = nowMs
      this.#refusedMs.clear()
      this.#failingMs.delete(to)
      this.#answered.delete(to)
      this.#answered.add(to)
      dropOldest(this.#answered, MAX_HOSTS)
      return
    }
    if (contact !== 'unanswered') this.#refusedMs.delete(to)
    else if (this.#refusedMs.has(to) || this.#refusedMs.size < MAX_HOSTS) this.#refusedMs.set(to, nowMs)
    const sinceMs = this.#failingMs.get(to)
    if (sinceMs === undefined) {
      this.#failingMs.set(to, nowMs)
      dropOldest(this.#failingMs, MAX_HOSTS)
      return
    }
    const isPersistent = nowMs - sinceMs >= PATIENCE_MS
    const warn = (event: 'no-tcp' | 'other-key', message: string) => this.#warn(`to ${to}`, nowMs, event, message)
    if (contact === 'silent') {
      const problem = `${to} accepts connections of this shard, but does nothing with them`
      warn('no-tcp', `${problem}. Look whether its process hangs`)
    } else if (contact === 'closed') {
      if (this.#isInTouch || !isPersistent) return
      const problem = `cannot connect to ${to} by TCP${reason === undefined ? '' : ` (${reason})`}`
      warn('no-tcp', `${problem}. If a shard runs there, open its cluster port for TCP and UDP`)
    } else if (!this.#answered.has(to)) {
      const problem = `${to} accepts connections of this shard, but does not answer them`
      warn('other-key', `${problem}. Probably it has another key. Give both shards the same key file`)
    } else if (isPersistent) {
      // A shard that has just lost its place in the cluster does this, too, until it joins again.
      const problem = `${to} has answered this shard before, but now closes its connections`
      warn('no-tcp', `${problem}. Look at the log there`)
    }
  }

  /** Logs the message, unless there was one about `what` in the last minutes. */
  #warn(what: string, nowMs: number, event: 'no-tcp' | 'other-key', message: string): void {
    for (const [other, saidMs] of this.#saidMs) if (nowMs - saidMs >= SAY_AGAIN_MS) this.#saidMs.delete(other)
    if (this.#saidMs.has(what) || this.#saidMs.size >= MAX_HOSTS) return
    this.#saidMs.set(what, nowMs)
    this.#note(event, message)
  }
}

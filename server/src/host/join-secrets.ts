/**
 * Keeps one call of `join` from paying twice. Its hellos share a secret that the client has drawn, by which a retry finds
 * its seat. But the seat may be gone, with all that was known of it. So only the process that has got the secret's first
 * hello may let `onJoin` charge for it, and only once. Another process cannot know what the first has done.
 */
import type { HelloMessage } from '@tickmesh/shared/internal'
import { hashOf } from '#secret-hash'
import type { JoinPermit } from '../room/players/resume-token.ts'

/** Beyond this, the oldest is forgotten. If its `onJoin` charges, that client has to join again. */
const MAX_UNPAID = 10_000

export class JoinSecrets {
  /** The keys of the secrets whose joins may still be charged here. */
  readonly #unpaid = new Set<string>()

  received({ joinSecret, repeats = 0 }: HelloMessage): void {
    if (joinSecret === undefined || repeats > 0) return
    this.#unpaid.add(keyOf(joinSecret))
    if (this.#unpaid.size > MAX_UNPAID) this.#unpaid.delete(this.#unpaid.values().next().value ?? '')
  }

  /** Returns the hello for the shard that runs the room. That shard may charge the join instead of this one. */
  passOn(hello: HelloMessage): HelloMessage {
    const { joinSecret, repeats = 0 } = hello
    if (joinSecret === undefined) return hello
    return { ...hello, repeats: this.#unpaid.delete(keyOf(joinSecret)) ? 0 : Math.max(1, repeats) }
  }

  /** Undefined for a client that has no secret. */
  permitOf({ joinSecret }: HelloMessage): JoinPermit | undefined {
    if (joinSecret === undefined) return undefined
    const key = keyOf(joinSecret)
    return { mayCharge: () => this.#unpaid.has(key), end: () => void this.#unpaid.delete(key) }
  }
}

/** A join secret is its player's first resume secret. The prefix keeps it apart from those that the server draws. */
export function asResumeSecret(joinSecret: string): string {
  return `join ${joinSecret}`
}

/** Maps may compare keys in variable time, because a hash reveals nothing of its secret. */
export function keyOfHash(hash: Uint8Array): string {
  return String.fromCharCode(...hash)
}

export function keyOf(joinSecret: string): string {
  return keyOfHash(hashOf(asResumeSecret(joinSecret)))
}

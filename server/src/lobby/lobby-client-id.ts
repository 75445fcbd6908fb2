/**
 * Ids of lobby clients. An id is the hash of a secret that only its client has. So a client that comes back can prove
 * to any shard who it is, and no shard has to remember it.
 */
import { hashOf } from '#secret-hash'

/** With this many bytes, it is practically impossible to find another secret with the same hash. */
const ID_BYTES = 12

export function lobbyClientIdOf(secret: string): string {
  return Array.from(hashOf(secret).subarray(0, ID_BYTES), (byte) => byte.toString(16).padStart(2, '0')).join('')
}

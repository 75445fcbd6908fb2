/**
 * A room's epoch identifies its owner: the server of a cluster that runs the room. Each new owner gets a higher epoch,
 * and clients ignore messages from an owner with a lower epoch. An epoch consists of three numbers; the first one that
 * differs decides which epoch is higher. Rooms on a single server have no epoch.
 *
 * A snapshot has only one byte of the epoch's hash, because the whole epoch would be up to a tenth of all traffic. Leases
 * and the welcome are enough while everything works. The byte catches most other faults, such as a proxy that joins two
 * different connections.
 */
import { hashFinish, hashStep } from '../../bytes/hash.ts'

export type EpochTriple = readonly [generation: number, view: number, k: number]

/** The result of `epochTag` for a room without an epoch. */
export const NO_TAG = -1

export function isEpochTriple(value: unknown): value is EpochTriple {
  return Array.isArray(value) && value.length === 3 && value.every((part) => Number.isSafeInteger(part) && part >= 0)
}

/**
 * True if `epoch` belongs to an earlier owner than `known`. A missing `epoch` counts as earlier. If `known` is
 * undefined, the result is false.
 */
export function isStaleEpoch(epoch: EpochTriple | undefined, known: EpochTriple | undefined): boolean {
  if (known === undefined) return false
  if (epoch === undefined) return true
  const differs = epoch.findIndex((part, i) => part !== known[i])
  return differs >= 0 && (epoch[differs] ?? 0) < (known[differs] ?? 0)
}

/**
 * Returns the tag of an epoch: the byte, 0 to 255, that stands for it in snapshot messages. Returns NO_TAG if there is
 * no epoch.
 */
export function epochTag(epoch: EpochTriple | undefined): number {
  if (epoch === undefined) return NO_TAG
  let hash = 0
  for (const part of epoch) hash = hashStep(hashStep(hash, part | 0), Math.floor(part / 2 ** 32))
  return hashFinish(hash, 24) & 255
}

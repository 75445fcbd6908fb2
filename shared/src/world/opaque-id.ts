/**
 * In a room with interest management, an id must not tell how many hidden entities were spawned, nor when or by whom an
 * entity was. So it depends on no other spawn or earlier press, and is encrypted. Section 13 of PROTOCOL.md has the format.
 */
import { KEY_ORDINALS, makeKey } from './spawn-key.ts'

/** 128 bits in four words. */
export type IdSecret = ArrayLike<number>

/** For a spawn that every client predicts, and whose id all must therefore be able to compute. */
export const NO_SECRET: IdSecret = []

export interface OpaqueIds {
  /** A client has only the secret of its own seat. */
  secretOf(seat: number): IdSecret
  /** Only on a server: returns an unused id for an entity that no client predicts. */
  draw?(typeIndex: number, owner: number): number
}

/** A keyed hash of two words: half of their XTEA encryption. Every client needs it, so it is a few lines and no library. */
function keyedHash(secret: IdSecret, first: number, second: number): number {
  let a = first
  let b = second
  let sum = 0
  for (let cycle = 0; cycle < 32; cycle++) {
    a = (a + ((((b << 4) ^ (b >>> 5)) + b) ^ (sum + (secret[sum & 3] ?? 0)))) | 0
    sum = (sum + 0x9e3779b9) | 0
    b = (b + ((((a << 4) ^ (a >>> 5)) + a) ^ (sum + (secret[(sum >>> 11) & 3] ?? 0)))) | 0
  }
  return a
}

const ROUNDS = 8
const HALF_BITS = 9
const HALF_MASK = 2 ** HALF_BITS - 1

/**
 * The key of what a step spawns for `owner` in `tick`. A Feistel network permutes the 18 bits of tick and slot, so
 * two keys of one secret are equal only if they are 16,384 ticks apart.
 */
export function opaqueKey(secret: IdSecret, owner: number, tick: number, slot: number): number {
  if (secret.length === 0) return makeKey(owner, false, tick, slot)
  let high = (tick >> 5) & HALF_MASK
  let low = (tick * KEY_ORDINALS + slot) & HALF_MASK
  for (let round = 0; round < ROUNDS; round += 2) {
    high ^= keyedHash(secret, round, low) & HALF_MASK
    low ^= keyedHash(secret, round + 1, high) & HALF_MASK
  }
  // It is marked as the key of a press, so that snapshots do not encode it relative to the tick.
  return makeKey(owner, true, 0, 0) + (high << HALF_BITS) + low
}

/**
 * The key of what a press spawns. Its seat is random, so it does not tell who owned the entity first. A snapshot must then
 * send the owner, too. For what a held button spawns, that would exceed the 3 % that opaque ids may cost.
 */
export function pressedKey(secret: IdSecret, seatRows: number, tick: number, slot: number): number {
  const seat = (keyedHash(secret, ROUNDS, tick * KEY_ORDINALS + slot) >>> 2) % seatRows
  return opaqueKey(secret, seat, tick, slot)
}

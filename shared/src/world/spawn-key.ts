/**
 * Keys of the entities and events that a step creates. The server and a predicting client compute the same key, so the
 * client recognises its predicted rocket when the server's arrives. Section 13 of PROTOCOL.md describes the format.
 */
export const KEY_ORDINALS = 16

/**
 * `seat` is at most 1,023. `ordinal` numbers the entities, or the events of one kind, that a player's steps create in
 * one tick. From 16 on, they get no key: the result is 0.
 */
export function makeKey(seat: number, byPress: boolean, pressOrTick: number, ordinal: number): number {
  if (ordinal >= KEY_ORDINALS) return 0
  return 2 ** 30 + seat * 2 ** 19 + (byPress ? 2 ** 18 : 0) + (pressOrTick % 2 ** 14) * KEY_ORDINALS + ordinal
}

/** Returns the seat that a key contains, or 0 for an id that is not a key. */
export function seatOfKey(key: number): number {
  return key >= 2 ** 30 ? (key >> 19) & 1023 : 0
}

/** True if a step of `seat` has made the key in `tick`, without a press. */
export function isKeyOfTick(key: number, seat: number, tick: number): boolean {
  return key - (key % KEY_ORDINALS) === makeKey(seat, false, tick, 0)
}

/** True if the key is that of a press which comes after the seat's first `pressTotal` presses. */
export function isAfterPress(key: number, pressTotal: number): boolean {
  // Keys have 14 bits of the total, so the difference is taken in 14 bits, with a sign.
  return (key & (2 ** 18)) !== 0 && ((key >> 4) - pressTotal) << 18 > 0
}

/** The bits of a key that have the number of its press or tick. */
const STAMP_BITS = (2 ** 14 - 1) * KEY_ORDINALS
/** The factor is odd, so that different keys stay different, and 0.618 of 2^14, so that near keys end far apart. */
const MIXER = 10_125

/**
 * Tables are sorted by id, and the keys of a seat rise until they begin again after 16,384 presses or ticks. So a game
 * that relies on the order of spawning would fail only after minutes. In development, mixed keys make it fail at once.
 */
export function mixKey(key: number): number {
  return (key & ~STAMP_BITS) | (Math.imul(key & STAMP_BITS, MIXER) & STAMP_BITS)
}

/**
 * 32-bit hashes, for finding accidental differences. They do not protect against forgery. The algorithm is MurmurHash3
 * x86_32 (Austin Appleby, public domain) over the little-endian bytes of the integers.
 */

/** Adds a 32-bit integer to the hash. Start with any seed, and end with `hashFinish`. */
export function hashStep(hash: number, int: number): number {
  let k = Math.imul(int, 0xcc9e_2d51)
  k = Math.imul((k << 15) | (k >>> 17), 0x1b87_3593)
  const h = hash ^ k
  return (Math.imul((h << 13) | (h >>> 19), 5) + 0xe654_6b64) | 0
}

/**
 * Returns the final hash, as an unsigned number. `byteLength` is the number of hashed bytes: 4 for each call of
 * `hashStep`.
 */
export function hashFinish(hash: number, byteLength: number): number {
  return hashFinishSigned(hash, byteLength) >>> 0
}

/** The same bits as a signed number, which V8 can return without allocating memory. */
export function hashFinishSigned(hash: number, byteLength: number): number {
  let h = hash ^ byteLength
  h = Math.imul(h ^ (h >>> 16), 0x85eb_ca6b)
  h = Math.imul(h ^ (h >>> 13), 0xc2b2_ae35)
  return h ^ (h >>> 16)
}

/** Adds the integers from `start` up to, but not including, `end` to the hash. */
export function hashSteps(hash: number, ints: Int32Array, start: number, end: number): number {
  let next = hash | 0
  for (let i = start; i < end; i++) next = hashStep(next, ints[i] ?? 0)
  return next
}

/** The hash of the integers from `start` up to, but not including, `end`. */
export function hashInts(ints: Int32Array, start: number, end: number, seed: number): number {
  return hashFinish(hashSteps(seed, ints, start, end), (end - start) * 4)
}

/** The hash of a text, with one step for each UTF-16 code unit. */
export function hashText(text: string): number {
  let hash = 0
  for (let i = 0; i < text.length; i++) hash = hashStep(hash, text.charCodeAt(i))
  return hashFinish(hash, text.length * 4)
}

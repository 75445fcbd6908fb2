/** Sets of entities, seats or events, with one bit for each. */

export function hasBit(set: Int32Array, at: number): boolean {
  return (((set[at >> 5] ?? 0) >> (at & 31)) & 1) === 1
}

export function addBit(set: Int32Array, at: number): void {
  set[at >> 5] = (set[at >> 5] ?? 0) | (1 << (at & 31))
}

export function removeBit(set: Int32Array, at: number): void {
  set[at >> 5] = (set[at >> 5] ?? 0) & ~(1 << (at & 31))
}

/** Writes the members of a set into `out`, in ascending order. Returns how many there are. */
export function listBits(set: Int32Array, out: Int32Array): number {
  let count = 0
  for (let word = 0; word < set.length; word++) {
    for (let bits = set[word] ?? 0; bits !== 0; bits &= (bits - 1) | 0)
      out[count++] = word * 32 + 31 - Math.clz32(bits & -bits)
  }
  return count
}

/** Sets of entities or events, with one bit for each. */

export function hasBit(set: Int32Array, at: number): boolean {
  return (((set[at >> 5] ?? 0) >> (at & 31)) & 1) === 1
}

export function addBit(set: Int32Array, at: number): void {
  set[at >> 5] = (set[at >> 5] ?? 0) | (1 << (at & 31))
}

export function removeBit(set: Int32Array, at: number): void {
  set[at >> 5] = (set[at >> 5] ?? 0) & ~(1 << (at & 31))
}

/**
 * Sets the first `count` elements to undefined, without allocating. After `fill(undefined)` of a whole array, V8 stores
 * it as an array of floats, and copies it again for the first object.
 */
export function clearSlots<T>(slots: (T | undefined)[], count = slots.length): void {
  for (let i = 0; i < count; i++) slots[i] = undefined
}

/**
 * Stores a column of a table in fewer integers, in one pass. Its first rows take 8 bits each, for as long as they fit.
 * The next take 16 bits, and the rest take 32. A header says at which rows the first two runs end.
 */

const HEADER_INTS = 2
/** A shorter column is copied, without a header. */
const MIN_ROWS = 16

/** How many integers `packColumn` writes at most. */
export function maxPackedInts(rows: number): number {
  return rows < MIN_ROWS ? rows : rows + HEADER_INTS
}

/** Returns where the column ends in `packed`. */
export function packColumn(world: Int32Array, first: number, rows: number, packed: Int32Array, start: number): number {
  const end = first + rows
  let from = first
  let to = start
  if (rows >= MIN_ROWS) {
    for (to += HEADER_INTS; from + 3 < end; from += 4) {
      const a = ((world[from] as number) + 0x80) | 0
      const b = ((world[from + 1] as number) + 0x80) | 0
      const c = ((world[from + 2] as number) + 0x80) | 0
      const d = ((world[from + 3] as number) + 0x80) | 0
      if ((a | b | c | d) >> 8 !== 0) break
      packed[to++] = a | (b << 8) | (c << 16) | (d << 24)
    }
    packed[start] = from - first
    for (; from + 3 < end; from += 4) {
      const a = ((world[from] as number) + 0x8000) | 0
      const b = ((world[from + 1] as number) + 0x8000) | 0
      const c = ((world[from + 2] as number) + 0x8000) | 0
      const d = ((world[from + 3] as number) + 0x8000) | 0
      if ((a | b | c | d) >> 16 !== 0) break
      packed[to++] = a | (b << 16)
      packed[to++] = c | (d << 16)
    }
    packed[start + 1] = from - first
  }
  copyInts(world, from, packed, to, end - from)
  return to + end - from
}

/** Returns where the column ends in `packed`. */
export function unpackColumn(
  packed: Int32Array,
  start: number,
  world: Int32Array,
  first: number,
  rows: number,
): number {
  let from = start
  let to = first
  if (rows >= MIN_ROWS) {
    from += HEADER_INTS
    for (const end = first + (packed[start] as number); to < end; to += 4) {
      const four = packed[from++] as number
      world[to] = (four & 0xff) - 0x80
      world[to + 1] = ((four >> 8) & 0xff) - 0x80
      world[to + 2] = ((four >> 16) & 0xff) - 0x80
      world[to + 3] = (four >>> 24) - 0x80
    }
    for (const end = first + (packed[start + 1] as number); to < end; to += 4) {
      const pair = packed[from++] as number
      const nextPair = packed[from++] as number
      world[to] = (pair & 0xffff) - 0x8000
      world[to + 1] = (pair >>> 16) - 0x8000
      world[to + 2] = (nextPair & 0xffff) - 0x8000
      world[to + 3] = (nextPair >>> 16) - 0x8000
    }
  }
  const rest = first + rows - to
  copyInts(packed, from, world, to, rest)
  return from + rest
}

/** `set` would need a `subarray`, which allocates. V8 checks both arrays once per iteration, so each copies four. */
export function copyInts(from: Int32Array, fromAt: number, to: Int32Array, toAt: number, length: number): void {
  let source = fromAt
  let target = toAt
  const end = fromAt + length
  for (; source + 3 < end; source += 4, target += 4) {
    to[target] = from[source] as number
    to[target + 1] = from[source + 1] as number
    to[target + 2] = from[source + 2] as number
    to[target + 3] = from[source + 3] as number
  }
  while (source < end) to[target++] = from[source++] as number
}

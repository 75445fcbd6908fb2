import { getHeapSpaceStatistics } from 'node:v8'

/**
 * How many bytes the objects take that were made since the last garbage collection, and all buffers.
 *
 * `heapUsed` would also count the spaces for old objects and for code. When V8 compiles a function, it reserves a free
 * piece of these, of up to 256 kB, and counts the whole piece as used. Run with `--no-allocation-site-pretenuring`, so
 * that every object begins among the new ones.
 */
export function newObjectBytes(): number {
  let bytes = process.memoryUsage().external
  for (const space of getHeapSpaceStatistics()) if (space.space_name.startsWith('new_')) bytes += space.space_used_size
  return bytes
}

const used = new Float64Array(4)

function read(at: number): void {
  used[at] = newObjectBytes()
}

/**
 * How many bytes one stretch of a room's ticks allocates, and the inputs before it. Undefined if V8 has collected garbage
 * meanwhile.
 */
export function bytesOfStretch(room: {
  sendInputs(): void
  tick(): void
}): { inputs: number; ticks: number } | undefined {
  read(0)
  read(1)
  room.sendInputs()
  read(2)
  room.tick()
  read(3)
  const grown = (at: number) => (used[at + 1] ?? 0) - (used[at] ?? 0)
  // The first difference is what reading takes.
  if (grown(0) < 0 || grown(1) < 0 || grown(2) < 0) return undefined
  return { inputs: grown(1) - grown(0), ticks: grown(2) - grown(0) }
}

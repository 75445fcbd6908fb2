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

/** `npm run bench -- levels` measures how large packed levels are, and how long they take to pack and to unpack. */

import { level, SeededRandom } from '@tickmesh/shared'
import { cpuMs } from '../cpu-time.ts'
import { finish, heading, table } from '../report.ts'

/** Four layers: ground of eight kinds at random, plants on a tenth of it, things on a fiftieth, and straight walls. */
function mapOf(side: number): object {
  const random = new SeededRandom(side)
  const layer = (tileAt: (cell: number) => number) => Array.from({ length: side * side }, (_, cell) => tileAt(cell))
  const strewn = (share: number, first: number, kinds: number) =>
    layer(() => (random.next() < share ? first + Math.floor(random.next() * kinds) : 0))
  return {
    layers: [strewn(1, 1, 8), strewn(0.1, 100, 50), strewn(0.02, 300, 200), layer((cell) => (cell % 50 ? 0 : 77))],
  }
}

function measure(side: number) {
  const [declared, map] = [level(), mapOf(side)]
  const packMs = Math.round(cpuMs(() => declared.pack(map)))
  const { bytes } = declared.pack(map)
  // With one more byte at the end, the level is not the one that this process already has.
  const unknown = new Uint8Array(bytes.length + 1)
  unknown.set(bytes)
  const unpackMs = Math.round(cpuMs(() => declared.unpack(unknown)))
  return { side, jsonBytes: JSON.stringify(map).length, packedBytes: bytes.length, packMs, unpackMs }
}

export async function run(args: readonly string[]): Promise<void> {
  heading('Levels: maps with four layers of tiles')
  measure(200)
  const results = [100, 300, 1_000].map(measure)
  table([
    ['tiles on a side', 'bytes as JSON', 'bytes that a page gets', 'setLevel, ms of CPU', 'unpacking, ms of CPU'],
    ...results.map((result) => Object.values(result).map(String)),
  ])
  finish(args, { results })
}

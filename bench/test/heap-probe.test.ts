import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { CollectedHeaps, HEAP_PROBE } from '../src/soak/deployed/heap-probe.ts'

/** Each array takes 8 MB. */
const PROGRAM = `${HEAP_PROBE}
process.stdout.write(process.pid + '\\n')
globalThis.arrays = Array.from({ length: 5 }, () => new Array(1e6).fill(0.5))
setImmediate(() => {
  arrays.length = 2
  gc()
  setImmediate(() => setImmediate(() => {}))
})`

it('the heap probe counts what a process keeps, without its garbage', { tags: ['long'] }, () => {
  const lines = execFileSync(process.execPath, ['--expose-gc', '-e', PROGRAM], { encoding: 'utf8' }).trim().split('\n')
  const heaps = new CollectedHeaps()
  const pids = lines.filter((line) => !heaps.read(line)).map(Number)
  const { objectBytes, codeBytes } = heaps.of(pids)
  expect(objectBytes).toBeGreaterThan(16e6)
  expect(objectBytes).toBeLessThan(24e6)
  expect(codeBytes).toBeGreaterThan(0)
  expect(codeBytes).toBeLessThan(4e6)
  expect(heaps.of([...pids, -1])).toEqual({ objectBytes, codeBytes })
  expect(heaps.of([-1])).toEqual({ objectBytes: Number.NaN, codeBytes: Number.NaN })
})

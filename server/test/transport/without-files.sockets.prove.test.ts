/** Tests what WebRTC takes from its process: threads, and sockets, of which there may be none left. */
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { SOURCE_FLAGS } from '../../../scripts/rigs/source-flags.ts'

it('a process that has too many open files refuses WebRTC until it can open sockets again', async () => {
  const script = fileURLToPath(new URL('without-files.ts', import.meta.url))
  const command = ['-c', 'ulimit -n 256 && exec "$0" "$@"', process.execPath, ...SOURCE_FLAGS, script]
  const { stdout } = await promisify(execFile)('sh', command)
  expect(JSON.parse(stdout)).toEqual({ before: [true, true], during: [false, false], after: [true, true] })
})

it("WebRTC's threads start with the first offer", async () => {
  const script = fileURLToPath(new URL('thread-counts.ts', import.meta.url))
  const { stdout } = await promisify(execFile)(process.execPath, [...SOURCE_FLAGS, script])
  const { atStart, ok, afterOffer } = JSON.parse(stdout)
  expect({ atStart, ok }).toEqual({ atStart: 0, ok: true })
  expect(afterOffer).toBeGreaterThan(0)
})

import { expect, it } from 'vitest'
import { memoryReader } from '../../src/platform/container-limits.ts'

const ROOT = '/sys/fs/cgroup'
const memoryIn = (files: Readonly<Record<string, string>>) => memoryReader((path) => files[path])()

it("a container's page cache does not count as used, but its mapped code does", () => {
  const files = {
    '/proc/self/cgroup': '0::/\n',
    [`${ROOT}/memory.max`]: '5120\n',
    [`${ROOT}/memory.current`]: '5100\n',
    [`${ROOT}/memory.stat`]: 'anon 900\nfile_mapped 500\ninactive_file 3000\nactive_file 1000\nslab_reclaimable 200\n',
  }
  expect(memoryIn(files)).toEqual({ limitBytes: 5120, usedBytes: 1400 })
})

it('the tightest group around the process counts', () => {
  const files = {
    '/proc/self/cgroup': '0::/games/pod/server\n',
    [`${ROOT}/games/pod/server/memory.max`]: 'max\n',
    [`${ROOT}/games/pod/memory.max`]: '9000\n',
    [`${ROOT}/games/memory.max`]: '4000\n',
    [`${ROOT}/games/memory.current`]: '700\n',
  }
  expect(memoryIn(files)).toEqual({ limitBytes: 4000, usedBytes: 700 })
})

it('the older kind of control groups is read, too', () => {
  const files = {
    '/proc/self/cgroup': '4:memory:/docker/abc\n0::/\n',
    [`${ROOT}/memory/memory.limit_in_bytes`]: '5120\n',
    [`${ROOT}/memory/memory.usage_in_bytes`]: '5000\n',
    [`${ROOT}/memory/memory.stat`]:
      'active_file 1\ntotal_mapped_file 400\ntotal_inactive_file 2000\ntotal_active_file 600\n',
  }
  expect(memoryIn(files)).toEqual({ limitBytes: 5120, usedBytes: 2800 })
})

it("without a limit, the machine's memory counts", () => {
  const { limitBytes, usedBytes } = memoryIn({ [`${ROOT}/memory/memory.limit_in_bytes`]: '9223372036854771712\n' })
  expect(limitBytes).toBeLessThan(2 ** 50)
  expect(usedBytes).toBeGreaterThan(0)
  expect(usedBytes).toBeLessThan(limitBytes)
})

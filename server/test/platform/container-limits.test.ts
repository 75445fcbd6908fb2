import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { memoryLimitsReader } from '../../src/platform/container-limits.ts'
import { oldGenerationBytes } from '../../src/platform/heap-limit.ts'

const MB = 2 ** 20
const NO_LIMIT = '9223372036854771712\n'
const ROOT = '/sys/fs/cgroup'
const memoryIn = (files: Readonly<Record<string, string>>) => memoryLimitsReader((path) => files[path])()

const nodeReports = (bytes: number) => vi.spyOn(process, 'constrainedMemory').mockReturnValue(bytes)
beforeEach(() => void nodeReports(0))
afterEach(() => void vi.restoreAllMocks())

it("a container's page cache does not count as used, but its mapped code does", () => {
  const files = {
    '/proc/self/cgroup': '0::/\n',
    [`${ROOT}/memory.max`]: '5120\n',
    [`${ROOT}/memory.current`]: '5100\n',
    [`${ROOT}/memory.stat`]: 'anon 900\nfile_mapped 500\ninactive_file 3000\nactive_file 1000\nslab_reclaimable 200\n',
  }
  expect(memoryIn(files)).toEqual([{ name: 'the container', limitBytes: 5120, usedBytes: 1400 }])
})

it('each group around the process counts, with its own usage', () => {
  const files = {
    '/proc/self/cgroup': '0::/games/pod/server\n',
    [`${ROOT}/games/pod/server/memory.max`]: 'max\n',
    [`${ROOT}/games/pod/memory.max`]: '9000\n',
    [`${ROOT}/games/pod/memory.current`]: '300\n',
    [`${ROOT}/games/memory.max`]: '4000\n',
    [`${ROOT}/games/memory.current`]: '700\n',
  }
  expect(memoryIn(files)).toEqual([
    { name: 'a parent cgroup', limitBytes: 4000, usedBytes: 700 },
    { name: 'a parent cgroup', limitBytes: 9000, usedBytes: 300 },
  ])
})

it('the older kind of control groups is read, too', () => {
  const files = {
    '/proc/self/cgroup': '4:memory:/docker/abc\n0::/\n',
    [`${ROOT}/memory/memory.limit_in_bytes`]: '5120\n',
    [`${ROOT}/memory/memory.usage_in_bytes`]: '5000\n',
    [`${ROOT}/memory/memory.stat`]:
      'active_file 1\ntotal_mapped_file 400\ntotal_inactive_file 2000\ntotal_active_file 600\n',
  }
  expect(memoryIn(files)).toEqual([{ name: 'the container', limitBytes: 5120, usedBytes: 2800 }])
})

it("without a limit, the machine's memory counts", () => {
  const [{ limitBytes, usedBytes }] = memoryIn({ [`${ROOT}/memory/memory.limit_in_bytes`]: NO_LIMIT })
  expect(limitBytes).toBeLessThan(2 ** 50)
  expect(usedBytes).toBeGreaterThan(0)
  expect(usedBytes).toBeLessThan(limitBytes)
})

it('a container inherits the limit of a parent that it cannot see', () => {
  const files = {
    '/proc/self/cgroup': '9:memory:/ecs/task/game\n',
    [`${ROOT}/memory/memory.limit_in_bytes`]: NO_LIMIT,
    [`${ROOT}/memory/memory.usage_in_bytes`]: '3000\n',
    [`${ROOT}/memory/memory.stat`]: 'hierarchical_memory_limit 5120\ntotal_inactive_file 1000\n',
  }
  expect(memoryIn(files)).toEqual([{ name: 'a parent cgroup', limitBytes: 5120, usedBytes: 2000 }])
})

it.each([
  ['0::/game', `${ROOT}/game/memory.max`, 'max', `${ROOT}/game/memory.high`],
  ['0::/games/one', `${ROOT}/games/memory.max`, 'max', `${ROOT}/games/memory.high`],
  ['9:memory:/game', `${ROOT}/memory/memory.limit_in_bytes`, NO_LIMIT, `${ROOT}/memory/memory.soft_limit_in_bytes`],
])('a soft limit does not count, although Node reports it: %s', (group, hard, none, soft) => {
  nodeReports(1024)
  const files = { '/proc/self/cgroup': `${group}\n`, [hard]: none, [soft]: '1024\n' }
  expect(memoryIn(files)).toMatchObject([{ name: 'the machine' }])
  nodeReports(2048)
  expect(memoryIn(files)).toMatchObject([{ name: 'the container', limitBytes: 2048 }])
})

it.each([
  [342, '--max-old-space-size=150', 150],
  [198, '--max-old-space-size=900 --max_old_space_size=150', 150],
  [704, '--max-old-space-size=900 --max-old-space-size-percentage=50', 512],
  [524, '--max-semi-space-size=3', 512],
  [560, '', 512],
])('of a heap of %i MB with the flags "%s", the old generation has %i MB', (heapMb, flags, oldMb) => {
  expect(oldGenerationBytes(heapMb * MB, flags, 1_024 * MB)).toBe(oldMb * MB)
})

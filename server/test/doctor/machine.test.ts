import { expect, test } from 'vitest'
import {
  checkCpu,
  checkDevelopment,
  checkMemory,
  checkNode,
  checkOpenFiles,
  checkWebSocketLibrary,
} from '../../src/doctor/machine.ts'

const NOW_MS = Date.UTC(2026, 11, 1)
const MB = 1024 ** 2

function filesOf(texts: Readonly<Record<string, string>>) {
  return (path: string) => texts[path]
}

test.each([
  ['v20.20.2', 'problem'],
  ['v25.1.0', 'problem'],
  ['v26.3.0', 'ok'],
  ['v30.0.0', 'ok'],
])('Node %s is a %s at the end of 2026', (version, level) => {
  expect(checkNode(version, NOW_MS).level).toBe(level)
})

test('a version of Node is good until the end of its last day', () => {
  expect(checkNode('v26.0.0', Date.UTC(2029, 3, 30, 12)).level).toBe('ok')
  expect(checkNode('v26.0.0', Date.UTC(2029, 4, 1, 1)).level).toBe('warning')
})

test('finds the CPU limit of a container, which sees only its own group', () => {
  const finding = checkCpu(filesOf({ '/proc/self/cgroup': '0::/\n', '/sys/fs/cgroup/cpu.max': '150000 100000\n' }))
  expect(finding).toMatchObject({ level: 'warning', code: 'CPU_LIMIT' })
  expect(finding?.message).toContain('1.5 CPU cores')
})

test('finds the CPU limit of a group around that of the service', () => {
  const read = filesOf({
    '/proc/self/cgroup': '0::/system.slice/game.service\n',
    '/sys/fs/cgroup/system.slice/game.service/cpu.max': 'max 100000\n',
    '/sys/fs/cgroup/system.slice/cpu.max': '50000 100000\n',
  })
  expect(checkCpu(read)?.message).toContain('0.5 CPU cores')
})

test('reads the older kind of control groups, and says nothing where there are none', () => {
  const folder = '/sys/fs/cgroup/cpu'
  const limited = { [`${folder}/cpu.cfs_quota_us`]: '200000', [`${folder}/cpu.cfs_period_us`]: '100000' }
  expect(checkCpu(filesOf(limited))?.message).toContain('2 CPU cores')
  expect(checkCpu(filesOf({ ...limited, [`${folder}/cpu.cfs_quota_us`]: '-1' }))?.level).toBe('ok')
  expect(checkCpu(filesOf({}))).toBeUndefined()
})

test('compares the open files that a process may have with the players that are allowed', () => {
  const limits = 'Max open files            1024                 4096                 files     '
  expect(checkOpenFiles(limits, 20_000)?.remedy).toContain('--max-connections 3896')
  expect(checkOpenFiles(limits, 2_000)?.level).toBe('ok')
  expect(checkOpenFiles(limits.replace('4096', 'unlimited'), 20_000)?.level).toBe('ok')
  expect(checkOpenFiles(undefined, 20_000)).toBeUndefined()
})

test('says if there is too little memory', () => {
  const limit = (name: string, mb: number, freeMb: number) => ({
    name,
    limitBytes: mb * MB,
    usedBytes: (mb - freeMb) * MB,
  })
  const level = (mb: number, freeMb: number, isRunning: boolean) =>
    checkMemory([limit('the machine', mb, freeMb)], undefined, isRunning).level
  expect(level(128, 100, false)).toBe('problem')
  expect(level(2_048, 60, false)).toBe('problem')
  expect(level(2_048, 60, true)).toBe('ok')
  expect(level(400, 300, false)).toBe('warning')
  const { message } = checkMemory(
    [limit('the container', 1_024, 900), limit('a parent cgroup', 2_048, 300)],
    150 * MB,
    false,
  )
  expect(message).toBe("300 of 2048 MB of memory are free in a parent cgroup. V8's heap may take 150 MB of that.")
})

test('says why a server is in development', () => {
  expect(checkDevelopment(true, undefined).message).toContain('NODE_ENV is not set')
  expect(checkDevelopment(true, 'production').message).toContain('--development is set')
  expect(checkDevelopment(false, 'production').level).toBe('ok')
})

test('says what a missing uWebSockets.js means', () => {
  expect(checkWebSocketLibrary('uWebSockets.js is not installed').level).toBe('warning')
  expect(checkWebSocketLibrary(undefined).level).toBe('ok')
})

/**
 * Runs the soak bench with real processes for a few seconds: a clean server passes, and one that leaks on purpose is
 * found.
 */
import { expect, it } from 'vitest'
import { runSoak } from '../src/soak/run-soak.ts'
import { allReturned } from '../src/soak/soak-result.ts'

const plan = { transport: 'ws', webrtc: false, ms: 1_000, cycleMs: 400, seed: 5 } as const

it('a clean server frees everything after players joined, left, vanished and returned, some with wrong resume tokens', async () => {
  const result = await runSoak({ ...plan, snapshots: 0 })
  expect(result.joins).toBeGreaterThan(15)
  expect(result.kills).toBeGreaterThan(5)
  expect(result.resumes).toBeGreaterThan(0)
  expect(result.serverResumes).toBeGreaterThanOrEqual(result.resumes)
  expect(result.wrongSecrets).toBeGreaterThan(0)
  expect(result.wrongSecretsRefused).toBe(result.wrongSecrets)
  expect(result.problems).toEqual([])
  expect(allReturned(result)).toBe(true)
}, 60_000)

it('a server whose joins leak heap, a timer and a listener is found', async () => {
  const result = await runSoak({ ...plan, snapshots: 3, leaks: ['heap', 'timer', 'listener'] })
  expect(allReturned(result)).toBe(false)
  expect(result.timersAfter - result.timersBefore).toBeGreaterThan(5)
  expect(result.listenersAfter - result.listenersBefore).toBe(result.timersAfter - result.timersBefore)
  // Each join leaks 2,000 small objects, which take up well over 30 kB.
  expect(result.heapBytesPerJoin).toBeGreaterThan(30_000)
  expect(result.heapSlopeMbPerHour).toBeGreaterThan(100)
}, 90_000)

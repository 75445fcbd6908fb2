/** Tests what operators are told when the process stood still. */
import { expect, it } from 'vitest'
import { ProcessStallDetector } from '../../src/tick/process-stall-detector.ts'

function stall(cpuMs: number, tickMs = 0): string | undefined {
  const watch = new ProcessStallDetector()
  watch.look(1_000, 50)
  watch.tickRan('small', 20)
  if (tickMs > 0) watch.tickRan('main', tickMs)
  return watch.look(1_600, 50 + cpuMs)
}

it('a slow rule is told from a stopped process by the CPU time', () => {
  expect(stall(590, 580)).toMatch(
    /^the process worked for 600 ms without a pause: a tick of the room "main" took 580 ms\./,
  )
  expect(stall(12)).toMatch(/^the system did not let this process run for 600 ms: it had the CPU for 12 ms of them\./)
  expect(stall(590)).toMatch(/^the process worked for 600 ms without a pause, but on no long tick\./)
  expect(stall(80, 580)).toMatch(/^a tick of the room "main" took 580 ms, but had the CPU for only 80 ms of them\./)
})

it('a busy process that never stands still is not reported', () => {
  const watch = new ProcessStallDetector()
  for (let nowMs = 0; nowMs < 60_000; nowMs += 450) expect(watch.look(nowMs, nowMs)).toBeUndefined()
  expect([watch.count, watch.repeated(60_000)]).toEqual([0, 0])
})

it('a process is unsteady if it stands still again and again, not if the machine was busy for a moment', () => {
  const moment = new ProcessStallDetector()
  for (let nowMs = 0; nowMs <= 20_000; nowMs += 600) moment.look(nowMs, 0)
  expect(moment.repeated(20_000)).toBe(0)
  const watch = new ProcessStallDetector()
  const live = (untilMs: number, everyMs: number, fromMs: number): void => {
    for (let nowMs = fromMs; nowMs < untilMs; nowMs += 50) {
      watch.look(nowMs, 0)
      if (nowMs % everyMs === 0) nowMs += 950
    }
  }
  live(70_000, 7_000, 50)
  expect(watch.repeated(70_000)).toBeGreaterThanOrEqual(7)
  live(140_000, Number.POSITIVE_INFINITY, 70_000)
  expect(watch.repeated(140_000)).toBe(0)
})

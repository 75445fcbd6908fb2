import { type IncrementalWork, VirtualScheduler } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { TimeSlicedJobs } from '../../src/tick/time-sliced-jobs.ts'

/** Each step takes `stepMs`, and each timer comes `lateMs` too late. */
function rig(stepMs = 0, lateMs = 0) {
  const time = new VirtualScheduler()
  let workedMs = 0
  const slices = new Map<number, string>()
  const slicedJobs = new TimeSlicedJobs({
    nowMs: () => time.now() + workedMs,
    wakeAt: (timeMs, run) => time.at(timeMs - workedMs + lateMs + 1 / 1024, run),
  })
  function* work(name: string, steps: number, values = 1): IncrementalWork<string> {
    for (let step = 0; step < steps; step++) {
      workedMs += stepMs
      slices.set(time.now(), (slices.get(time.now()) ?? '') + name)
      yield values
    }
    return name
  }
  return { time, slicedJobs, work, slices: () => [...slices.values()] }
}

it('small work is done at once, and an error is kept for the one who asks', () => {
  const { slicedJobs, work } = rig()
  function* failing(): IncrementalWork {
    yield* work('b', 1)
    throw new Error('too large')
  }
  expect(slicedJobs.start(work('a', 1_000)).result()).toBe('a')
  expect(slicedJobs.start(failing()).result).toThrow('too large')
})

it('jobs take turns in slices of 2 ms, and a cancelled one calls nobody', () => {
  const { time, slicedJobs, work, slices } = rig(1)
  const done: string[] = []
  const jobs = [...'abc'].map((name) => slicedJobs.start(work(name, 5), (job) => done.push(job.result())))
  jobs[1]?.cancel()
  time.runUntil(100)
  expect(slices()).toEqual(['aabbcc', 'aa', 'cc', 'a', 'c'])
  expect(done).toEqual(['a', 'c'])
})

it('in virtual time, a slice ends after a number of values', () => {
  const { time, slicedJobs, work, slices } = rig()
  slicedJobs.start(work('a', 7, 100_000))
  time.runUntil(100)
  expect(slices()).toEqual(['aaa', 'aaa', 'a'])
})

it('work gets a fifth of the time of an overloaded process', () => {
  const { time, slicedJobs, work } = rig(1, 80)
  const job = slicedJobs.start(work('a', 400))
  time.runUntil(4 * 400 + 100)
  expect(job.isDone).toBe(true)
})

it('a server that stops does all work at once, also what begins later', () => {
  const { slicedJobs, work } = rig(1)
  const before = slicedJobs.start(work('a', 100))
  slicedJobs.hurry()
  expect([before.result(), slicedJobs.start(work('b', 100)).result()]).toEqual(['a', 'b'])
})

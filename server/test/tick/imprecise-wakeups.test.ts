import { VirtualScheduler } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { TickLoop } from '../../src/tick/tick-loop.ts'

it('the loop asks for no precise wake-up for the first tick after a rest, unless another room is awake', () => {
  const scheduler = new VirtualScheduler()
  const rough: boolean[] = []
  const wakeAt = (timeMs: number, run: () => void, _isUrgent = false, isRough = false) =>
    scheduler.at(timeMs, () => {
      rough.push(isRough)
      run()
    })
  const loop = new TickLoop({ nowMs: () => scheduler.now(), wakeAt }, { onFailure() {} })
  const roughIn = (ms: number) => {
    scheduler.runUntil(scheduler.now() + ms)
    return rough.splice(0)
  }
  let rests = true
  const tick = (number: number): void => void (rests && handle.idle(number, number + 200))
  const handle = loop.add({ tick, timelineShifted() {} }, 20)
  expect(roughIn(1_010)).toEqual([false])

  rests = false
  handle.wake()
  expect(roughIn(150)).toEqual([true, false, false])

  rests = true
  loop.add({ tick() {}, timelineShifted() {} }, 20)
  roughIn(500)
  handle.wake()
  expect(roughIn(50)).toEqual([false, false])
})

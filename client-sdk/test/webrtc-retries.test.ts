import { VirtualScheduler } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { WebRtcRetries } from '../src/session/webrtc-retries.ts'

function build() {
  const scheduler = new VirtualScheduler()
  const triesMs: number[] = []
  const retries: WebRtcRetries = new WebRtcRetries(scheduler, () => {
    triesMs.push(scheduler.now())
    retries.start()
  })
  return { scheduler, retries, triesMs }
}

it('a client whose WebRTC has not failed does not try it again', () => {
  const { scheduler, retries, triesMs } = build()
  retries.start()
  scheduler.runUntil(1_000_000)
  expect(triesMs).toEqual([])
})

it('the waits grow with each try, even if WebRTC worked in between', () => {
  const { scheduler, retries, triesMs } = build()
  retries.failed()
  retries.start()
  scheduler.runUntil(40_000)
  retries.failed()
  scheduler.runUntil(800_000)
  expect(triesMs).toEqual([30_000, 150_000, 450_000, 750_000])
})

it('a stopped wait does not end in a try', () => {
  const { scheduler, retries, triesMs } = build()
  retries.failed()
  retries.start()
  retries.stop()
  scheduler.runUntil(100_000)
  expect(triesMs).toEqual([])
})

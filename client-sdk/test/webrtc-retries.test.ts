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

it('the first try comes at once, and the waits grow until they are reset', () => {
  const { scheduler, retries, triesMs } = build()
  retries.start()
  scheduler.runUntil(300_000)
  retries.reset()
  retries.start()
  scheduler.runUntil(302_000)
  expect(triesMs).toEqual([0, 1_000, 11_000, 41_000, 161_000, 281_000, 300_000, 301_000])
})

it('a stopped wait does not end in a try', () => {
  const { scheduler, retries, triesMs } = build()
  retries.start()
  retries.stop()
  scheduler.runUntil(100_000)
  expect(triesMs).toEqual([])
})

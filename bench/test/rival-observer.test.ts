import { expect, it } from 'vitest'
import { RivalObserver } from '../src/latency/duel/rival-observer.ts'

/** Frames are 10 ms apart, in which the rival runs 75 mm. */
function observe(ys: readonly number[], turns: readonly number[]) {
  const observer = new RivalObserver()
  for (const [n, y] of ys.entries()) observer.onFrame(10 * n, y, turns[n] ?? 0)
  return observer
}

it('a turn counts as shown halfway between its snapshots, and standing still there is not uneven', () => {
  expect(observe([0, 75, 75, 75, 75, 0], [0, 0, 0.3, 0.7, 1, 1])).toMatchObject({ shownMs: [30], unevenFrames: 0 })
})

it('a stall counts its frozen frames and its jump, which shows all turns that it has hidden', () => {
  expect(observe([0, 75, 75, 75, 300], [0, 0, 0, 0, 2])).toMatchObject({ shownMs: [40, 40], unevenFrames: 3 })
})

it("a jump exceeds the rival's speed by more than a head's width, in either direction", () => {
  expect(observe([0, 375, 751, 0], []).jumpsMm).toEqual([301, 676])
})

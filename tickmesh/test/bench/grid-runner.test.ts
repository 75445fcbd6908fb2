import { expect, it } from 'vitest'
import { GridRunner } from '../../src/commands/bench/network-grid/grid-runner.ts'

it('a grid leaves out a match that does not fit, and keeps the order of the others', async () => {
  const runner = new GridRunner([{ end() {} }, { end() {} }], undefined)
  let finishSlow = () => {}
  const slow = new Promise<void>((resolve) => {
    finishSlow = resolve
  })
  const finished: string[] = []
  const results = await runner.playEach(['slow', 'too long', 'quick'], {
    nameOf: String,
    fits: (match) => match !== 'too long',
    async play(_worker, match) {
      if (match === 'slow') await slow
      finished.push(match)
      finishSlow()
      return match
    },
  })
  expect(finished).toEqual(['quick', 'slow'])
  expect(results).toEqual(['slow', 'quick'])
})

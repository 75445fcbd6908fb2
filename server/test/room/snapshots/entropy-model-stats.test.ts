import { SeededRandom } from '@tickmesh/shared'
import { modelProbability } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { modelWord } from '../../../../shared/src/bytes/bit-model.ts'
import { RangeEncoder } from '../../../../shared/src/bytes/range-coder.ts'
import { applyLearnedPrior } from '../../../../shared/src/wire/snapshots/learned-prior.ts'
import { EntropyModelStats } from '../../../src/room/connection/entropy-model-stats.ts'

const UNTRAINED = new Uint32Array(1000).fill(modelWord(0.2, 2))

/** Codes 50 frames with 40 bits in each of these bit models. Also counts the ones in the plain way. */
function learn(indexes: readonly number[], chanceOfOne: (frame: number, index: number) => number) {
  const random = new SeededRandom(1)
  const counts = new EntropyModelStats(UNTRAINED)
  const encoder = new RangeEncoder()
  const ones = new Map<number, number>()
  for (let frame = 0; frame < 50; frame++) {
    const models = UNTRAINED.slice()
    encoder.start(new Uint8Array(1000))
    for (const index of indexes) {
      for (let n = 0; n < 40; n++) {
        const bit = random.next() < chanceOfOne(frame, index) ? 1 : 0
        encoder.encodeBit(models, index, bit)
        ones.set(index, (ones.get(index) ?? 0) + bit)
      }
    }
    counts.add(models)
  }
  const learned = UNTRAINED.slice()
  applyLearnedPrior(counts.toPrior(), learned)
  return { learned, shareOf: (index: number) => (ones.get(index) ?? 0) / 2000, entries: counts.toPrior().length / 3 }
}

it('a prior has the share of ones that plain counting gives, also after a long gap of unused bit models', () => {
  const indexes = [0, 1, 256, 513, 999]
  const { learned, shareOf, entries } = learn(indexes, (_frame, index) => index / 999)
  for (const [index, word] of learned.entries())
    expect(modelProbability(word)).toBeCloseTo(indexes.includes(index) ? shareOf(index) : 0.2, 2)
  expect(entries).toBeLessThan(10)
})

it('a bit model stays quick to adapt if its bits differ from frame to frame', () => {
  const { learned } = learn([0, 1], (frame, index) => (index === 0 ? 0.5 : 0.05 + 0.9 * (frame % 2)))
  expect((learned[0] ?? 0) & 1023).toBeGreaterThan(40)
  expect((learned[1] ?? 0) & 1023).toBeLessThan(3)
})

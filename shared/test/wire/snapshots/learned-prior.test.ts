import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { freshModels, modelWord } from '../../../src/bytes/bit-model.ts'
import { RangeDecoder, RangeEncoder } from '../../../src/bytes/range-coder.ts'
import { applyLearnedPrior, nextPriorNumber } from '../../../src/wire/snapshots/learned-prior.ts'

test('the example of a learned prior in PROTOCOL.md sets the models that the page names', () => {
  const models = freshModels(8)
  applyLearnedPrior(Uint8Array.of(0x02, 0x40, 0x03, 0x00, 0xff, 0xff), models)
  const expected = freshModels(8)
  expected[2] = modelWord(1024.5 / 4096, 9)
  expected[3] = modelWord(4095.5 / 4096, 225)
  expect(models).toEqual(expected)
})

test('any bytes give bit models with which bits are decoded as they were encoded', { tags: ['long'] }, async () => {
  const bits = fc.array(fc.tuple(fc.nat(3), fc.nat(1)), { size: 'medium' })
  const byte = fc.oneof(fc.constantFrom(0, 0, 0xf0, 0xff), fc.nat(255))
  const property = fc.property(fc.array(byte), bits, (prior, coded) => {
    const models = freshModels(4)
    applyLearnedPrior(Uint8Array.from(prior), models)
    const theirs = models.slice()
    const bytes = new Uint8Array(1024)
    const encoder = new RangeEncoder()
    encoder.start(bytes)
    for (const [index, bit] of coded) encoder.encodeBit(models, index, bit)
    const decoder = new RangeDecoder()
    decoder.start(bytes, 0, encoder.finish())
    expect(coded.map(([index]) => [index, decoder.decodeBit(theirs, index)])).toEqual(coded)
  })
  await fc.assert(property, { seed: 1, numRuns: 300 })
})

test('the numbers of priors run from 1 to 15, and never become 0', () => {
  expect([0, 1, 14, 15].map(nextPriorNumber)).toEqual([1, 2, 15, 1])
})

import { expect, it } from 'vitest'
import { plainProblem } from '../../../src/wire/messages/assert-plain.ts'
import { encodeControl } from '../../../src/wire/messages/control-codec.ts'
import { SERVER_CONTROL_LIMITS } from '../../../src/wire/messages/msgpack-validator.ts'
import { isPlain, isPlainKey, packedKeyBytes } from '../../../src/wire/messages/plain-data.ts'

const nested = (levels: number): unknown => (levels === 0 ? 1 : [nested(levels - 1)])
const zeros = (count: number) => new Array(count).fill(0)

it.each([
  ['64 levels', { undo: nested(63) }, undefined],
  ['65 levels', { undo: nested(64) }, /: undo\[0\]\[0\].* is nested more than 64 levels deep$/],
  ['4,000 values', { chat: zeros(3_998) }, undefined],
  [
    'one large part',
    { game: { chat: zeros(3_997) }, turn: 1 },
    /^has more than 4000 values, most of them in game.chat$/,
  ],
  [
    'many parts',
    { a: zeros(1_500), b: zeros(1_500), c: zeros(1_500) },
    /4000 values, the first extra one at c\[996\]$/,
  ],
  ['a huge array', { all: new Array(2 ** 32 - 1) }, /: all\[0\] is undefined$/],
  ['a late mistake', { chat: zeros(3_000), 'two words': Number.NaN }, /: \["two words"\] is NaN$/],
  ['odd keys', { ['__proto__']: { constructor: new Set() } }, /: __proto__.constructor is a Set$/],
])('the check of %s names the path and the limit', (_, value, problem) => {
  expect(plainProblem(value)).toEqual(problem && expect.stringMatching(problem))
  expect(isPlain(value)).toBe(problem === undefined)
})

it.each(['a', 'é', '漢', '🚀', 'a\ud83d'])('the size of a key of %j is that of the codec', (unit) => {
  const limits = { ...SERVER_CONTROL_LIMITS, maxStringBytes: 100_000 }
  for (const count of [0, 1, 8, 31, 32, 64, 255, 256, 4_096, 4_097, 5_461, 5_462, 8_192, 8_193, 16_384]) {
    const key = unit.repeat(count)
    const bytes = encodeControl({ [key]: 0 }, limits).length - 2
    if (isPlainKey(key)) expect(packedKeyBytes(key)).toBe(bytes)
    expect(isPlainKey(key)).toBe(bytes <= 16_384 + 3)
    expect(plainProblem({ [key]: 0 }, { maxStringBytes: 16_384 }) === undefined).toBe(isPlainKey(key))
  }
})

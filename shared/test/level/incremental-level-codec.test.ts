import * as fc from 'fast-check'
import { deflateSync, inflateSync, strFromU8, strToU8 } from 'fflate'
import { expect, it, onTestFinished, vi } from 'vitest'
import { beginLevel, finishLevel, unpackLevelIncrementally } from '../../src/level/incremental-level-codec.ts'
import { hashLevel, packLevel } from '../../src/level/level-codec.ts'
import { runToCompletion } from '../../src/time/incremental-work.ts'

function bytesOf(text: string): Uint8Array {
  const json = strToU8(text)
  return Uint8Array.from([...new Uint8Array(Uint32Array.of(json.length).buffer), ...deflateSync(json)])
}

function isFrozen(value: unknown): boolean {
  return typeof value !== 'object' || value === null || (Object.isFrozen(value) && Object.values(value).every(isFrozen))
}

const tilesOf = (length: number, kinds: number) => Array.from({ length }, (_, at) => (at * at) % kinds)

it.each([50, 20_000])('a new level of %d tiles does not keep the earlier ones from being freed', (length) => {
  const open = (kinds: number) => {
    const level = beginLevel({ generated: tilesOf(length, kinds) })
    runToCompletion(finishLevel(level.data))
    return level
  }
  const earlier = [11, 13, 17].map(open)
  open(19)
  const deref = vi.spyOn(WeakRef.prototype, 'deref')
  onTestFinished(() => deref.mockRestore())
  open(23)
  runToCompletion(unpackLevelIncrementally(bytesOf(JSON.stringify({ generated: tilesOf(length, 29) }))))
  expect(deref.mock.results.filter(({ value }) => earlier.includes(value))).toHaveLength(0)
  expect(open(13)).toBe(earlier[1])
})

it('a large level is the same JSON in steps as at once, in both directions', { tags: ['long'] }, async () => {
  const property = fc.property(fc.jsonValue({ maxDepth: 2 }), fc.nat(), (value, salt) => {
    const odd = [value, '"\\],[{é😀', -0, 1e21, -1.5, [], {}, { gone: undefined }]
    const large = [salt, ...tilesOf(5_000, 900), ...Array(150).fill(odd)]
    const given = { 7: [[large], odd], ['__proto__']: large, 'a"[': 'x\\'.repeat(9_000), last: { large } }
    const text = JSON.stringify(given)
    const { data, bytes, hash } = beginLevel(given)
    expect([strFromU8(inflateSync(bytes.subarray(4))) === text, hash]).toEqual([true, hashLevel(bytes)])
    const unpacked = runToCompletion(unpackLevelIncrementally(bytesOf(text)))?.data
    for (const level of [given, data, unpacked])
      expect([JSON.stringify(level) === text, isFrozen(level)]).toEqual([true, true])
    expect(Reflect.get(data, 7)[1]).toStrictEqual(JSON.parse(JSON.stringify(odd)))
  })
  await fc.assert(property, { numRuns: 3 })
})

it('rooms share the work on a level, and its result, even if one of them gives up', () => {
  const level = beginLevel({ tiles: tilesOf(100_000, 7) })
  const first = finishLevel(level.data)
  first.next()
  first.return()
  expect([...finishLevel(level.data)].length).toBeGreaterThan(5)
  expect(beginLevel({ tiles: tilesOf(100_000, 7) }) === level).toBe(true)
  expect(beginLevel({ tiles: [...tilesOf(100_000, 7), 0] }) === level).toBe(false)
  expect(runToCompletion(unpackLevelIncrementally(level.bytes.slice())) === level).toBe(true)
  expect(packLevel(level.data) === level).toBe(true)
})

it('a large level with a mistake is refused at once', () => {
  expect(() => beginLevel({ tiles: [...tilesOf(50_000, 7), Number.NaN] })).toThrow('level.tiles[50000] is NaN')
})

it('damaged bytes of a large level are no level', () => {
  const text = JSON.stringify({ tiles: tilesOf(30_000, 9) })
  const damaged = [text.slice(0, -1), text.slice(0, -2), text.replace(']', ',1e999]'), text.replace(']', '}')].map(
    bytesOf,
  )
  for (const bytes of [...damaged, bytesOf(text).subarray(0, 40)])
    expect(runToCompletion(unpackLevelIncrementally(bytes))).toBeUndefined()
})

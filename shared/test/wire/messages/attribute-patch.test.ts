import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { rounds, searchRounds, searchSeed } from '../../../../scripts/rigs/rounds.ts'
import { applyPatch, isAttributePatch } from '../../../src/wire/messages/attribute-patch.ts'
import { decodeControl, encodeControl } from '../../../src/wire/messages/control-codec.ts'
import { diffAttributes } from '../../../src/wire/messages/diff-attributes.ts'
import { copyPlain } from '../../../src/wire/messages/plain-data.ts'
import { seeded } from '../seeded.ts'
import { mutated, strangeValue } from './plain-fuzz.ts'

type Data = Record<string, unknown>

const key = fc.oneof(
  fc.constantFrom('a', 'b', 'c', '7', 'toString', 'toJSON', '', '__proto__', 'constructor', '\ud83d', '\ud83e'),
  fc.string({ maxLength: 5 }),
)
const leaf = fc.oneof(
  fc.integer(),
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.string({ maxLength: 6 }),
  fc.boolean(),
  fc.constant(null),
  fc.constantFrom(0, -0),
)
const { tree } = fc.letrec<{ tree: unknown; object: Data }>((tie) => ({
  tree: fc.oneof({ depthSize: 'medium', maxDepth: 4 }, leaf, fc.array(tie('tree'), { maxLength: 3 }), tie('object')),
  object: fc.dictionary(key, tie('tree'), { maxKeys: 4, noNullPrototype: true }),
}))
const attributes = fc.dictionary(key, tree, { maxKeys: 5, noNullPrototype: true })

test('a patch turns the old attributes into the new ones, also after it was sent', { tags: ['long'] }, async () => {
  await fc.assert(
    fc.property(attributes, attributes, fc.integer(), (before, other, seed) => {
      const near = seed % 2 === 0 ? other : change(before, seeded(seed))
      const after = copyPlain(near) as Data
      const patch = diffAttributes(before, after)
      const target = copyPlain(before) as Data
      if (patch === undefined) {
        expect(target).toEqual(after)
        return
      }
      const sent = decodeControl(encodeControl({ t: 'attr', tick: 1, players: [[1, patch]] }))
      expect(sent.ok).toBe(true)
      expect(applyPatch(target, patch)).toBe(true)
      expect(target).toEqual(after)
      expect(diffAttributes(target, after)).toBeUndefined()
      const received = sent.ok ? (sent.value as { players: [[number, unknown]] }).players[0][1] : undefined
      const mirror = copyPlain(before) as Data
      expect(applyPatch(mirror, received)).toBe(true)
      expect(mirror).toEqual(after)
    }),
    { numRuns: rounds(300, 2_000) },
  )
})

/** A copy with a few changed properties, so that patches contain nested changes. */
function change(value: Data, random: () => number): Data {
  const copy = copyPlain(value) as Data
  for (const name of Object.keys(copy)) {
    const there = copy[name]
    const kind = random() % 4
    if (typeof there === 'object' && there !== null && !Array.isArray(there) && kind < 3)
      copy[name] = change(there as Data, random)
    else if (kind === 0) delete copy[name]
    else if (kind === 1) copy[name] = random() % 10
  }
  if (random() % 3 === 0) copy.fresh = { at: [random() % 3] }
  return copy
}

test('a patch contains only what changed', () => {
  const before = { name: 'Ada', score: 1, kit: { armour: { head: 1, feet: 2 }, bag: [1, 2] }, old: 1, gone: null }
  const after = { name: 'Ada', score: 2, kit: { armour: { head: 1, feet: 3 }, bag: [1] }, gone: undefined, fresh: {} }
  expect(diffAttributes(before, after)).toEqual({
    unset: ['old', 'gone'],
    set: { score: 2, fresh: {} },
    in: { kit: { in: { armour: { set: { feet: 3 } }, bag: { splice: [[1, 1, 0]] } } } },
  })
  expect(diffAttributes(after, after)).toBeUndefined()
})

test('a patch shares no memory with the game, nor do the objects that it was applied to', () => {
  const list = [{ n: 1 }]
  const patch = diffAttributes({}, { list })
  const one: Data = {}
  const other: Data = {}
  applyPatch(one, patch)
  applyPatch(other, patch)
  list[0] = { n: 2 }
  ;(one.list as { n: number }[])[0] = { n: 3 }
  expect(other).toEqual({ list: [{ n: 1 }] })
})

const TOP = Array.from({ length: 10 }, (_, at) => ({ name: `p${at}`, score: 100 - at }))
const NEW = { name: 'new', score: 1 }

test.each([
  ['one number', TOP.with(3, { name: 'p3', score: 98 }), { in: { 3: { set: { score: 98 } } } }],
  ['a push', [...TOP, NEW], { splice: [[10, 0, 1]], set: { 10: NEW } }],
  ['a removal', TOP.toSpliced(4, 2), { splice: [[4, 2, 0]] }],
  [
    'a push and a shift',
    [...TOP.slice(1), NEW],
    {
      splice: [
        [0, 1, 0],
        [9, 0, 1],
      ],
      set: { 9: NEW },
    },
  ],
  [
    'a new leader',
    [NEW, ...TOP.slice(0, 9)],
    {
      splice: [
        [0, 0, 1],
        [10, 1, 0],
      ],
      set: { 0: NEW },
    },
  ],
])('a patch of a list has only %s', (_, top, patch) => {
  expect(diffAttributes({ top: TOP }, { top })).toEqual({ in: { top: patch } })
})

test('a list that has changed for the most part is sent whole', () => {
  for (const top of [[], TOP.toReversed()]) expect(diffAttributes({ top: TOP }, { top })).toEqual({ set: { top } })
})

test('a patch turns any list into any other', async () => {
  const item = fc.oneof(fc.nat(2), fc.record({ n: fc.nat(2), in: fc.array(fc.nat(1), { maxLength: 3 }) }))
  const splices = fc.array(fc.tuple(fc.nat(40), fc.nat(3), fc.array(item, { maxLength: 3 })), { maxLength: 4 })
  await fc.assert(
    fc.property(fc.array(item, { maxLength: 40, size: 'max' }), splices, (list, edits) => {
      const before = copyPlain({ a: { list } }) as Data
      const edited = edits.reduce((now, [at, count, added]) => now.toSpliced(at, count, ...added), list)
      const after = copyPlain({ a: { list: edited } }) as Data
      const patch = diffAttributes(before, after) ?? {}
      const target = copyPlain(before) as Data
      expect([applyPatch(target, patch), target]).toEqual([true, after])
    }),
    { numRuns: searchRounds(300, 2_000, 100_000), seed: searchSeed(1) },
  )
})

test('a patch that does not fit a list is refused as a whole', () => {
  for (const list of [
    { splice: [[2, 1, 0]] },
    { splice: [[0, 0, 1e9]] },
    { splice: [[-1, 1, 0]] },
    { splice: [[0, 0.5, 0]] },
    { splice: [[0, 1]] },
    { splice: new Array(1) },
    { splice: [[0, 1, 0]], set: { 1: 7 } },
    { set: { 2: 7 } },
    { set: { length: 0 } },
    { set: { push: 0 } },
    { unset: ['0'] },
    { in: { 0: { set: { a: 1 } } } },
    { in: { 1: { splice: [[0, 0, 1]] } } },
  ]) {
    const target = { a: 1, list: [1, {}] }
    expect([applyPatch(target, { set: { a: 2 }, in: { list } }), target]).toEqual([false, { a: 1, list: [1, {}] }])
  }
})

test('a patch cannot reach a prototype', () => {
  const evil: unknown[] = [
    JSON.parse('{"in": {"__proto__": {"set": {"polluted": 1}}}}'),
    { in: { constructor: { in: { prototype: { set: { polluted: 1 } } } } } },
    { in: { toString: { set: { polluted: 1 } } } },
  ]
  for (const patch of evil) {
    const target = { a: 1 }
    expect(applyPatch(target, patch)).toBe(false)
    expect(target).toEqual({ a: 1 })
  }
  const target = {}
  expect(applyPatch(target, JSON.parse('{"set": {"__proto__": {"polluted": 1}}}'))).toBe(true)
  expect(JSON.stringify(target)).toBe('{"__proto__":{"polluted":1}}')
  expect(Object.getPrototypeOf(target)).toBe(Object.prototype)
  expect(({} as Data).polluted).toBeUndefined()
})

test('a patch for a missing object is refused as a whole', () => {
  const target: Data = { a: 1, o: { p: { q: 1 } } }
  for (const patch of [
    { set: { a: 2 }, in: { b: { set: { x: 1 } } } },
    { set: { a: 2 }, in: { o: { in: { missing: {} } } } },
    { set: { a: 2 }, in: { a: { set: { x: 1 } } } },
    { unset: ['o'], in: { o: { unset: ['p'] } } },
    { set: { a: 2 }, unset: 'a' },
    { in: { o: { in: { p: { in: { q: { in: { r: { set: { a: 1 } } } } } } } } } },
    null,
    [],
    7,
  ]) {
    expect(applyPatch(target, patch)).toBe(false)
    expect(target).toEqual({ a: 1, o: { p: { q: 1 } } })
  }
})

test('a patch reaches as deep as plain data, and no deeper', () => {
  const deep = (levels: number): unknown => (levels === 0 ? { set: { x: 1 } } : { in: { o: deep(levels - 1) } })
  expect([isAttributePatch(deep(63)), isAttributePatch(deep(64))]).toEqual([true, false])
  const data = (levels: number, x: number): Data =>
    levels === 0 ? { x, same: 'a' } : { o: data(levels - 1, x), same: 'a' }
  expect(decodeControl(encodeControl(diffAttributes(data(63, 0), data(63, 1))))).toEqual({ ok: true, value: deep(63) })
})

test('a patch keeps the order of keys', () => {
  const target = { scores: { ann: 1, bob: 2 }, list: [{ x: 1, y: 2 }], turn: 1 }
  const after = { turn: 1, scores: { bob: 2, cy: 3, ann: 1 }, list: [{ y: 2, x: 1 }] }
  expect(applyPatch(target, diffAttributes(target, after))).toBe(true)
  expect(JSON.stringify(target)).toBe(JSON.stringify(after))
})

test('strange and mutated patches never throw, and refused ones change nothing', { tags: ['long'] }, () => {
  const random = seeded(searchSeed(0xa77))
  const fresh = (): Data => ({ a: 1, b: { a: { b: { c: [1] } } }, c: {}, d: [1, { a: 1 }] })
  let target = fresh()
  const samples = [
    { unset: ['a'], set: { c: 2 }, in: { b: { in: { a: { unset: ['b'] } } } } },
    { set: { b: { a: { b: { c: [1] } } } } },
    { in: { b: { in: { a: { in: { b: { set: { c: 1 } } } } } } } },
    { set: { a: 1, c: {} } },
    { in: { d: { splice: [[0, 1, 2]], set: { 0: 5 }, in: { 2: { set: { a: 2 } } } } } },
  ]
  const total = searchRounds(10_000, 30_000, 1_000_000)
  let accepted = 0
  for (let round = 0; round < total; round++) {
    const patch = round % 4 === 0 ? strangeValue(random, 5) : mutated(random, samples[random() % samples.length])
    const keys = Object.keys(target).length
    const before = round % 16 === 0 ? JSON.stringify(target) : ''
    if (!applyPatch(target, patch)) {
      if (before !== '' && JSON.stringify(target) !== before)
        throw new Error(`round ${round}: a refused patch changed the target`)
      if (Object.keys(target).length !== keys) throw new Error(`round ${round}: a refused patch changed the target`)
      continue
    }
    accepted++
    if (!isAttributePatch(patch)) throw new Error(`round ${round}: an invalid patch was applied`)
    if (accepted % 4 === 0) target = fresh()
  }
  expect(accepted).toBeGreaterThan(total / 50)
  expect(Object.keys(Object.prototype)).toEqual([])
})

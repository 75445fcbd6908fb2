/** The patches of private states and views, and the VIEW message. */
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { searchRounds } from '../../../scripts/rigs/rounds.ts'
import { SeededRandom } from '../../src/index.ts'
import { type AttributePatch, afterPatch } from '../../src/wire/messages/attribute-patch.ts'
import { decodeControl, encodeControl } from '../../src/wire/messages/control-codec.ts'
import { diffStates, diffViews } from '../../src/wire/messages/diff-attributes.ts'
import { SERVER_CONTROL_LIMITS } from '../../src/wire/messages/msgpack-validator.ts'
import { isPlainObject, type PlainObject } from '../../src/wire/messages/plain-data.ts'
import { unpackView } from '../../src/wire/views/view-reader.ts'
import { packViewPatch, packWholeView } from '../../src/wire/views/view-writer.ts'

const key = fc.constantFrom('a', 'b', 'c', '', '0', '7', '10', 'toString', 'länge', '__proto__', '\ud83d', '\ufffd')
const leaf = fc.oneof(
  fc.constantFrom(null, true, false, 0, 1, -1, 0.5, 2 ** 24, -(2 ** 24) - 1, 2 ** 53, 'a', 'Привет, 世界 🐺'),
  fc.integer(),
  fc.string({ unit: 'binary', maxLength: 4 }),
)
const objectOf = (value: fc.Arbitrary<unknown>) => fc.dictionary(key, value, { maxKeys: 4, noNullPrototype: true })
const plainOf = (depth: number): fc.Arbitrary<unknown> => {
  if (depth === 0) return leaf
  const inner = plainOf(depth - 1)
  return fc.oneof(leaf, fc.array(inner, { maxLength: 4 }), objectOf(inner))
}

/** Changes some places of `value`, as `dice` says. */
function edited(value: unknown, dice: () => number, fresh: () => unknown): unknown {
  if (typeof value !== 'object' || value === null) return dice() % 4 === 0 ? fresh() : value
  const entries = Object.entries(value).map(([name, inner]) => [name, dice() % 2 ? edited(inner, dice, fresh) : inner])
  if (dice() % 3 === 0) entries.push(...entries.splice(dice() % 3, 1).slice(dice() % 2))
  if (dice() % 3 === 0) entries.splice(dice() % 4, 0, [['x', '3', 'b'][dice() % 3], fresh()])
  return Array.isArray(value) ? entries.map(([, inner]) => inner) : Object.fromEntries(entries)
}

const versions = fc
  .tuple(objectOf(plainOf(4)), fc.integer(), fc.array(plainOf(2), { minLength: 1 }))
  .map(([before, seed, values]) => {
    const random = new SeededRandom(seed)
    const dice = () => Math.floor(random.next() * 1_200)
    const after = edited(before, dice, () => values[dice() % values.length])
    return [before, after] as [PlainObject, PlainObject]
  })
const runs = { numRuns: searchRounds(200, 2_000, 50_000) }

function bytesFor(before: PlainObject, after: PlainObject): Uint8Array | undefined {
  const patch = diffViews(before, after)
  return patch && packViewPatch(before, after, patch)
}

function received(before: PlainObject, bytes: Uint8Array | undefined): unknown {
  if (bytes === undefined) return before
  const read = unpackView(before, bytes)
  return read && afterPatch(read.isWhole ? {} : before, read.patch)
}

/** An equal value that shares no object, and has its keys in the opposite order. */
function mirrored<Value>(value: Value): Value {
  return JSON.parse(JSON.stringify(value), (_, inner) =>
    inner?.constructor === Object ? Object.fromEntries(Object.entries(inner).reverse()) : inner,
  )
}

it('a client gets exactly the new view, from bytes that depend only on the values of both views', async () => {
  await fc.assert(
    fc.property(versions, ([before, after]) => {
      const bytes = bytesFor(before, after)
      expect(received(mirrored(before), bytes)).toEqual(after)
      expect(bytesFor(mirrored(before), mirrored(after))).toEqual(bytes)
      expect(bytesFor(after, mirrored(after))).toBeUndefined()
      expect(received(before, packWholeView(after))).toEqual(after)
      expect(packWholeView(mirrored(after))).toEqual(packWholeView(after))
    }),
    runs,
  )
})

it("a state's patch keeps the order of its keys", async () => {
  await fc.assert(
    fc.property(versions, ([before, after]) => {
      const sent = decodeControl(encodeControl(diffStates(before, after) ?? {}))
      expect(JSON.stringify(sent.ok && afterPatch(before, sent.value as AttributePatch))).toBe(JSON.stringify(after))
    }),
    runs,
  )
})

it("a change at a state's deepest level fits into a control message", () => {
  const nested = (value: number, levels = 64): PlainObject => ({ a: levels === 1 ? value : nested(value, levels - 1) })
  const packed = encodeControl(diffStates(nested(1), nested(2)), SERVER_CONTROL_LIMITS)
  expect(decodeControl(packed, SERVER_CONTROL_LIMITS).ok).toBe(true)
  expect(received(nested(1), bytesFor(nested(1), nested(2)))).toEqual(nested(2))
  expect(received({}, packWholeView(nested(1, 65)))).toBeUndefined()
})

it('a damaged message is refused, or has plain data', async () => {
  await fc.assert(
    fc.property(versions, fc.nat(), fc.nat(), ([before, after], bit, cut) => {
      const bytes = bytesFor(before, after) ?? packWholeView(after)
      expect(unpackView(before, bytes.slice(0, cut % bytes.length))).toBeUndefined()
      const at = 1 + ((bit >> 3) % (bytes.length - 1))
      bytes[at] = (bytes[at] ?? 0) ^ (1 << (bit & 7))
      const read = unpackView(before, bytes)
      if (read !== undefined) expect(isPlainObject(read.patch.set)).toBe(true)
    }),
    runs,
  )
})

it.each([2, 5, 50])('a new line in a chat of %i lines costs less than its text', (cap) => {
  const line = (n: number) => ({ from: `player ${n % 2}`, text: `i think that it is the one in seat ${n}` })
  const chat = (last: number) => ({ chat: Array.from({ length: cap }, (_, n) => line(last - cap + n)) })
  expect(bytesFor(chat(100), chat(101))?.length).toBeLessThan(line(100).text.length)
})

it('a vote takes three bytes after its kind, and a pushed number two', () => {
  const cast = Array.from({ length: 8 }, (_, seat) => ({ name: `player ${seat}`, seat, choice: -1 }))
  const before = { phase: 'day', cast, rolls: [6, 1, 4, 4, 2] }
  expect(bytesFor(before, { ...before, cast: cast.with(7, { name: 'player 7', seat: 7, choice: 6 }) })).toHaveLength(4)
  expect(bytesFor(before, { ...before, rolls: [...before.rolls, 3] })).toHaveLength(3)
})

it('the bits of a message are those of the protocol', () => {
  const before = { phase: 'day', votes: { ann: 'bob' } }
  // Not whole; inside `votes`; set the new key "bob", known string 4 of 5; a value like its model, known string 3; end; end.
  const bits = ['0', '0', '1', '10', '1', '1', '001', '1', '1', '110', '0', '0'].join('').padEnd(24, '0')
  const bytes = (bits.match(/.{8}/g) ?? []).map((byte) => Number.parseInt([...byte].reverse().join(''), 2))
  expect(bytesFor(before, { ...before, votes: { ann: 'bob', bob: 'ann' } })).toEqual(Uint8Array.of(13, ...bytes))
})

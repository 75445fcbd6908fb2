/** Attributes behave like ordinary objects whose changes commit or are undone with their call. */
import { deepStrictEqual } from 'node:assert'
import { inspect } from 'node:util'
import { encodeControl } from '@tickmesh/shared/internal'
import { describe, expect, it, vi } from 'vitest'
import { Edit } from '../../src/room/drafts/edit.ts'
import { AttributeSet } from '../../src/room/match/attribute-set.ts'
import { callsRig } from './calls-rig.ts'

function setUp<Data extends Record<string, unknown>>(initial: Data, owner: 'room' | 'player' = 'room') {
  const { transaction, call } = callsRig()
  const set = new AttributeSet(initial, owner, transaction)
  const failing = (run: () => unknown): void =>
    expect(() =>
      call(() => {
        run()
        throw new Error('bug')
      }),
    ).toThrow('bug')
  return { set, call, failing, data: () => set.draft as Data }
}

const entry = (name: string, score = 0) => ({ name, score })
const board = () => setUp({ top: [entry('a', 3), entry('b', 2), entry('c', 1)], best: entry(''), round: 0 })
const at = <Item>(list: readonly Item[], index: number) => list[index] as Item

describe('limits', () => {
  it('refuse attributes that are too large for a welcome message, and keep the old ones', () => {
    const { set, call } = setUp({ name: '' }, 'player')
    const room = setUp({ name: '' })
    expect(() => call(() => set.merge({ name: 'x'.repeat(7_000) }))).toThrow(
      /BAD_ARGUMENT.*"name".*Send large data as messages/,
    )
    expect(() => room.call(() => room.set.merge({ name: 'x'.repeat(17_000) }))).toThrow(
      'room.attributes.name is a string of more than 16384 bytes',
    )
    expect([set.now, set.draft, set.changed]).toEqual([{ name: '' }, { name: '' }, false])
  })

  it('count only at the end of a call, and then fail it', () => {
    const { set, call, data } = setUp({ list: new Array(3_998).fill(0) })
    call(() => [data().list.push(1), data().list.shift()])
    expect(() => call(() => data().list.push(2))).toThrow('more than 4000 values')
    expect([set.now.list, data().list].map((list) => Object(list).slice(3_996))).toEqual([
      [0, 1],
      [0, 1],
    ])
  })

  it('let a call go on that catches the error of setAttributes', () => {
    const { set, call, data } = board()
    call(() => {
      data().round++
      expect(() => set.merge({ round: 9, best: Number.NaN })).toThrow('BAD_ARGUMENT')
    })
    expect(set.now).toMatchObject({ round: 1, best: entry('') })
  })

  it('refuse what is not plain data, and name its place', () => {
    class Card {
      face = 7
    }
    const circle: Record<string, unknown> = {}
    circle.self = circle
    const { set, call, data } = setUp({ hand: [1] as unknown[] })
    const cases: [unknown, string | RegExp][] = [
      [new Card(), 'hand[1] is a Card. Use a plain object with the properties that you need, such as {x, y}.'],
      [new Map([['a', 1]]), 'hand[1] is a Map. Use Object.fromEntries(map).'],
      [new Map([[1, 1]]), 'hand[1] is a Map. Use strings as keys.'],
      [new Uint8Array(2), 'hand[1] is a Uint8Array. Use an array: [...bytes].'],
      [new Set(), 'hand[1] is a Set. Use an array: [...set].'],
    ]
    for (const value of [new Date(0), () => 1, Number.NaN, undefined, circle])
      cases.push([value, /BAD_ARGUMENT: .*(Use|Leave|Keep)/])
    for (const [value, error] of cases) {
      expect(() => call(() => set.merge({ hand: [1, value] }))).toThrow(error)
      expect(() => call(() => data().hand.push(value))).toThrow(error)
    }
    expect(() => call(() => data().hand.push(data().hand))).toThrow('BAD_ARGUMENT')
    expect(() => call(() => Reflect.set(data().hand, 5, 1))).toThrow('BAD_ARGUMENT')
    expect([set.now, data()]).toEqual([{ hand: [1] }, { hand: [1] }])
  })
})

describe('a reference that the rules keep', () => {
  it('follows its object through later calls, moves and undone calls', () => {
    const { set, call, failing, data } = board()
    const last = at(data().top, 2)
    call(() => Object.assign(last, { score: 9 }))
    call(() => data().top.sort((a, b) => b.score - a.score))
    failing(() => [data().top.shift(), last.score++])
    call(() => data().top.unshift(entry('d')))
    failing(() => [call(() => [data().top.reverse(), last.score++]), set.merge({ top: [] })])
    expect(last.score).toBe(9)
    call(() => last.score++)
    expect(data().top[1]).toBe(last)
    expect(set.now.top).toEqual([entry('d'), entry('c', 10), entry('a', 3), entry('b', 2)])
  })

  it('can be read once its object is removed, and a write says what to do', () => {
    const { set, call, data } = board()
    const { top } = data()
    const first = at(top, 0)
    call(() => [first.score++, set.merge({ top: [] })])
    expect([top.length, first]).toEqual([3, entry('a', 4)])
    for (const write of [() => top.pop(), () => first.score++, () => at(top, 1).score++])
      expect(() => call(write)).toThrow(/no longer a part of room.attributes.*Read it from room.attributes again/)
    call(() => [data().top.push(first), at(data().top, 0).score++])
    expect(set.now.top).toEqual([entry('a', 5)])
  })

  it('to all attributes shows them as they were before setAttributes, and refuses to overwrite a newer one', () => {
    const { set, call, data } = board()
    const before = data()
    call(() => set.merge({ round: 1 }))
    expect([before.round, data().round]).toEqual([0, 1])
    expect(() => call(() => before.round++)).toThrow('outdated "round"')
    call(() => {
      before.top.length = 1
      before.best = entry('z')
    })
    expect(set.now).toEqual({ top: [entry('a', 3)], best: entry('z'), round: 1 })
  })
})

it('attributes can be cloned, printed and compared like plain data', () => {
  const { set, data } = board()
  const { top } = data()
  const copy = structuredClone({ top, again: new Map([[1, top]]) })
  copy.top.pop()
  expect(copy.again.get(1)).toBe(copy.top)
  expect(() => structuredClone({ top, run() {} })).toThrow('could not be cloned')
  expect(() => structuredClone(new Proxy({}, {}))).toThrow('could not be cloned')
  for (const show of [inspect, JSON.stringify, structuredClone, encodeControl] as ((value: unknown) => unknown)[])
    expect(show(data())).toEqual(show(set.now))
  expect(data()).toEqual(set.now)
  deepStrictEqual(data(), set.now)
  expect([Array.isArray(top), top.indexOf(at(top, 1)), top.concat(top).length]).toEqual([true, 1, 6])
})

it('a version shares all that has not changed, and a write of equal data makes none', () => {
  const { set, call, data } = board()
  const before = set.now
  call(() => set.merge({ best: entry(''), top: data().top.map((one) => ({ ...one })) }))
  expect(set.now).toBe(before)
  call(() => at(data().top, 1).score++)
  expect([set.now.best === before.best, Object(set.now.top)[2] === Object(before.top)[2]]).toEqual([true, true])
  expect(Object(before.top)[1]).toEqual(entry('b', 2))
})

it('reads, and writes of the value that an attribute has, make neither a draft nor a new object', () => {
  const { set, call, data } = board()
  const [root, first, before] = [data(), at(data().top, 0), set.now]
  const next = vi.spyOn(Edit.prototype, 'advance')
  call(() => Object.assign(at(data().top, 0), { score: data().round + 3 }))
  const edits = next.mock.calls.length
  next.mockRestore()
  expect([edits, data() === root, data().top[0] === first, set.now === before]).toEqual([0, true, true, true])
})

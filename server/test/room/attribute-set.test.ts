/** Attributes behave like ordinary objects whose changes commit or are undone with their call. */
import { inspect } from 'node:util'
import { defineGame, SeededRandom } from '@tickmesh/shared'
import {
  applyPatch,
  copyPlain,
  diffAttributes,
  encodeControl,
  plainProblem,
  Simulation,
  SnapshotRing,
} from '@tickmesh/shared/internal'
import { describe, expect, it, vi } from 'vitest'
import { searchRounds, searchSeed } from '../../../scripts/rigs/rounds.ts'
import { DraftTree } from '../../src/room/drafts/draft-tree.ts'
import { measuredAttributes } from '../../src/room/match/attribute-limits.ts'
import { AttributeSet } from '../../src/room/match/attribute-set.ts'
import { Transaction } from '../../src/room/match/transaction.ts'

const empty = defineGame({ id: 'empty', input: {}, entities: {} })
const { world } = new Simulation(empty, {
  side: 'server',
  development: false,
  snapshots: new SnapshotRing(2, empty.worldInts),
})

function setUp<Data extends Record<string, unknown>>(initial: Data, owner: 'room' | 'player' = 'room') {
  const transaction = new Transaction(world, () => false)
  const set = new AttributeSet(initial, owner, transaction)
  const call = (run: () => unknown): void => {
    transaction.begin()
    try {
      run()
      transaction.commit()
    } catch (error) {
      transaction.rollBack()
      throw error
    }
  }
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
      /of the room .*: name is a string of more than 16384 bytes/,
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
      cases.push([value, /BAD_ARGUMENT: .*(Use|Leave|Nest)/])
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

  it('stays where it was if the object is also put elsewhere', () => {
    const { set, call, data } = board()
    const first = at(data().top, 0)
    call(() => Object.assign(data(), { best: first }))
    call(() => first.score++)
    expect([set.now.best, Object(set.now.top)[0]]).toEqual([entry('a', 3), entry('a', 4)])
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

  it('to an assigned object counts until its call ends, and then throws', () => {
    const { set, call, data } = board()
    const own = entry('d')
    const item = new DraftTree('the character', { item: entry('e') }).root.proxy.item as typeof own
    call(() => [data().top.push(own, item), own.score++, item.score++])
    expect(() => own.score++).toThrow(TypeError)
    expect(() => item.score++).toThrow('would be lost')
    call(() => at(data().top, 3).score++)
    expect(Object(set.now.top).slice(3)).toEqual([entry('d', 2), entry('e', 1)])
  })

  it('to an object of which setAttributes has made a copy stays their own', () => {
    const { set, call, data } = board()
    const own = entry('d')
    call(() => [data().top.push(own), set.merge({ top: data().top })])
    own.score++
    expect(Object(set.now.top)[3]).toEqual(entry('d'))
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
  expect(data()).toStrictEqual(set.now)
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
  const next = vi.spyOn(DraftTree.prototype, 'advance')
  call(() => Object.assign(at(data().top, 0), { score: data().round + 3 }))
  const edits = next.mock.calls.length
  next.mockRestore()
  expect([edits, data() === root, data().top[0] === first, set.now === before]).toEqual([0, true, true, true])
})

type Tree = Record<string, unknown>

/** Changes `root` at random. Equal seeds make equal changes to equal data. */
function changeAtRandom(root: () => Tree, merge: (patch: Tree) => void, seed: number): void {
  const random = new SeededRandom(seed)
  const below = (count: number) => Math.floor(random.next() * count)
  const leaves = [
    0,
    1,
    -40,
    200,
    -200,
    70_000,
    -70_000,
    2 ** 33,
    0.5,
    null,
    true,
    '',
    'é😀',
    'x'.repeat(40),
    '€'.repeat(90),
  ]
  const fresh = (): unknown => [leaves[below(leaves.length)], { n: below(3) }, [below(3), { n: 0 }, []]][below(3)]
  const inside = (node: unknown) => Object.values(Object(node)).filter((one) => typeof one === 'object' && one !== null)
  const contains = (node: unknown, part: unknown): boolean =>
    node === part || inside(node).some((one) => contains(one, part))
  const pick = (): object => {
    let node: object = root()
    while (below(4) > 0) node = inside(node)[below(inside(node).length)] ?? node
    return node
  }
  // These may have been removed since.
  const held: object[] = []
  for (let left = 1 + below(5); left > 0; left--) {
    held.push(pick())
    const [target, other] = [at(held, below(held.length)), below(2) === 0 ? pick() : at(held, below(held.length))]
    const value =
      below(2) === 0 || contains(other, target) || other === root() ? fresh() : below(3) > 0 ? other : [other]
    const key = 'abcd'.charAt(below(4))
    const list: unknown[] | undefined = Array.isArray(target) ? target : undefined
    const place = below(list?.length ?? 0)
    const changes = list
      ? [
          () => list.push(value, fresh()),
          () => list.unshift(value),
          () => held.push(...inside([list.pop()])),
          () => held.push(...inside([list.shift()])),
          () => held.push(...inside(list.splice(place, below(3), ...[value].slice(below(2))))),
          () => list.reverse(),
          () => list.sort((a, b) => JSON.stringify(a).length - JSON.stringify(b).length),
          () => list.fill(value, place, place + 2),
          () => list.copyWithin(0, place),
          () => Reflect.set(list, place, value),
          () => Reflect.set(list, 'length', place),
        ]
      : [
          () => Reflect.set(target, key, value),
          () => Reflect.set(target, key, value),
          () => Reflect.deleteProperty(target, key),
          () => {
            merge({ [key]: below(4) === 0 ? undefined : [value] })
            held.splice(0, held.length, ...held.filter((one) => !('isRoot' in one)))
          },
        ]
    at(changes, below(changes.length))()
  }
}

it('any changes give the same data as with plain objects, or none if their call fails', () => {
  for (let round = 0; round < searchRounds(60, 600, 30_000); round++) {
    const random = new SeededRandom(searchSeed(1) + round)
    let model: Tree = { isRoot: true, a: [{ n: 1 }, { n: 2 }, [3], 4], b: { c: { d: [] } } }
    const { set, call } = setUp({ isRoot: true, a: null, b: null, c: null, d: null })
    set.adopt(model)
    const client = copyPlain(model) as Tree
    let version = measuredAttributes('room', set.now)
    for (let step = 0; step < 12; step++) {
      const [seed, fate] = [Math.floor(random.next() * 2 ** 31), random.next()]
      const next = copyPlain(model) as Tree
      const before = set.now
      let isTooLarge = false
      const mergeModel = (patch: Tree) => {
        Object.assign(next, patch, copyPlain(patch))
        for (const key of Object.keys(patch)) if (patch[key] === undefined) delete next[key]
        isTooLarge ||= !fits(next)
      }
      changeAtRandom(() => next, mergeModel, seed)
      const change = () =>
        changeAtRandom(
          () => set.draft,
          (patch) => set.merge(patch),
          seed,
        )
      const run = () =>
        call(() => {
          if (fate < 0.1 || fate > 0.9) call(change)
          else change()
          if (fate < 0.25) throw new Error('bug')
        })
      if (isTooLarge || !fits(next)) expect(run).toThrow(fate < 0.25 ? /BAD_ARGUMENT|bug/ : 'BAD_ARGUMENT')
      else if (fate < 0.25) expect(run).toThrow('bug')
      else {
        run()
        model = next
      }
      const json = JSON.stringify(model)
      expect([JSON.stringify(set.now), JSON.stringify(set.draft)], `round ${round}`).toEqual([json, json])
      applyPatch(client, diffAttributes(before, set.now) ?? {})
      version = measuredAttributes('room', set.now, version)
      expect([client, version.bytes]).toEqual([model, encodeControl(model, UNLIMITED).length])
    }
  }
})

const UNLIMITED = { maxBytes: 1e9, maxDepth: 16, maxElements: 1e9, maxStringBytes: 1e9 }

function fits(data: Tree): boolean {
  return plainProblem(data) === undefined && encodeControl(data, UNLIMITED).length <= 49_152
}

import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { defineGame, flags, grid, int, list, record, textField, toPlain } from '../../src/index.ts'
import { Simulation } from '../../src/sim/simulation.ts'
import { SnapshotRing } from '../../src/world/snapshot-ring.ts'

const MAX = 12
const card = record({ value: int(0, 99), suit: int(0, 3) })
const numbers = list(int(0, 99), MAX)
let inStep = () => {}
const game = defineGame({
  id: 'cards',
  input: {},
  grids: { board: grid(4, 4, int(0, 9)) },
  entities: {
    seat: {
      max: 3,
      fields: {
        hand: numbers,
        pile: numbers,
        bag: list(card, MAX),
        left: card,
        right: card,
        marks: flags('red', 'blue'),
        name: textField(4),
      },
    },
  },
  step: () => inStep(),
})

const firstSeat = (n: number) => ({
  hand: [n, n + 1, n + 2],
  pile: [n + 3],
  bag: [{ value: n + 4, suit: 0 }],
  left: { value: n + 5, suit: 1 },
  right: { value: n + 6, suit: 2 },
  marks: { red: n === 10, blue: n !== 10 },
  name: `${n}`,
})
const fieldsOf = (seat) => toPlain(Object.keys(firstSeat(0)).map((name) => seat[name]))

function setUp(development = true) {
  const sim = new Simulation(game, { side: 'server', development, snapshots: new SnapshotRing(1, game.worldInts) })
  const [a, b] = [10, 20].map((n) => sim.context.spawn('seat', firstSeat(n)))
  return { sim, a, b }
}

const swap = (one, key, other, otherKey = key) => {
  ;[one[key], other[otherKey]] = [other[otherKey], one[key]]
}

/** Each idiom runs on two entities and on two plain objects. `i` and `j` are indexes of `a.hand`, if it has any. */
const IDIOMS = {
  push: (a, _, n) => void a.hand.push(n, 8, 9),
  pushNothing: (a) => void a.hand.push(...[]),
  pushList: (a, b) => void a.hand.push(...b.pile),
  pushItself: (a) => void a.pile.push(...a.pile),
  unshift: (a, _, n) => void a.hand.unshift(n, 7),
  pop: (a) => [a.hand.pop(), a.pile.shift()],
  splice: (a, _, n, i, j) => a.hand.splice(i, j, n, 5),
  spliceEnd: (a, _, n) => a.hand.splice(-(n % 4)),
  deal: (a, b, _, i) => void b.hand.push(...a.hand.splice(i, 2)),
  sort: (a) => [...a.hand.sort((x, y) => y - x), ...a.pile.sort()],
  sortRecords: (a) => void a.bag.sort((x, y) => x.value - y.value),
  reverse: (a) => [...a.hand.reverse(), ...a.bag.reverse()],
  fill: (a, _, n, i, j) => void a.hand.fill(n, i, j),
  copyWithin: (a, _, __, i, j) => void a.hand.copyWithin(i, j),
  shorten: (a, _, __, i) => Object.assign(a.hand, { length: i }).length,
  append: (a, _, n) => Object.assign(a.hand, { [a.hand.length]: n }).length,
  swapItems: (a, _, __, i, j) => a.hand.length > 0 && swap(a.hand, i, a.hand, j),
  swapRecordItems: (a, b) => swap(a.bag, 0, b.bag, b.bag.length - 1),
  swapLists: (a) => swap(a, 'hand', a, 'pile'),
  swapWithItself: (a) => swap(a, 'hand', a),
  swapRecords: (a) => swap(a, 'left', a, 'right'),
  swapEverything: (a, b) => Object.keys(firstSeat(0)).map((name) => swap(a, name, b)),
  equip: (a) => swap(a, 'left', a.bag, 0),
  rotate(a, b) {
    ;[a.hand, a.pile, b.hand] = [a.pile, b.hand, a.hand]
  },
  swapSlowly(a, b, n) {
    const { hand, left } = a
    Object.assign(a, { hand: b.hand, left: b.left })
    a.hand.push(n)
    a.left.value = n
    Object.assign(b, { hand, left })
  },
  discard(a) {
    const old = a.hand
    a.hand = []
    while (old.length > 0) a.pile.push(old.pop())
  },
  stow(a, _, n) {
    const old = a.left
    a.left = { value: n, suit: 3 }
    old.suit = 0
    a.bag.push(old)
  },
  keepMany: (a) =>
    Array.from({ length: 20 }, (_, n) => {
      const old = a.hand
      a.hand = [n]
      return old
    }),
  restore(a) {
    const saved = { ...a }
    Object.assign(a, firstSeat(30))
    Object.assign(a, saved)
  },
  filter: (a, _, n) => Object.assign(a, { hand: a.hand.filter((value) => value > n) }).hand,
  concat: (a, b) => [a.hand.concat(b.hand, [1]), [2].concat(a.pile)],
  read: ({ hand }, _, __, i, j) => [hand[i], hand[-1], hand[0.5], hand[MAX], hand.at(-j), hand.slice(i, j), `${hand}`],
  search: ({ hand }, _, n, i) => [hand.indexOf(hand[0], i), hand.includes(hand[0], -i), hand.lastIndexOf(n)],
  walk: ({ hand }) => [
    hand.map((x, at) => x + at),
    hand.reduce((x, y) => x + y, 0),
    [...hand.entries()],
    hand.join(''),
  ],
  destructure: ({ hand: [first, ...rest], left: { value } }) => [first, rest, value],
}

describe('lists, records, flags and texts', () => {
  it.each([
    ['rules', true],
    ['rules', false],
    ['steps', true],
    ['steps', false],
  ])('do what plain data does, in %s (development: %s)', { tags: ['long'] }, async (where, development) => {
    const move = fc.tuple(fc.constantFrom(...Object.keys(IDIOMS)), fc.boolean(), fc.nat(99), fc.nat(), fc.nat())
    await fc.assert(
      fc.property(fc.array(fc.array(move, { maxLength: 6 }), { maxLength: 6 }), (ticks) => {
        const { sim, a, b } = setUp(development)
        let plain = [firstSeat(10), firstSeat(20)]
        const play = ([name, turned, n, x, y]) => {
          const next = JSON.parse(JSON.stringify(plain))
          const [one, other] = turned ? [1, 0] : [0, 1]
          const [i, j] = [x, y].map((index) => index % Math.max(1, next[one].hand.length))
          const expected = IDIOMS[name](next[one], next[other], n, i, j)
          if (next.some(({ hand, pile, bag }) => Math.max(hand.length, pile.length, bag.length) > MAX)) return
          plain = next
          expect(toPlain(IDIOMS[name]([a, b][one], [a, b][other], n, i, j))).toEqual(expected)
          expect([a, b].map(fieldsOf)).toEqual(plain.map(fieldsOf))
        }
        for (const [tick, moves] of ticks.entries()) {
          inStep = () => where === 'steps' && moves.forEach(play)
          if (where === 'rules') moves.forEach(play)
          sim.step(tick + 1)
          sim.settle()
          expect([a, b].map(fieldsOf)).toEqual(plain.map(fieldsOf))
        }
        expect(sim.world.misused).toBeUndefined()
      }),
      { numRuns: 60 },
    )
  })

  it('show their entity again once the tick of an assignment is over, and then need no new objects', () => {
    const { sim, a, b } = setUp()
    const { hand, left } = a
    const seen = new Set()
    for (let tick = 0; tick < 9; tick++) {
      for (const name of ['hand', 'left']) swap(a, name, b)
      seen.add(a.hand).add(a.left)
      sim.settle()
    }
    expect([toPlain([hand, left]), seen.size]).toEqual([[[20, 21, 22], { value: 25, suit: 1 }], 4])
  })

  it('stay with their entity if an assignment throws', () => {
    const { a } = setUp()
    const { hand } = a
    expect(() => Object.assign(a, { hand: [100] })).toThrow('allows 0 to 99')
    expect(() => hand.push(1, 100)).toThrow('allows 0 to 99')
    hand.push(1)
    expect(a.hand).toEqual([10, 11, 12, 1])
  })

  it('can be taken from an entity that is gone', () => {
    const { sim, a, b } = setUp()
    const { hand, left } = a
    sim.world.despawn(a)
    sim.settle()
    Object.assign(b, { hand, left })
    expect([hand[1], b.hand.join(), b.left.value]).toEqual([11, '10,11,12', 15])
    expect(() => hand.splice(0, 1)).toThrow('this entity is gone')
  })

  it('add no item unless all fit, and say so to the steps of old recordings', () => {
    const { hand } = setUp(false).a
    expect([hand.push(...Array(10).fill(1)), hand.unshift(...Array(10).fill(1)), hand.length]).toEqual([
      false,
      false,
      3,
    ])
  })

  it.each([
    [(a) => Object.assign(a.hand, { 5: 1 }), 'no index 5'],
    [(a) => Object.assign(a.hand, { [-1]: 1 }), 'no index -1'],
    [(a) => Object.assign(a.hand, { length: 4 }), 'no index 4'],
    [(a) => a.hand.splice(0, 1, ...Array(11).fill(1)), 'holds at most 12'],
    [(a) => Object.assign(a.pile.assign(Array(MAX).fill(1)) ?? a.pile, { [MAX]: 1 }), 'holds at most 12'],
    [(a) => a.pile.assign(Array(13).fill(1)), 'holds at most 12'],
    [(a) => a.hand.push(...Array(10).fill(1)), 'holds at most 12'],
    [(a) => a.hand.unshift(...Array(10).fill(1)), 'holds at most 12'],
    [(a) => a.pile.push([].pop()), 'is undefined'],
    [(a) => Object.assign(a, { name: 'Annabel' }), 'holds at most 4'],
  ])('throw in development, and tell the server in production: %s', (mistake, message) => {
    expect(() => mistake(setUp().a)).toThrow(message)
    const { sim, a } = setUp(false)
    mistake(a)
    expect([sim.world.misused, [...a.hand]]).toEqual([expect.stringMatching(/^seat\.\w+$/), [10, 11, 12]])
  })
})

it('a grid refuses indexes, and names its methods', () => {
  const { board } = setUp(false).sim.world.byName
  expect(() => board[1][2]).toThrow('Call get(x, y)')
  expect(() => Object.assign(board, { 5: 1 })).toThrow('Call get(x, y)')
})

it('the records of a field share their accessors, which also work through a proxy', () => {
  const { a, b } = setUp()
  const getterOf = (seat) => Object.getOwnPropertyDescriptor(seat.left, 'value')?.get
  expect(getterOf(a)).toBe(getterOf(b))
  new Proxy(Reflect.get(a, 'left'), {}).value++
  expect([a, b]).toMatchObject([{ left: { value: 16 } }, { left: { value: 25 } }])
})

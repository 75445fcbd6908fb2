/** What a room's secret random numbers depend on, and what `randomInt`, `pick` and `shuffle` make of them. */
import { createCipheriv } from 'node:crypto'
import { inspect } from 'node:util'
import { VirtualScheduler } from '@tickmesh/shared/internal'
import { defineGame, defineState, int, request, stateOf } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { RoomHost } from '../../server/src/host/room-host.ts'
import { RoomKey } from '../../server/src/room/match/room-key.ts'
import { RoomRandom } from '../../server/src/room/match/room-random.ts'
import { shuffle } from '../../server/src/room/rules/random-choices.ts'
import { diceGame } from './dice-game.ts'

const times = (length, make) => Array.from({ length }, (_, n) => make(n))
const emptyGame = defineGame({ id: 'empty', input: {}, entities: {} })
const openRoom = (seed = 1) => new Lab({ game: emptyGame, rules: {}, seed }).host.runner.openRoom('main').forRules

describe('the key', () => {
  /** HChaCha20 from OpenSSL's ChaCha20: two rows of a block, less the constants and the input that ChaCha20 adds. */
  function referenceHash(key, input) {
    const block = createCipheriv('chacha20', key, input).update(Buffer.alloc(64))
    const added = Buffer.concat([Buffer.from('expand 32-byte k'), input])
    const rows = Buffer.concat([block.subarray(0, 16), block.subarray(48)])
    return Buffer.from(Int32Array.from(times(8, (n) => rows.readInt32LE(4 * n) - added.readInt32LE(4 * n))).buffer)
  }

  it("gives each purpose a hash that agrees with OpenSSL's ChaCha20", () => {
    const words = times(8, (n) => 0xf000_0001 + 977 * n)
    const left = [...words]
    const hash = new RoomKey(() => left.shift()).derive('steps')
    const key = referenceHash(Buffer.from(Uint32Array.from(words).buffer), Buffer.from('steps'.padEnd(16, '\0')))
    for (const [a, b, index] of [
      [0, 0, 0],
      [0, 0, 7],
      [0, 0, 8],
      [5, 0, 8],
      [5, -3, 8],
      [5, -3, -1],
      [0, 0, 1],
    ]) {
      const expected = referenceHash(key, Buffer.from(Int32Array.of(a, b, index >> 3, 0).buffer))
      expect(hash.bitsAt(a, b, index)).toBe(expected.readInt32LE(4 * (index & 7)))
    }
  })

  it("takes 256 bits of the server's entropy, and the public seed takes others", () => {
    function opened(changedWord) {
      const time = new VirtualScheduler()
      const timer = { nowMs: () => time.now(), wakeAt: (ms, run) => time.at(ms, run) }
      let count = 0
      const entropy = () => ++count + (count === changedWord ? 2 ** 31 : 0)
      const room = new RoomHost(emptyGame, {}, { timer, entropy }).runner.openRoom('main')
      return { count, seed: room.match.sim.world.seed, number: room.forRules.random() }
    }
    const usual = opened(0)
    const changed = times(usual.count, (n) => opened(n + 1))
    const ofKey = changed.filter(({ number }) => number !== usual.number)
    expect(ofKey.map(({ seed }) => seed)).toEqual(times(8, () => usual.seed))
  })

  it('does not show when a log prints the room', () => {
    const key = new RoomKey(() => 0x7b7b_7b7b)
    const printed = inspect([key, key.derive('rules')], { depth: 9, showHidden: true })
    expect(printed).toBe('[ RoomKey {}, KeyedHash {}, [length]: 2 ]')
  })
})

describe('the streams', () => {
  async function played({ seed = 1, dice = 1, extraDraws = 0 }) {
    const { game, drawn } = diceGame()
    const onCreate = (room) => times(dice, () => room.spawn('die'))
    const match = testMatch(game, { onCreate }, { seed })
    await match.join()
    const ofRules = times(20, () => match.room.random())
    times(extraDraws, () => match.room.random())
    await match.run(500)
    const ofSteps = drawn.filter(({ id }) => id === drawn[0].id).map(({ number }) => number)
    return { ofRules, ofSteps: [...new Set(ofSteps)] }
  }

  it("repeat with a test's seed, and share no number with each other or with another seed", async () => {
    const [one, again, other] = [await played({}), await played({}), await played({ seed: 2 })]
    expect(again).toEqual(one)
    const all = [one, other].flatMap(({ ofRules, ofSteps }) => [...ofRules, ...ofSteps])
    expect(one.ofSteps.length).toBeGreaterThan(8)
    expect(new Set(all).size).toBe(all.length)
  })

  it('do not move when the rules or another entity draw more', async () => {
    expect(await played({ dice: 3, extraDraws: 5 })).toEqual(await played({}))
  })
})

describe('randomInt and pick', () => {
  it('give each value equally often, with both ends', () => {
    const room = openRoom()
    for (const draw of [() => room.randomInt(-1, 1), () => room.pick([-1, 0, 1])]) {
      const counts = Map.groupBy(times(9_000, draw), (value) => value)
      expect([...counts.keys()].sort()).toEqual([-1, 0, 1])
      for (const { length } of counts.values()) expect(Math.abs(length - 3_000)).toBeLessThan(200)
    }
    expect([room.randomInt(7, 7), room.pick(Object.freeze(['only']))]).toEqual([7, 'only'])
  })

  it('have no bias in a range that does not divide 2^32', () => {
    const random = new RoomRandom(new RoomKey(() => 1))
    const drawn = times(9_000, () => random.below(3 * 2 ** 30))
    // A remainder would put half of them into the lowest third, and a product half on multiples of three.
    for (const isInThird of [(value) => value < 2 ** 30, (value) => value % 3 === 0])
      expect(Math.abs(drawn.filter(isInThird).length - 3_000)).toBeLessThan(200)
    expect(openRoom().randomInt(1, 2 ** 32)).toBeGreaterThan(0)
  })
})

describe('shuffle', () => {
  it('turns each sequence of draws into another order', () => {
    const orders = times(120, (n) => {
      let left = n
      function below(count) {
        const digit = left % count
        left = Math.floor(left / count)
        return digit
      }
      return shuffle({ below }, [...'abcde']).join('')
    })
    expect(new Set(orders).size).toBe(120)
    expect(new Set(orders.map((order) => [...order].sort().join('')))).toEqual(new Set(['abcde']))
  })

  it('returns the same array, also an empty one', () => {
    const room = openRoom()
    for (const items of [[], [1], [1, 2, 3]]) expect(room.shuffle(items)).toBe(items)
  })

  async function cardTable() {
    const cards = () => times(30, (rank) => ({ rank, marks: [] }))
    const state = defineState({ initial: () => ({ deck: cards() }), view: ({ deck }) => ({ deck }) })
    const messages = { toServer: { mix: request({ fails: int(0, 1) }) } }
    const game = defineGame({ id: 'cards', state: stateOf(), attributes: { room: { order: [0] } }, messages })
    const shown = []
    function mix(room, _player, { fails }) {
      const { deck } = room.state
      const [first] = deck
      room.pick(deck).marks.push('picked')
      room.shuffle(deck)
      first.marks.push('was first')
      room.attributes.order = times(30, (n) => n)
      room.shuffle(room.attributes.order)
      shown.push(deck.map(({ rank }) => rank))
      if (fails) throw new Error('a mistake')
    }
    const lab = new Lab({ game, rules: { state, messages: { mix } }, seed: 1, log() {} })
    const client = await lab.join({ path: { rttMs: 0 } })
    async function ask(fails) {
      client.request('mix', { fails }).catch(() => {})
      await lab.run(300)
    }
    return { client, ask, shown, cards }
  }

  it('reorders drafts, whose objects stay the same, and clients get the result', async () => {
    const { client, ask, shown, cards } = await cardTable()
    await ask(0)
    const { deck } = client.state
    const ranks = cards().map(({ rank }) => rank)
    expect(deck.map(({ rank }) => rank)).toEqual(shown[0])
    for (const order of [shown[0], client.attributes.order]) {
      expect(order).not.toEqual(ranks)
      expect(order.toSorted((a, b) => a - b)).toEqual(ranks)
    }
    expect(deck.filter(({ marks }) => marks.includes('was first'))).toMatchObject([{ rank: 0 }])
    expect(deck.filter(({ marks }) => marks.includes('picked'))).toHaveLength(1)
  })

  it('is undone by a throw, and the next one does not give the order that the undone call has seen', async () => {
    const { client, ask, shown, cards } = await cardTable()
    await ask(1)
    expect([client.state.deck, client.attributes.order]).toEqual([cards(), [0]])
    await ask(0)
    expect(shown).toHaveLength(2)
    expect(shown[1]).not.toEqual(shown[0])
  })
})

it.each([
  ['randomInt', [6], /got 6 and undefined/],
  ['randomInt', [6, 1], /the lower one first/],
  ['randomInt', [0, 2.5], /got 0 and 2.5, but it needs two whole numbers/],
  ['randomInt', [0, Number.NaN], /got 0 and NaN/],
  ['randomInt', ['1', 6], /got a string and 6/],
  ['randomInt', [0, 2 ** 32], /at most 2\^32 values/],
  ['pick', [[]], /an empty array/],
  ['pick', [new Map([[1, 2]])], /needs an array, but got a Map/],
  ['pick', [[1, 2], 2], /returns one item/],
  ['pick', ['abc'], /needs an array, but got a string/],
  ['shuffle', [undefined], /needs an array, but got undefined/],
  ['shuffle', [new Set([1, 2])], /Copy the items into an array/],
  ['shuffle', [Object.freeze([1, 2])], /frozen.*Shuffle a copy/s],
])('room.%s refuses %j, and draws nothing', (name, given, message) => {
  const room = openRoom()
  expect(() => room[name](...given)).toThrow(message)
  expect(room.random()).toBe(openRoom().random())
})

it('a draw does not wake an idle room', async () => {
  const match = testMatch(emptyGame, {})
  await match.join()
  await match.until(() => match.room.stats.isResting)
  match.room.shuffle([match.room.random(), match.room.randomInt(1, 6)])
  expect(match.room.stats.isResting).toBe(true)
})

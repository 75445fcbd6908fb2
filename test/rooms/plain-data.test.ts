/** Everyday code on the private state, attributes and characters of a real room. */
import { defineCharacter, defineGame, defineState, stateOf } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { migratedState } from '../../server/src/room/match/state-migration.ts'

type Card = { rank: number; isFaceUp?: boolean }
const card = (rank: number): Card => ({ rank })
const initial = () => ({
  deck: [card(1), card(2)],
  hands: {} as Record<string, Card[]>,
  words: {} as Record<string, unknown>,
  any: null as unknown,
})
const state = defineState({ initial })
const hero = defineCharacter({ initial: { bag: [card(9)], any: null as unknown } })
const game = defineGame({
  id: 'plain',
  state: stateOf<typeof state>(),
  attributes: { room: { any: null as unknown }, player: { hand: [card(5)] } },
})
const nested = (levels: number): unknown => (levels === 0 ? 1 : { in: nested(levels - 1) })
const first = <Item>(items: readonly Item[]) => items[0] as Item

async function table(rules = {}) {
  const match = testMatch(game, { state, character: hero, ...rules })
  const [ann, bob] = [await match.join(), await match.join()]
  const { room } = match
  const call = (run: () => unknown) => room.call(() => void run())
  const playerOf = ({ seat }: typeof ann) => room.players.get(seat) ?? expect.unreachable()
  return { match, room, state: room.state, call, ann: playerOf(ann), bob: playerOf(bob), annsClient: ann }
}
type Table = Awaited<ReturnType<typeof table>>

describe('an object in two places', () => {
  const shared = card(7)
  it.each<[string, string, (table: Table) => unknown]>([
    ['room.state.deck[0]', 'room.state.any', ({ state }) => (state.any = state.deck[0])],
    ['room.state.any[0]', 'room.state.any[2]', ({ state }) => (state.any = Array(3).fill({}))],
    ['room.state.any', 'room.state.deck[2]', ({ state }) => Object.assign(state, { any: shared }).deck.push(shared)],
    ['room.state.deck', 'room.state.deck[2]', ({ state }) => state.deck.push(state.deck as never)],
    ['room.state.deck[1]', 'room.attributes.any', ({ room, state }) => (room.attributes.any = state.deck[1])],
    ['room.attributes', 'room.state.any', ({ room, state }) => (state.any = room.attributes)],
    ['player.attributes.hand', 'player.attributes.hand', ({ ann, bob }) => (ann.attributes.hand = bob.attributes.hand)],
    ['character.bag[0]', 'room.state.any', ({ ann, state }) => hero.change(ann, ({ bag }) => (state.any = bag[0]))],
    ['character.bag[0]', 'character.any', ({ ann }) => hero.change(ann, (own) => (own.any = own.bag[0]))],
  ])('is refused for %s and %s', async (one, other, act) => {
    const at = await table()
    const all = () => JSON.stringify([at.state, at.room.attributes, at.ann.attributes, hero.of(at.ann)])
    const before = all()
    const quoted = [one, other].map((path) => RegExp.escape(path))
    const paths = `(${quoted.join(' and ')}|${quoted.toReversed().join(' and ')})`
    expect(() => at.call(() => act(at))).toThrow(new RegExp(`${paths} are the same object.*structuredClone`))
    expect(all()).toBe(before)
  })

  it('is refused in the result of `initial` and of a migration', () => {
    const aliased = () => ({ board: Array(2).fill([]) })
    const problem = 'room.state.board[0] and room.state.board[1] are the same object'
    const from = { migrations: 0, kinds: {} }
    expect(() => migratedState({}, from, defineState({ initial: aliased }))).toThrow(problem)
    expect(() => migratedState({}, from, defineState({ initial: () => ({}), migrations: [aliased] }))).toThrow(problem)
  })

  it('is copied by setAttributes, if it is frozen, and from a player who leaves', async () => {
    const { match, room, state, call, annsClient } = await table({
      onLeave(room: Table['room'], player: Table['ann']) {
        room.state.hands.left = player.attributes.hand
        first(room.state.hands.left).isFaceUp = true
      },
    })
    call(() => room.setAttributes({ any: [state.deck[0], state.deck[0]] }))
    call(() => (state.deck = Array(2).fill(Object.freeze(card(3)))))
    annsClient.leave()
    await match.run(200)
    call(() => [first(state.deck).rank++, first(state.hands.left ?? []).rank++])
    expect(room.attributes.any).toEqual([card(1), card(1)])
    expect([state.deck, state.hands.left]).toEqual([[card(4), card(3)], [{ rank: 6, isFaceUp: true }]])
  })

  it('may be on its way from one to the other', async () => {
    const { room, state, call, ann, bob } = await table()
    const moved = first(state.deck)
    call(() => [ann.attributes.hand.push(moved), state.deck.shift()])
    call(() => [moved.rank++, hero.change(bob, ({ bag }) => bag.push(moved)), ann.attributes.hand.pop()])
    call(() => hero.change([ann, bob], (to, from) => to.bag.push(...from.bag.splice(1))))
    call(() => hero.change(bob, ({ bag }) => (room.attributes.any = bag.pop())))
    call(() => Object(room.attributes.any).rank++)
    expect([hero.of(ann).bag, hero.of(bob).bag, room.attributes.any]).toEqual([[card(9), card(2)], [], card(10)])
  })
})

describe("the rules' own objects", () => {
  it('can be dealt from at any number of tables', async () => {
    const DECK = [card(1), card(2), card(3)]
    for (const copy of [(deck: Card[]) => deck, (deck: Card[]) => [...deck], (deck: Card[]) => deck]) {
      const { room, state, call } = await table()
      const deal = () => {
        state.deck = copy(DECK)
        for (const one of room.shuffle(state.deck)) one.isFaceUp = false
        state.hands.ann = state.deck.splice(0, 2)
      }
      expect(() => call(() => [deal(), JSON.parse('{')])).toThrow('JSON')
      call(deal)
      call(() => (first(state.deck).isFaceUp = true))
      expect([state.deck.length, state.hands.ann?.map(({ isFaceUp }) => isFaceUp)]).toEqual([1, [false, false]])
      expect(DECK).toStrictEqual([card(1), card(2), card(3)])
      expect([DECK, ...DECK].some(Object.isFrozen)).toBe(false)
    }
  })

  it('are part of the data until their call ends', async () => {
    const { state, call } = await table()
    call(() => {
      const own = card(3)
      const hand: Card[] = []
      state.hands.ann ??= hand
      hand.push(own)
      state.hands.ann.push(card(4))
      first(state.hands.ann).rank = 5
      own.isFaceUp = true
      state.deck.push(own)
      expect([hand.length, own.rank, state.deck.indexOf(own), state.hands.ann.includes(own)]).toEqual([2, 5, 2, true])
      expect(Object.groupBy(state.deck, ({ rank }) => rank % 2)[1]).toEqual([card(1), own])
      hand.shift()
    })
    expect([state.hands.ann, state.deck[2]]).toEqual([[card(4)], { rank: 5, isFaceUp: true }])
  })

  it('fail a later call that writes to them or searches for them, and only that call', async () => {
    const { state, call, ann } = await table()
    const [own, loot] = [card(3), card(4)]
    call(() => [state.deck.push(own), hero.change(ann, ({ bag }) => bag.push(loot))])
    call(() => Object(state.deck[2]).rank++)
    expect(() => call(() => state.deck.includes(own))).toThrow('room.state.deck[2] is only a copy of it')
    expect(() => call(() => state.deck.indexOf(card(1)))).toThrow('findIndex')
    expect(() => call(() => own.rank++)).toThrow(/room\.state\.deck\[2\] is only a copy.*Write to room\.state\.deck/)
    expect(() => call(() => loot.rank++)).toThrow('character.bag[1] is only a copy')
    expect(() => call(() => [hero.change(ann, ({ bag }) => bag.push(own)), own.rank++])).toThrow('after its `change`')
    call(() => {})
  })

  it('can be filled and assigned again in each call', async () => {
    const { state, call, ann } = await table()
    const [one, other] = [card(0), card(0)]
    for (const rank of [1, 2, 3]) {
      call(() => (state.any = Object.assign(one, { rank })))
      call(() => hero.change(ann, (own) => (own.any = Object.assign(other, { rank }))))
    }
    expect([state.any, hero.of(ann).any]).toEqual([card(3), card(3)])
  })
})

it('any string is a key', async () => {
  const { state, call, ann } = await table()
  const words = ['7', '__proto__', 'constructor', 'prototype', 'toString', 'hasOwnProperty', '', '\ud83d', '\ude00']
  const count = (counts: Record<string, unknown>) => {
    for (const word of words) {
      counts[word] ??= { n: 0 }
      Object(counts[word]).n++
    }
  }
  call(() => hero.change(ann, (own) => (own.any = {})))
  for (let round = 0; round < 2; round++)
    call(() => [count(state.words), hero.change(ann, (own) => count(Object(own.any)))])
  for (const counts of [state.words, hero.of(ann).any])
    expect(Object.entries(Object(counts))).toEqual(words.map((word) => [word, { n: 2 }]))
  expect([`${state.words}`, 'n' in {}]).toEqual(['[object Object]', false])
  expect(() => call(() => (state.deck[-1] = card(1)))).toThrow('room.state.deck cannot keep the key "-1"')
})

it('any string is a key of an empty object in the call that assigns it', async () => {
  const { state, call } = await table()
  const words = ['__proto__', 'constructor']
  const [outer, inner]: Record<string, { n: number }>[] = [{}, {}]
  call(() => {
    state.any = outer
    state.words = { round: null }
    state.words.round ??= inner
    for (const votes of [outer, inner] as Record<string, { n: number }>[])
      for (const word of words) {
        votes[word] ??= { n: 0 }
        votes[word].n++
      }
  })
  for (const votes of [state.any, state.words.round])
    expect(Object.entries(Object(votes))).toEqual(words.map((word) => [word, { n: 1 }]))
  expect([Object.getPrototypeOf(outer), 'n' in {}, 'n' in Object]).toEqual([Object.prototype, false, false])
})

describe('limits', () => {
  const PLACES: [string, number, (table: Table, value: unknown) => unknown][] = [
    ['room.state.any', 262_144, ({ state }, value) => (state.any = value)],
    ['room.attributes.any', 49_152, ({ room }, value) => (room.attributes.any = value)],
    ['room.attributes.any', 49_152, ({ room }, any) => room.setAttributes({ any })],
    ['character.any', 65_536, ({ ann }, value) => hero.change(ann, (own) => (own.any = value))],
  ]

  it.each(PLACES)('of %s allow 64 levels, and refuse a huge value without reading it all', async (path, max, put) => {
    const at = await table()
    const putting = (value: unknown) => () => at.call(() => put(at, value))
    putting(nested(63))()
    expect(putting(nested(64))).toThrow(new RegExp(`${path}\\.in\\.in.* more than 64 levels`))
    let reads = 0
    const row = new Proxy(Array(1_000).fill(0), { get: (items, key) => ++reads && Reflect.get(items, key) })
    expect(putting(Array(1_000).fill(row))).toThrow(new RegExp(`more than \\d+ (values|bytes).* at ${path}\\[`))
    expect(reads).toBeLessThan(600_000)
    expect(putting(Array(2 ** 31))).toThrow(path)
    expect(putting(Array(1e3).fill('x'.repeat(1e4)))).toThrow(new RegExp(`more than ${max} bytes.* at ${path}\\[`))
  })

  it('count the levels of an object that moves deeper', async () => {
    const { state, call } = await table()
    call(() => (state.any = nested(63)))
    expect(() => call(() => Object.assign(state, { words: { all: state.any }, any: null }))).toThrow('64 levels')
  })

  it.each([
    [Array(20).fill('x'.repeat(10_000)), 'of at most 262144 bytes'],
    [Array(23_000).fill(0), 'of at most 30000 values'],
  ])('log once that the state is nearly full', async (lines, limit) => {
    const logged: string[] = []
    const warn = vi.spyOn(console, 'warn').mockImplementation((line) => void logged.push(line))
    onTestFinished(() => warn.mockRestore())
    const match = testMatch(game, { state })
    await match.join()
    match.room.call(() => void Object.assign(match.room.state.words, { chat: lines }))
    await match.run(200)
    expect(logged).toEqual([expect.stringMatching(`room.state is nearly full.*${limit}.*"words.chat"`)])
  })
})

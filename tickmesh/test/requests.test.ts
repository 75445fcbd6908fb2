/** Requests and nested messages in the tools around a game: tests, bots, the check, the diff, React and local play. */

import { describeGame } from '@tickmesh/shared/internal'
import { afterAll, describe, expect, it, vi } from 'vitest'
import type { Room } from '../src/client.ts'
import { compareGames } from '../src/commands/check/compare-games.ts'
import {
  bytes,
  defineBots,
  defineGame,
  defineRules,
  int,
  list,
  NetError,
  ownerOnly,
  type RequestState,
  record,
  request,
  type ShapeOf,
  text,
} from '../src/index.ts'
import { playLocally } from '../src/local/index.ts'
import { useRequest } from '../src/react/index.ts'
import { checkGame } from '../src/testing/check/check-game.ts'
import { testMatch } from '../src/testing/index.ts'
import { hooked } from './react-root.ts'

const item = record({ kind: int(0, 9), count: int(1, 9) })
const game = defineGame({
  id: 'stall',
  input: {},
  messages: {
    toServer: {
      buy: request({ items: list(item, 3) }, { bag: list(item, 4) }),
      sign: { lines: list(text(8), 20), seal: bytes(4) },
    },
    toClient: { signed: { lines: list(text(8), 20), seal: bytes(4) } },
  },
  entities: { hero: { fields: { bag: ownerOnly(list(item, 4)) } } },
})
type Stall = ShapeOf<typeof game>

const rules = defineRules(game, {
  onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
  messages: {
    buy(room, { seat }, { items }) {
      const bag = room.world.hero.ownedBy(seat)?.bag
      if (bag === undefined || bag.length + items.length > bag.max)
        throw new NetError('REQUEST_REFUSED', 'Your bag is full.')
      for (const one of items) bag.push(one)
      return { bag: bag.toArray() }
    },
    sign: (room, _player, values) => room.broadcast('signed', values),
  },
})
const withBuy = (buy: () => unknown) => ({ ...rules, messages: { ...rules.messages, buy: buy as never } })
const items = [1, 2, 3].map((kind) => ({ kind, count: 2 }))

afterAll(async () => {
  // React still tidies up.
  await new Promise(setImmediate)
  vi.unstubAllGlobals()
})

describe('a player of testMatch', () => {
  it('gets the answer when its own entity shows the effect, and the text of a refusal', async () => {
    const ann = await testMatch(game, rules).join({ network: { link: 'webrtc', loss: 0.3, rttMs: 100 } })
    expect(await ann.request('buy', { items })).toEqual({ bag: items })
    expect(ann.own('hero').bag).toEqual(items)
    await expect(ann.request('buy', { items })).rejects.toMatchObject({ text: 'Your bag is full.' })
  })

  it('can ask at the same time as another, and times out without a connection', async () => {
    const match = testMatch(game, rules)
    const [ann, bob] = [await match.join(), await match.join()]
    bob.disconnect()
    const asked = [ann.request('buy', { items }), bob.request('buy', { items }, { timeoutMs: 300 })]
    expect(await Promise.allSettled(asked)).toMatchObject([
      { value: { bag: items } },
      { reason: { code: 'TIMED_OUT' } },
    ])
  })

  it("fails the test with the rules' own error", async () => {
    const ann = await testMatch(
      game,
      withBuy(() => JSON.parse('{')),
    ).join()
    await expect(ann.request('buy')).rejects.toThrow(/rules.messages.buy threw an error.*JSON/)
  })

  it('gets lists and bytes as they were when they were sent', async () => {
    const match = testMatch(game, rules)
    const ann = await match.join()
    const seal = Uint8Array.of(1, 2)
    ann.send('sign', { lines: ['a', '漢'], seal })
    seal.fill(0)
    await match.run(200)
    expect(ann.messages('signed')).toEqual([{ lines: ['a', '漢'], seal: Uint8Array.of(1, 2) }])
  })
})

describe('a bot', () => {
  it('finds the answer and the refusal in later ticks', async () => {
    const orders: RequestState<unknown>[] = []
    const bots = defineBots(game, {
      fill: 2,
      play({ request }) {
        if (orders.length < 2 && orders.at(-1)?.isWaiting !== true) orders.push(request('buy', { items }))
      },
    })
    const match = testMatch(game, rules, { bots })
    await match.join()
    await match.run(500)
    expect(orders).toMatchObject([
      { isWaiting: false, answer: { bag: items }, error: undefined },
      { isWaiting: false, answer: undefined, error: { code: 'REQUEST_REFUSED' } },
    ])
  })

  it.each([
    ['asks in each tick', 1, 'more than 50 messages'],
    ['asks with a wrong value', 10, 'buy.items[0].kind is 10'],
  ])('that %s is reported', async (_, kind, error) => {
    const bots = defineBots(game, { fill: 2, play: (bot) => void bot.request('buy', { items: [{ kind, count: 1 }] }) })
    const match = testMatch(game, rules, { bots })
    await expect(match.join().then(() => match.run(1_500))).rejects.toThrow(error)
  })
})

describe('the check', { tags: ['long'] }, () => {
  const errorsOf = async (checked: typeof rules) =>
    (await checkGame({ game, rules: checked }, { seconds: 9 })).filter(({ level }) => level === 'error')

  it('sends lists of all lengths, and takes no refusal for a mistake', async () => {
    const lengths = new Set<number>()
    const sign = (_room: unknown, _player: unknown, { lines }: { lines: string[] }) => lengths.add(lines.length)
    expect(await errorsOf({ ...rules, messages: { ...rules.messages, sign } })).toEqual([])
    expect(lengths.size).toBeGreaterThan(2)
  })

  it.each([
    ['throws', () => JSON.parse('{'), 'JSON'],
    ['returns a wrong answer', () => ({ bag: [{ kind: 10 }] }), 'buy.answer.bag[0].kind is 10'],
  ])('finds a function that %s', async (_, buy, cause) => {
    expect(await errorsOf(withBuy(buy))).toMatchObject([{ message: expect.stringContaining(cause) }])
  })
})

it('the diff names what has changed in a request', () => {
  const version = (buy: object) =>
    describeGame(defineGame({ id: 'g', input: {}, entities: {}, messages: { toServer: { buy: buy as never } } }))
  const detailsOf = (old: object, next: object) => compareGames(version(old), version(next)).map(({ detail }) => detail)
  const [three, four] = [{ items: list(item, 3) }, { items: list(item, 4) }]
  expect(detailsOf(request(three, three), request(three, three))).toEqual([])
  expect(detailsOf(request(three, three), request(four, four))).toEqual(['other fields, other answer'])
  expect(detailsOf(three, request(three))).toEqual(['message → request'])
  expect(detailsOf(request(three), three)).toEqual(['request → message'])
})

it('useRequest shows what has become of the newest request in a local room', { tags: ['long'] }, async () => {
  const room = await playLocally(game, rules)
  const buy = await hooked((props: { room?: Room<Stall> }) => useRequest(props.room, 'buy'), {})
  const soon = () => expect.poll(() => buy.now, { timeout: 20_000 })
  await soon().toMatchObject({ isWaiting: false, error: undefined })
  expect(await buy.now?.ask()).toBeUndefined()
  await soon().toMatchObject({ error: { code: 'BAD_STATE' } })
  buy.render({ room })
  await soon().toMatchObject({ error: undefined })
  expect(await buy.now?.ask({ items })).toEqual({ bag: items })
  await soon().toMatchObject({ isWaiting: false, answer: { bag: items } })
  expect(await buy.now?.ask({ items })).toBeUndefined()
  await soon().toMatchObject({ answer: undefined, error: { text: 'Your bag is full.' } })
  buy.unmount()
  await room.leave()
})

it('a broadcast skips the players in `except`, and refuses anything else there', async () => {
  const chat = defineGame({
    id: 'chat',
    input: {},
    entities: {},
    messages: { toClient: { said: { line: int(0, 9) } } },
  })
  const match = testMatch(chat, {})
  const heard: number[][] = []
  for (let n = 0; n < 3; n++) {
    const lines: number[] = []
    heard.push(lines)
    const { room } = await match.join()
    room.onMessage('said', ({ line }) => lines.push(line))
  }
  const players = [...match.room.players.values()]
  match.room.call(() => {
    match.room.broadcast('said', { line: 1 }, { except: players[0] })
    match.room.broadcast('said', { line: 2 }, { except: players.slice(1) })
    match.room.broadcast('said', { line: 3 }, { except: undefined })
  })
  expect(() => match.room.broadcast('said', { line: 4 }, { except: 1 as never })).toThrow('is no player')
  await match.run(200)
  expect(heard).toEqual([
    [2, 3],
    [1, 3],
    [1, 3],
  ])
})

import { describe, expect, it } from 'vitest'
import {
  addChatLine,
  type ChatLine,
  defineBots,
  defineGame,
  defineRules,
  NetError,
  type Rules,
  type ShapeOf,
  WAITING_ROOM_PLAYER,
  waitingRoomMessages,
  withWaitingRoom,
} from '../src/index.ts'
import { testMatch } from '../src/testing/index.ts'

const game = defineGame({
  id: 'quiz',
  tickRate: 10,
  attributes: { room: { games: 0, isPlaying: false }, player: { ...WAITING_ROOM_PLAYER } },
  messages: { toServer: waitingRoomMessages() },
})

function quiz(own: Rules<ShapeOf<typeof game>> = {}, minPlayers = 1) {
  return withWaitingRoom(defineRules(game, own), {
    minPlayers,
    isWaiting: (room) => !room.attributes.isPlaying,
    start: (room) => room.setAttributes({ isPlaying: true, games: room.attributes.games + 1 }),
  })
}

async function threePlayers(rules = quiz()) {
  const match = testMatch(game, rules, { server: { graceMs: 600_000 } })
  const join = (name: string) => match.join({ options: { name } })
  const [ann, bob, cy] = [await join('Ann'), await join('Bob'), await join('Cy')]
  const all = () => [...match.room.players.values()].map(({ attributes }) => attributes)
  const hosts = () => all().flatMap(({ isHost, name }) => (isHost ? [name] : []))
  return { match, join, ann, bob, cy, all, hosts }
}

describe('a waiting room', () => {
  it('starts a game when the last player who is not ready leaves, and asks everybody again for a rematch', async () => {
    const { match, ann, bob, cy, all } = await threePlayers()
    for (const player of [ann, bob]) player.send('ready', { on: true })
    await match.run(500)
    expect(match.room.attributes.games).toBe(0)
    await cy.leave()
    await match.run(500)
    for (const player of [ann, bob]) player.send('ready', { on: true })
    await match.run(500)
    expect(match.room.attributes.games).toBe(1)
    expect(all().map(({ isReady }) => isReady)).toEqual([false, false])

    match.room.call(() => (match.room.attributes.isPlaying = false))
    for (const player of [ann, bob]) player.send('ready', { on: true })
    await match.until(() => match.room.attributes.games === 2)
  })

  it('waits for minPlayers, which bots count towards', { tags: ['long'] }, async () => {
    const alone = testMatch(game, quiz({}, 2))
    const withBot = testMatch(game, quiz({}, 2), { bots: defineBots(game, { fill: 2, play: () => ({}) }) })
    for (const match of [alone, withBot]) {
      const ann = await match.join()
      ann.send('ready', { on: true })
      await match.run(3_000)
    }
    expect([alone.room.attributes.games, withBot.room.attributes.games]).toEqual([0, 1])
  })

  it('numbers equal names', async () => {
    const { join, all } = await threePlayers()
    for (const name of ['ann', 'Ann']) await join(name)
    expect(all().map(({ name }) => name)).toEqual(['Ann', 'Bob', 'Cy', 'ann 2', 'Ann 3'])
  })

  it('lets only the host kick, and only others', async () => {
    const { match, ann, bob, cy, all } = await threePlayers()
    const idOf = ({ seat }: { seat: number }) => ({ id: match.room.players.get(seat)?.id ?? '' })
    bob.send('kick', idOf(ann))
    for (const values of [idOf(ann), { id: 'nobody' }, idOf(cy)]) ann.send('kick', values)
    await match.run(500)
    expect(all().map(({ name }) => name)).toEqual(['Ann', 'Bob'])
  })

  it('keeps a host who returns within 30 s, and replaces one who stays away or leaves', {
    tags: ['long'],
  }, async () => {
    const { match, ann, bob, hosts } = await threePlayers()
    ann.disconnect()
    await match.run(20_000)
    await ann.reconnect()
    await match.run(20_000)
    expect(hosts()).toEqual(['Ann'])
    ann.disconnect()
    await match.run(50_000)
    expect(hosts()).toEqual(['Bob'])
    await bob.leave()
    await match.run(500)
    expect(hosts()).toEqual(['Cy'])
  })

  it('makes the first who returns the host, when all were away', { tags: ['long'] }, async () => {
    const { match, ann, bob, cy, hosts } = await threePlayers()
    for (const player of [ann, bob, cy]) player.disconnect()
    await match.run(50_000)
    await cy.reconnect()
    await ann.reconnect()
    expect(hosts()).toEqual(['Cy'])
  })

  it('makes no host of a player whom an async onJoin refuses', async () => {
    const match = testMatch(
      game,
      quiz({
        async onJoin(_room, { attributes }) {
          await Promise.resolve()
          if (attributes.name === 'Eve') throw new NetError('JOIN_REFUSED', 'Not you.', '')
        },
      }),
    )
    const joins = await Promise.allSettled(['Eve', 'Ann', 'Bob'].map((name) => match.join({ options: { name } })))
    expect(joins.map(({ status }) => status)).toEqual(['rejected', 'fulfilled', 'fulfilled'])
    expect([...match.room.players.values()].filter(({ attributes }) => attributes.isHost)).toHaveLength(1)
  })

  it('refuses rules that handle its messages themselves', () => {
    expect(() => quiz({ messages: { ready() {} } })).toThrow('rules.messages.ready')
  })
})

it('a chat keeps its newest lines, without blank ones and invisible characters', () => {
  const lines: ChatLine[] = []
  for (const text of ['one', 'two', ' \u200b ', ' th\u202eree\nfour ']) addChatLine(lines, 'Ann', text, 2)
  expect(lines).toEqual([
    { id: 2, from: 'Ann', text: 'two' },
    { id: 3, from: 'Ann', text: 'three four' },
  ])
})

import { describe, expect, it } from 'vitest'
import { line, SECOND } from '../../server/test/host/two-shards.ts'
import { settled } from '../../server/test/later.ts'
import { TestServer } from '../../server/test/raw-client.ts'
import {
  addChatLine,
  type ChatLine,
  defineBots,
  defineCharacter,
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
  attributes: { room: { games: 0, isPlaying: false, pot: 0 }, player: { ...WAITING_ROOM_PLAYER } },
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

describe('a waiting room around async hooks', () => {
  const load = () => Promise.resolve()
  const purse = defineCharacter({ initial: { gold: 100 } })

  it('lets onJoin take a fee once, and a join that its function refuses changes nothing', async () => {
    const rules = quiz({
      character: purse,
      async onJoin(room, player) {
        await load()
        return () => {
          purse.change(player, (own) => (own.gold -= 10))
          room.attributes.pot += 10
          if (player.attributes.name === 'Eve') throw new NetError('JOIN_REFUSED', 'Not you.', '')
        }
      },
    })
    const match = testMatch(game, rules)
    const join = (auth: string, name: string) => match.join({ auth, options: { name } })
    await expect(join('eve', 'Eve')).rejects.toThrow('Not you.')
    await Promise.all([join('ann', 'Ann'), join('bob', 'Ann')])
    await join('eve', 'Eva')
    const seen = [...match.room.players.values()].map((one) => ({ ...one.attributes, ...purse.of(one) }))
    expect(seen).toMatchObject([
      { name: 'Ann', isHost: true, gold: 90 },
      { name: 'Ann 2', isHost: false, gold: 90 },
      { name: 'Eva', isHost: false, gold: 90 },
    ])
    expect(match.room.attributes.pot).toBe(30)
  })

  it('does not hide an onJoin that writes before it waits', async () => {
    const rules = quiz({
      async onJoin(room) {
        room.attributes.pot += 10
        await load()
      },
    })
    const match = testMatch(game, rules)
    await expect(match.join()).rejects.toThrow('returned a promise')
    expect([match.room.attributes.pot, match.room.players.size]).toEqual([0, 0])
  })

  it.each([0, 10])('passes the host on, and starts once, after an onLeave that pays %d', async (fee) => {
    const rules = quiz({
      async onLeave(room) {
        await load()
        return fee === 0 ? undefined : () => (room.attributes.pot += fee)
      },
    })
    const { match, ann, bob, cy, hosts } = await threePlayers(rules)
    for (const player of [bob, cy]) player.send('ready', { on: true })
    await ann.leave()
    await match.run(500)
    expect([hosts(), match.room.attributes]).toMatchObject([['Bob'], { games: 1, pot: fee }])
  })

  it('keeps a host who returns in time, and runs the functions of onDisconnect and onReconnect once', async () => {
    const rules = quiz({
      onDisconnect: (room) => load().then(() => () => (room.attributes.pot += 10)),
      onReconnect: (room) => load().then(() => () => (room.attributes.pot += 1)),
    })
    const { match, ann, hosts } = await threePlayers(rules)
    ann.disconnect()
    await match.run(10_000)
    await ann.reconnect()
    await match.run(30_000)
    expect([hosts(), match.room.attributes.pot]).toEqual([['Ann'], 11])
    ann.disconnect()
    await match.run(40_000)
    expect([hosts(), match.room.attributes.pot]).toEqual([['Bob'], 21])
  })

  it('replaces a host who does not return to a resumed match, and runs the function of onRestore once', async () => {
    const rules = quiz({ onRestore: (room) => load().then(() => () => (room.attributes.pot += 10)) })
    const start = () => new TestServer(game, rules, { graceMs: 600_000, limits: { idleMs: 600_000 } })
    const [old, next] = [start(), start()]
    const core = old.host.runner.openRoom('main', { epoch: [1, 1, 1], created: {}, standby: line() })
    const [, bob] = ['Ann', 'Bob'].map((name) => old.join('main', {}, { options: { name } }))
    const replica = next.host.games.upgrader.upgrade(core.backup.keyframe('for-restart'))
    next.host.runner.restoreRoom('main', { epoch: SECOND, created: {} }, replica)
    // The room waits 4 s for its players, and then calls onRestore.
    next.run(5_000)
    await settled()
    next.run(24_000)
    next.connect().hello({ room: 'main', resume: bob?.welcome?.resume })
    next.run(8_000)
    const room = next.call((room) => room)
    expect([...room.players.values()].map(({ attributes }) => attributes.isHost)).toEqual([false, true])
    expect([room.attributes.pot, next.lines.filter(({ level }) => level === 'error')]).toEqual([10, []])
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

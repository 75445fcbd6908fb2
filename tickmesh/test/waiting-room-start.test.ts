import { describe, expect, it } from 'vitest'
import { line, SECOND } from '../../server/test/host/two-shards.ts'
import { settled } from '../../server/test/later.ts'
import { TestServer } from '../../server/test/raw-client.ts'
import {
  defineGame,
  NetError,
  type Rules,
  type RulesPlayerOf,
  type RulesRoomOf,
  type ShapeOf,
  WAITING_ROOM_PLAYER,
  type WaitingRoomOptions,
  waitingRoomMessages,
  withWaitingRoom,
} from '../src/index.ts'
import { type TestMatchOptions, testMatch } from '../src/testing/index.ts'

const game = defineGame({
  id: 'cards',
  tickRate: 10,
  attributes: { room: { games: 0, cast: '', present: '' }, player: { ...WAITING_ROOM_PLAYER } },
  messages: { toServer: { ...waitingRoomMessages(), start: {} } },
})
type Cards = ShapeOf<typeof game>
type Room = RulesRoomOf<typeof game>
type Player = RulesPlayerOf<typeof game>
type Options = Partial<WaitingRoomOptions<Cards>>

const ON = { on: true }
const namesOf = (players: Iterable<Player>) => [...players].map(({ attributes }) => attributes.name).join(' ')
const whoIs = (room: Room, what: 'isReady' | 'isHost') =>
  namesOf([...room.players.values()].filter(({ attributes }) => attributes[what]))

function deal(room: Room, players: Player[]): void {
  room.attributes.games++
  room.setAttributes({ cast: namesOf(players), present: namesOf(room.players.values()) })
}

const cards = (options: Options = {}, own: Rules<Cards> = {}) =>
  withWaitingRoom(own, { isWaiting: (room) => room.attributes.cast === '', start: deal, ...options })

async function table(rules = cards(), options: TestMatchOptions<Cards> = {}) {
  const match = testMatch(game, rules, { server: { graceMs: 600_000 }, ...options })
  const join = (name: string) => match.join({ auth: name, options: { name } })
  const [ann, bob, cy] = [await join('Ann'), await join('Bob'), await join('Cy')]
  const kick = ({ seat }: { seat: number }) => ann.send('kick', { id: match.room.players.get(seat)?.id ?? '' })
  const notices: string[] = []
  bob.room.onNotice((notice) => notice.kind === 'warning' && notices.push(notice.message))
  const ready = (...players: (typeof ann)[]) => {
    for (const player of players) player.send('ready', ON)
    return match.run(500)
  }
  return { match, room: match.room, join, ann, bob, cy, kick, notices, ready }
}

/** For what `testMatch` cannot do: errors in the log, drains, and a second server. */
function served(rules: Rules<Cards>) {
  const server = new TestServer(game, rules, { graceMs: 600_000, limits: { idleMs: 600_000 } })
  const core = server.host.runner.openRoom('main', { epoch: [1, 1, 1], created: {}, standby: line() })
  const clients = ['Ann', 'Bob'].map((name) => server.join('main', {}, { options: { name } }))
  const ready = () => {
    for (const client of clients) client.say('ready', ON)
    server.run(300)
  }
  const resume = (nextRules = cards()) => {
    const next = new TestServer(game, nextRules, { graceMs: 600_000, limits: { idleMs: 600_000 } })
    const replica = next.host.games.upgrader.upgrade(core.backup.keyframe('for-restart'))
    next.host.runner.restoreRoom('main', { epoch: SECOND, created: {} }, replica)
    const bob = next.connect()
    bob.hello({ room: 'main', resume: clients[1]?.welcome?.resume })
    next.run(5_000)
    return { next, bob, room: next.call((room) => room) }
  }
  return { server, core, room: server.call((room) => room), clients, ready, resume }
}

const errorsOf = ({ lines }: TestServer<Cards>) => lines.filter(({ level }) => level === 'error')

/** A `start` that waits until the test calls its function in `loads`. */
function loading() {
  const loads: ((error?: Error) => void)[] = []
  async function start(room: Room, players: Player[]) {
    await new Promise<void>((resolve, reject) => loads.push((error) => (error ? reject(error) : resolve())))
    return () => deal(room, players)
  }
  return { loads, start }
}

describe('the start of a game', () => {
  it.each(['leaves', 'is kicked', 'is kicked while away'])('does not see a player who %s', async (way) => {
    const { match, room, ann, bob, cy, kick, ready } = await table()
    await ready(ann, bob)
    if (way === 'is kicked while away') cy.disconnect()
    await match.run(500)
    if (way === 'leaves') await cy.leave()
    else kick(cy)
    await match.run(1_000)
    expect(room.attributes).toEqual({ games: 1, cast: 'Ann Bob', present: 'Ann Bob' })
  })

  it.each([
    ['kick', 'ready'],
    ['ready', 'kick'],
    ['kick', 'start'],
    ['start', 'kick'],
  ])('waits for the kicked player, if one tick has %s and %s', async (...order) => {
    const { match, room, ann, bob, cy, kick, ready } = await table()
    await ready(bob, cy)
    for (const name of order) {
      if (name === 'kick') kick(cy)
      else if (name === 'start') ann.send('start', {})
      else ann.send('ready', ON)
    }
    await match.run(1_000)
    expect(room.attributes).toEqual({ games: 1, cast: 'Ann Bob', present: 'Ann Bob' })
  })

  it.each(['closes', 'stops'])('does not come about as the room %s', async (way) => {
    let starts = 0
    const { match, room, ann, bob, cy, ready } = await table(
      cards({ start: () => starts++ }, { onLeave: (room) => room.close() }),
    )
    await ready(bob, cy)
    if (way === 'closes') await ann.leave()
    else await match.stop()
    if (way === 'closes') await match.until(() => room.players.size === 0)
    expect(starts).toBe(0)
  })

  it('is left to the next server by one that drains', () => {
    const { server, room, ready, resume } = served(cards())
    server.host.drain(60_000)
    ready()
    expect([room.attributes.games, whoIs(room, 'isReady')]).toEqual([0, 'Ann Bob'])
    expect(resume().room.attributes).toMatchObject({ games: 1, cast: 'Ann Bob' })
  })

  it('waits while the server prepares a stop, and follows if the room stays', () => {
    const { server, core, room, ready } = served(cards())
    core.parts.hooks.calls.awaitForStop(0)
    ready()
    server.run(3_000)
    expect(room.attributes.games).toBe(0)
    core.lifecycle.openInputs()
    server.run(300)
    expect(room.attributes.games).toBe(1)
  })

  it('waits for a connected player', async () => {
    const { match, room, ann, bob, cy, ready } = await table()
    await ready(ann)
    ann.disconnect()
    await match.run(15_000)
    await Promise.all([bob.leave(), cy.leave()])
    await match.run(500)
    expect(room.attributes.games).toBe(0)
    await ann.reconnect()
    await match.run(500)
    expect(room.attributes.cast).toBe('Ann')
  })

  it('that is refused undoes nothing else, tells the players, and is tried again when they are ready again', async () => {
    let tries = 0
    const start = (room: Room, players: Player[]) => {
      deal(room, players)
      if (++tries === 1) throw new NetError('REQUEST_REFUSED', 'Not yet.')
    }
    let leaves = 0
    const { match, room, ann, bob, cy, notices, ready } = await table(cards({ start }, { onLeave: () => leaves++ }))
    await ready(bob, cy)
    await ann.leave()
    await match.run(5_000)
    expect([tries, leaves, room.attributes.games, notices]).toEqual([1, 1, 0, ['Not yet.']])
    expect([whoIs(room, 'isHost'), whoIs(room, 'isReady'), room.stats.isResting]).toEqual(['Bob', '', true])
    await ready(bob, cy)
    expect(room.attributes).toMatchObject({ games: 1, cast: 'Bob Cy' })
  })

  it("that has a bug is logged once, and players do not read the error's text", () => {
    const { server, clients, ready } = served(cards({ start: () => JSON.parse('secret') }))
    ready()
    server.run(3_000)
    expect(errorsOf(server)).toMatchObject([{ call: 'rules.waitingRoom.start' }])
    expect(clients[0]?.of('notice')).toMatchObject([{ message: 'The game could not start. Try again.' }])
  })

  it('does not follow at once after a game that the rules began by themselves', async () => {
    const { match, room, ann, bob, cy, ready } = await table()
    await ready(ann, bob)
    room.call(() => room.setAttributes({ cast: 'all' }))
    await cy.leave()
    await match.run(500)
    room.call(() => room.setAttributes({ cast: '' }))
    await match.run(500)
    expect(room.attributes.games).toBe(0)
  })
})

describe('an async start', () => {
  it('runs once, and the players stay ready meanwhile', async () => {
    const { loads, start } = loading()
    const { match, room, ann, bob, cy, ready } = await table(cards({ start }))
    await ready(ann, bob, cy)
    ann.send('start', {})
    await ready(ann, bob, cy)
    expect([loads.length, whoIs(room, 'isReady')]).toEqual([1, 'Ann Bob Cy'])
    loads[0]?.()
    await match.run(500)
    expect([loads.length, room.attributes.games, whoIs(room, 'isReady')]).toEqual([1, 1, ''])
  })

  it.each(['leaves', 'joins', 'is not ready any more'])('runs again if a player %s meanwhile', async (change) => {
    const { loads, start } = loading()
    const { match, room, join, ann, bob, cy, ready } = await table(cards({ start }))
    await ready(ann, bob, cy)
    const late = change === 'joins' ? await join('Di') : cy
    if (change === 'leaves') await cy.leave()
    else late.send('ready', { on: false })
    await match.run(500)
    loads[0]?.()
    await match.run(500)
    expect(room.attributes.games).toBe(0)
    if (change !== 'leaves') await ready(late)
    loads[1]?.()
    await match.run(500)
    expect(room.attributes).toMatchObject({ games: 1, cast: namesOf(room.players.values()) })
  })

  it('can refuse', async () => {
    const { loads, start } = loading()
    const { match, room, ann, bob, cy, notices, ready } = await table(cards({ start }))
    await ready(ann, bob, cy)
    loads[0]?.(new NetError('REQUEST_REFUSED', 'No questions are left.'))
    await match.run(500)
    expect([loads.length, notices, whoIs(room, 'isReady')]).toEqual([1, ['No questions are left.'], ''])
  })

  it('fails after 10 s, and its late function does not run', async () => {
    const { loads, start } = loading()
    const { server, room, clients, ready } = served(cards({ start }))
    ready()
    server.play(clients, 105, [])
    expect([whoIs(room, 'isReady'), errorsOf(server).length]).toEqual(['', 1])
    ready()
    loads[0]?.()
    await settled()
    server.run(300)
    expect([loads.length, room.attributes.games]).toEqual([2, 0])
  })

  it('runs again on the server that resumes the match', () => {
    const { ready, resume } = served(cards({ start: loading().start }))
    ready()
    expect(resume().room.attributes).toMatchObject({ games: 1, cast: 'Ann Bob' })
  })

  it('does not continue in a room that closes', async () => {
    const { loads, start } = loading()
    const { server, room, ready } = served(cards({ start }))
    ready()
    loads[0]?.()
    await settled()
    room.call(() => room.close())
    server.run(500)
    expect([room.players.size, room.attributes.games]).toEqual([0, 0])
  })
})

describe('the host', () => {
  it('starts without a friend who is away, and who comes back to its seat and plays the next game', async () => {
    const { match, room, ann, bob, cy, ready } = await table()
    cy.disconnect()
    bob.send('start', {})
    await ready(bob)
    expect(room.attributes.games).toBe(0)
    ann.send('start', {})
    await match.run(500)
    await cy.reconnect()
    ann.send('start', {})
    await match.run(500)
    expect(cy.room.attributes).toEqual({ games: 1, cast: 'Ann Bob', present: 'Ann Bob Cy' })
    room.call(() => room.setAttributes({ cast: '' }))
    await ready(ann, bob)
    expect(room.attributes.games).toBe(1)
    await ready(cy)
    expect(room.attributes.cast).toBe('Ann Bob Cy')
  })

  it('cannot start with fewer than minPlayers, and that wish does not count later', async () => {
    const { match, room, ann, bob, ready } = await table(cards({ minPlayers: 2 }))
    ann.send('start', {})
    await match.run(500)
    await ready(bob)
    expect([room.attributes.games, whoIs(room, 'isReady')]).toEqual([0, 'Ann Bob'])
  })

  it("leaves the message `start` to the game's own handler", async () => {
    const own: Rules<Cards> = { messages: { start: (room) => room.setAttributes({ present: 'own' }) } }
    const { match, room, ann } = await table(cards({}, own))
    ann.send('start', {})
    await match.run(500)
    expect(room.attributes).toMatchObject({ games: 0, present: 'own' })
  })

  it.each<[Options, string]>([
    [{}, 'Ann Bob Cy'],
    [{ mayKick: (_room, { attributes }) => attributes.name === 'Cy' }, 'Ann Bob'],
  ])('kicks during a game only whom mayKick names (%#)', async (options, remaining) => {
    const { match, room, ann, bob, cy, kick, ready } = await table(cards(options))
    await ready(ann, bob, cy)
    for (const player of [bob, cy]) kick(player)
    await match.run(500)
    expect(namesOf(room.players.values())).toBe(remaining)
  })

  it('of a ranked match can neither kick nor leave out a rival, even while the room waits', async () => {
    const ranked = { queue: 'trio', teams: [['Ann'], ['Bob'], ['Cy']] }
    const { match, room, ann, bob, kick } = await table(cards({ mayKick: () => true }), { ranked })
    kick(bob)
    ann.send('start', {})
    await match.run(1_000)
    expect([room.players.size, room.attributes.games]).toEqual([3, 0])
  })

  it('is known to onJoin and onLeave, and is succeeded although onLeave throws', () => {
    const seen: string[] = []
    const own: Rules<Cards> = {
      onJoin: (_room, { attributes }) => seen.push(`${attributes.name} ${attributes.isHost}`),
      onLeave(room) {
        seen.push(whoIs(room, 'isHost'))
        throw new Error('a bug')
      },
    }
    const { server, room } = served(cards({}, own))
    room.call(() => room.kick(room.players.get(1) as Player))
    server.run(1_000)
    expect([seen, whoIs(room, 'isHost')]).toEqual([['Ann true', 'Bob false', 'Ann Bob'], 'Bob'])
  })

  it('is replaced after 30 s, in a room that is idle meanwhile', async () => {
    const { match, room, ann } = await table()
    ann.disconnect()
    await match.until(() => room.players.get(ann.seat)?.connected === false)
    await match.run(29_000)
    expect([whoIs(room, 'isHost'), room.stats.isResting]).toEqual(['Ann', true])
    await match.run(1_500)
    expect(whoIs(room, 'isHost')).toBe('Bob')
  })
})

it('a match of 0.9.0 resumes with its timer for an absent host', () => {
  const { server, room, resume } = served(cards())
  room.call(() => room.schedule('waitingRoomHostAway', 8_000))
  server.run(200)
  const { next, bob, room: resumed } = resume()
  next.play([bob], 310, [])
  expect([whoIs(resumed, 'isHost'), errorsOf(next)]).toEqual(['Bob', []])
})

it('a persistent room wakes with its ready players and its host, and starts when the last one is ready', async () => {
  const rules = cards({}, { lasting: true, onJoin: (room) => room.setGrace(86_400_000) })
  const { match, ann, cy, ready } = await table(rules)
  await ready(ann, cy)
  await match.stop()
  const next = testMatch(game, rules, { database: match.database })
  const bob = await next.join({ auth: 'Bob' })
  await next.run(500)
  expect([whoIs(next.room, 'isHost'), next.room.attributes.games]).toEqual(['Ann', 0])
  bob.send('ready', ON)
  await next.run(31_000)
  expect([whoIs(next.room, 'isHost'), next.room.attributes.cast]).toEqual(['Bob', 'Ann Bob Cy'])
})

it('a server refuses a waiting room whose game lacks its declarations', () => {
  const without = (parts: object) => () => testMatch(defineGame({ id: 'bare', ...parts }), cards() as never)
  expect(without({ attributes: { player: WAITING_ROOM_PLAYER } })).toThrow('waitingRoomMessages()')
  expect(without({ messages: { toServer: waitingRoomMessages() } })).toThrow('WAITING_ROOM_PLAYER')
})

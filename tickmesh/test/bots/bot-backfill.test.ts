import type { Link, ShapeOf } from '@tickmesh/shared/internal'
import { axis2, type Bots, defineBots, defineGame, defineRules, fixed, int, NetError, press } from 'tickmesh'
import type { Notice, Room } from 'tickmesh/client'
import type { LogLine } from 'tickmesh/server'
import { testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'
import { keepBots } from '../../src/bots/bot-backfill.ts'

const game = defineGame({
  id: 'bots',
  tickRate: 30,
  snapshotRate: 15,
  maxPlayers: 4,
  input: { move: axis2(), jump: press() },
  entities: {
    dot: {
      fields: { x: fixed(0, 800, 1 / 256), jumps: int(0, 1000) },
      step(dot, { move, jump }, { dt }) {
        dot.x += move.x * 100 * dt
        dot.jumps += jump
      },
    },
  },
})
type Shape = ShapeOf<typeof game>

const rules = defineRules(game, {
  onJoin: (room, { seat }) => void room.spawn('dot', { owner: seat, x: 100 }),
})

const path = { rttMs: 20 }
const still = defineBots(game, { fill: 3, play: () => ({}) })

/** A match in virtual time, with bots. `errors` are those that were reported. */
function matchWith(bots: Bots<Shape>, itsRules = rules, log: (line: LogLine) => void = () => {}) {
  const lab = new Lab({ game, rules: itsRules, seed: 1, log })
  const { scheduler } = lab
  const errors: unknown[] = []
  const report = (error: unknown) => void errors.push(error)
  const keeper = keepBots(game, lab.host.bots, bots, { scheduler, random: () => 0.5, report })
  return { lab, errors, keeper, count: () => lab.host.bots.count('main') }
}

it('bots join a room with people until it has as many players as `fill`, and leave after the last person', async () => {
  const { lab, count } = matchWith(still)
  await lab.run(1_000)
  expect(lab.host.rooms.size).toBe(0)
  const ann = await lab.join({ path })
  await lab.run(1_000)
  expect(count()).toEqual({ people: 1, bots: 2, reserved: 0 })
  const names = [...(lab.host.rooms.get('main')?.players.values() ?? [])].map(({ options }) => options)
  expect(names).toEqual([undefined, { name: 'Bot 1', bot: true }, { name: 'Bot 2', bot: true }])
  const ben = await lab.join({ path })
  await lab.run(1_000)
  expect(count()).toEqual({ people: 2, bots: 1, reserved: 0 })
  await ben.leave()
  await lab.run(1_000)
  expect(count()).toEqual({ people: 1, bots: 2, reserved: 0 })
  await ann.leave()
  await lab.run(1_000)
  expect(count()).toEqual({ people: 0, bots: 0, reserved: 0 })
  await lab.run(5_000)
  expect(lab.host.rooms.size).toBe(0)
})

it('people always get into a room that is full of bots, even if all of them join at once', async () => {
  const { lab, count } = matchWith({ ...still, fill: 4 })
  await lab.join({ path })
  await lab.run(1_000)
  expect(count()).toEqual({ people: 1, bots: 3, reserved: 0 })
  const joined: Room<Shape>[] = await Promise.all([lab.join({ path }), lab.join({ path }), lab.join({ path })])
  expect(joined.map(({ seat }) => seat).sort()).toEqual([2, 3, 4])
  await lab.run(1_000)
  expect(count()).toEqual({ people: 4, bots: 0, reserved: 0 })
  expect(lab.host.rooms.get('main')?.players.size).toBe(4)
  await expect(lab.join({ path })).rejects.toThrow('all 4 seats of the room "main" are taken')
})

it('a bot plays once per tick with what it sees, and each of its presses counts once', async () => {
  const bots = defineBots(game, {
    fill: 2,
    play({ view, seat, seconds }) {
      const [own] = [...view.dot].filter(({ owner }) => owner === seat)
      return { move: { x: own !== undefined && own.x < 200 ? 1 : 0, y: 0 }, jump: seconds < 1 }
    },
  })
  const { lab } = matchWith(bots)
  await lab.join({ path })
  await lab.run(3_000)
  const dot = [...(lab.host.rooms.get('main')?.world.dot ?? [])].find(({ owner }) => owner === 2)
  expect(dot?.x).toBeGreaterThanOrEqual(200)
  expect(dot?.x).toBeLessThan(210)
  expect(dot?.jumps).toBeGreaterThanOrEqual(29)
  expect(dot?.jumps).toBeLessThanOrEqual(31)
})

it('what a bot sees has happened on the server, even if the bot then ends it', async () => {
  const counting = defineGame({
    id: 'counting',
    tickRate: 30,
    snapshotRate: 15,
    maxPlayers: 2,
    input: { reset: press() },
    entities: {
      clock: {
        fields: { count: int(0, 1000) },
        step(clock, { reset }) {
          clock.count = reset > 0 ? 0 : clock.count + 1
        },
      },
    },
  })
  let max = 0
  const itsRules = defineRules(counting, {
    onJoin: (room, { seat }) => void room.spawn('clock', { owner: seat }),
    onTick: (room) => {
      max = Math.max(max, room.world.clock.ownedBy(2)?.count ?? 0)
    },
  })
  let resets = 0
  const bots = defineBots(counting, {
    fill: 2,
    play({ view, seat }) {
      const isFive = view.clock.ownedBy(seat)?.count === 5
      if (isFive) resets++
      return { reset: isFive }
    },
  })
  const match = testMatch(counting, itsRules, { bots })
  await match.join()
  await match.run(3_000)
  expect(max).toBe(5)
  expect(resets).toBeGreaterThan(10)
})

it('a bot whose `play` throws stands still, and its errors are reported', async () => {
  const bots = defineBots(game, {
    fill: 2,
    play({ seconds }) {
      if (seconds < 1) throw new TypeError('play broke')
      return { move: { x: 1, y: 0 } }
    },
  })
  const { lab, errors, count } = matchWith(bots)
  await lab.join({ path })
  await lab.run(900)
  const dot = () => [...(lab.host.rooms.get('main')?.world.dot ?? [])].find(({ owner }) => owner === 2)
  expect(dot()?.x).toBe(100)
  expect(errors[0]).toEqual(new TypeError('play broke'))
  await lab.run(1_000)
  expect(count().bots).toBe(1)
  expect(dot()?.x).toBeGreaterThan(150)
})

it('a bot whose `play` is async stands still, and the error says what to do', async () => {
  const play = async () => {
    throw new Error('no database')
  }
  const { lab, errors } = matchWith({ fill: 2, play: play as unknown as () => undefined })
  await lab.join({ path })
  await lab.run(500)
  expect(String(errors[0])).toContain('Return them at once')
})

it('bots that the rules refuse try again only after some seconds', async () => {
  let refused = 0
  const noBots = defineRules(game, {
    ...rules,
    onJoin(room, player) {
      if (player.options === undefined) return rules.onJoin?.(room, player)
      refused++
      throw new NetError('JOIN_REFUSED', 'no bots here', '')
    },
  })
  const { lab, errors } = matchWith({ ...still, fill: 2 }, noBots)
  await lab.join({ path })
  await lab.run(4_000)
  expect(refused).toBe(1)
  await lab.run(4_000)
  expect(refused).toBe(2)
  expect(errors).toEqual([])
})

it('all bots leave at once when the server begins to stop, and the log reports nobody', async () => {
  const lines: LogLine[] = []
  const { lab, count } = matchWith(still, rules, (line) => lines.push(line))
  const ann = await lab.join({ path })
  const notices: Notice[] = []
  ann.onNotice((notice) => notices.push(notice))
  await lab.run(1_000)
  expect(count()).toEqual({ people: 1, bots: 2, reserved: 0 })
  lab.host.drain(30_000)
  expect(count()).toEqual({ people: 1, bots: 0, reserved: 0 })
  expect(lab.host.bots.people).toBe(1)
  await lab.run(2_000)
  expect(lab.host.stats.players).toBe(1)
  expect(notices).toEqual([{ kind: 'stopping', ms: 30_000, message: 'The server stops in 30 seconds.' }])
  expect(lines).toEqual([])
})

it('a bot that is just joining when the server begins to stop is not reported as a dropped client', async () => {
  const lines: LogLine[] = []
  const { lab, errors } = matchWith({ ...still, fill: 4 }, rules, (line) => lines.push(line))
  const joining = lab.join({ path })
  const sessions = () => [...lab.host.counts.transports.values()].reduce((sum, count) => sum + count, 0)
  await lab.runUntil(() => sessions() > 1, 1_000)
  lab.host.drain(30_000)
  await joining.catch(() => {})
  await lab.run(1_000)
  expect(sessions()).toBe(1)
  expect(lines).toEqual([])
  expect(errors).toEqual([])
})

it('all bots leave when their keeper closes', async () => {
  const { lab, keeper, count } = matchWith(still)
  await lab.join({ path })
  await lab.run(1_000)
  keeper.close()
  await lab.run(1_000)
  expect(count()).toEqual({ people: 1, bots: 0, reserved: 0 })
})

const turns = defineGame({
  id: 'turns',
  tickRate: 30,
  snapshotRate: 15,
  maxPlayers: 3,
  input: {},
  attributes: { room: { turn: 0, thrown: 0 }, player: { points: 0 } },
  messages: { toServer: { throwDice: { power: int(0, 9) } }, toClient: { hand: { card: int(0, 99) } } },
  entities: { table: { fields: { turns: int(0, 1000) } } },
})

const turnRules = defineRules(turns, {
  onJoin(room, player) {
    room.send(player, 'hand', { card: player.seat * 10 })
    if (!player.isBot) room.setAttributes({ turn: 2 })
  },
  messages: {
    throwDice(room, player, { power }) {
      if (room.attributes.turn !== player.seat) throw new Error('not your turn')
      player.setAttributes({ points: player.attributes.points + power })
      room.setAttributes({ turn: player.seat === 2 ? 3 : 2, thrown: room.attributes.thrown + 1 })
    },
  },
})

it('bots play a game of turns: they read the attributes, remember their cards, and send one message a turn', {
  tags: ['long'],
}, async () => {
  const seen = new Set<string>()
  let max = 0
  const bots = defineBots(turns, {
    fill: 3,
    play({ room, attributes, seat, messages, send, random }) {
      if (room.attributes.turn !== seat || random() < 0.9) return
      const card = messages('hand').at(-1)?.card
      seen.add(`${seat}: card ${card}, ${room.players.size} players`)
      max = Math.max(max, attributes.points)
      send('throwDice', { power: 1 })
    },
  })
  const match = testMatch(turns, turnRules, { bots })
  await match.join()
  await match.run(10_000)
  const { thrown } = match.room.attributes
  expect(thrown).toBeGreaterThan(10)
  const points = match.bots.map(({ seat, attributes }) => [seat, attributes.points])
  expect(points).toEqual([
    [2, Math.ceil(thrown / 2)],
    [3, Math.floor(thrown / 2)],
  ])
  expect([...seen]).toEqual(['2: card 20, 3 players', '3: card 30, 3 players'])
  expect(max).toBeGreaterThan(4)
})

it('a bot that sends a message in each tick is held back, stays in the room, and is reported once', async () => {
  let got = 0
  const rules = defineRules(turns, { messages: { throwDice: () => void got++ } })
  const bots = defineBots(turns, { fill: 2, play: ({ send }) => void send('throwDice') })
  const lab = new Lab({ game: turns, rules, seed: 1 })
  const errors: unknown[] = []
  const report = (error: unknown) => void errors.push(error)
  keepBots(turns, lab.host.bots, bots, { scheduler: lab.scheduler, random: () => 0.5, report })
  await lab.join({ path })
  await lab.run(9_000)
  expect(got).toBe(100)
  expect(lab.host.bots.count('main').bots).toBe(1)
  expect(errors).toEqual([expect.objectContaining({ code: 'TOO_FAST' })])
  expect(String(errors[0])).toContain('more than 50 messages within 5 s, so "throwDice" was dropped')
})

it('bots neither come nor go while the game says so, but people still get in', { tags: ['long'] }, async () => {
  let isRound = false
  const { lab, count } = matchWith({ ...still, fill: 3, mayChange: () => !isRound })
  const ann = await lab.join({ path })
  await lab.run(1_000)
  isRound = true
  const ben = await lab.join({ path })
  await lab.run(1_000)
  expect(count()).toEqual({ people: 2, bots: 2, reserved: 0 })
  await lab.join({ path })
  expect(count()).toEqual({ people: 3, bots: 1, reserved: 0 })
  await ben.leave()
  await lab.run(1_000)
  expect(count()).toEqual({ people: 2, bots: 1, reserved: 0 })
  await ann.leave()
  await lab.run(1_000)
  expect(count()).toEqual({ people: 1, bots: 1, reserved: 0 })
  isRound = false
  await lab.run(1_000)
  expect(count()).toEqual({ people: 1, bots: 2, reserved: 0 })
})

const LOST = { code: 'CONNECTION_LOST', message: '' } as const

it('a private room waits for friends of a player whose phone is locked, and their bots are back at once', {
  tags: ['long'],
}, async () => {
  let isRound = false
  const { lab, count } = matchWith({ ...still, mayChange: () => !isRound })
  lab.host.runner.openRoom('main', { created: { private: true, mode: 'duel' } })
  let link: Link | undefined
  const tapClient = (near: Link) => {
    link = near
    return near
  }
  await lab.join({ path, tapClient })
  await lab.run(1_000)
  isRound = true
  link?.close(LOST)
  await lab.run(60_000)
  expect(count()).toEqual({ people: 0, bots: 0, reserved: 0 })
  const friend = await lab.join({ path })
  await lab.run(1_000)
  expect(lab.host.rooms.get('main')?.options).toEqual({ private: true, mode: 'duel' })
  expect(count()).toEqual({ people: 1, bots: 2, reserved: 0 })
  await friend.leave()
  await lab.run(10_000)
  expect(lab.host.rooms.size).toBe(0)
})

it('bots do not take the connections of people', async () => {
  const lab = new Lab({ game, rules, seed: 1, limits: { maxConnections: 2 } })
  const report = (error: unknown) => {
    throw error
  }
  keepBots(game, lab.host.bots, still, { scheduler: lab.scheduler, random: () => 0.5, report })
  await lab.join({ path })
  await lab.run(1_000)
  expect(lab.host.bots.count('main').bots).toBe(2)
  expect(lab.host.stats.connections).toBe(1)
  await lab.join({ path })
  await expect(lab.join({ path })).rejects.toThrow('2 connections, its maximum')
})

it('a direction out of range is clamped for bots, as for players', async () => {
  const bots = defineBots(game, { fill: 2, play: () => ({ move: { x: 7, y: 0 } }) })
  const match = testMatch(game, rules, { bots })
  const ann = await match.join({ sample: () => ({ move: { x: 7, y: 0 } }) })
  await match.run(1_000)
  const [bot] = match.bots
  expect(bot?.input).toEqual({ move: { x: 7, y: 0 } })
  expect(ann.own('dot').x).toBeGreaterThan(180)
  expect(ann.own('dot').x).toBeLessThan(250)
  expect(bot?.own('dot').x).toBeGreaterThan(180)
  expect(bot?.own('dot').x).toBeLessThan(250)
})

it('bots fill only the seats that the rules give the room, and follow when these change', async () => {
  const match = testMatch(game, { ...rules, onCreate: (room) => room.setSeats(2) }, { bots: { ...still, fill: 4 } })
  await match.join()
  const counts = []
  for (const seats of [2, 4, 3]) {
    match.room.call(() => match.room.setSeats(seats))
    await match.run(1_000)
    counts.push(match.room.players.size)
  }
  expect(counts).toEqual([2, 4, 3])
})

it('after the seats were lowered, as many bots leave as a person needs, and none if it cannot get in', async () => {
  const { lab, count } = matchWith({ ...still, fill: 4, mayChange: ({ seats }) => seats === 4 })
  await lab.join({ path })
  await lab.run(1_000)
  const room = lab.host.rooms.get('main')
  room?.call(() => room.setSeats(1))
  await expect(lab.join({ path })).rejects.toThrow('ROOM_FULL')
  expect(count()).toEqual({ people: 1, bots: 3, reserved: 0 })
  room?.call(() => room.setSeats(2))
  expect((await lab.join({ path })).seat).toBe(2)
  expect(count()).toEqual({ people: 2, bots: 0, reserved: 0 })
})

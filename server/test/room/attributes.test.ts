import { defineGame, int, openJournal, Replay, text } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import type { Player, Room, Rules } from '../../src/index.ts'
import { type RawClient, TestServer } from '../raw-client.ts'

const cards = defineGame({
  id: 'cards',
  tickRate: 60,
  snapshotRate: 20,
  maxPlayers: 40,
  input: {},
  messages: { toClient: { told: { text: text(40), seat: int(0, 40) } } },
  attributes: {
    room: { log: [] as string[], table: { pile: [] as number[] }, round: 0, winner: undefined as string | undefined },
    player: { hand: [] as string[], name: '', team: undefined as string | undefined },
  },
  entities: { card: { fields: { face: int(0, 52) } } },
})
type Cards = typeof cards extends { readonly shape?: infer S } ? Exclude<S, undefined> : never

function serve(rules: Rules<Cards> = {}, options = {}) {
  const server = new TestServer(cards, rules, options)
  const clients = [server.join(), server.join()] as const
  const room = server.host.rooms.get('main') as Room<Cards>
  const [ada, ben] = [...room.players.values()] as [Player<Cards>, Player<Cards>]
  return { server, clients, room, ada, ben }
}

/** What the client got since its first `from` control messages: texts of messages, and patches. */
function got(client: RawClient, from = 0): unknown[] {
  return client.messages.slice(from).flatMap((message) => {
    if (message.t === 'msg') return [(message.v as unknown[])[0]]
    if (message.t === 'attr') return [{ room: message.room, players: message.players }]
    return message.t === 'notice' || message.t === 'bye' ? [message.message] : []
  })
}

describe('attributes', () => {
  it('reach everybody when rules change an array or object of theirs, and set it again', () => {
    const { server, clients, room, ada } = serve()
    const { log, table } = room.attributes
    room.call(() => {
      log.push('one')
      table.pile.push(1)
      room.setAttributes({ log, table })
      ada.attributes.hand.push('queen')
      ada.setAttributes({ hand: ada.attributes.hand })
    })
    server.play(clients, 2)
    expect(got(clients[1]).at(-1)).toEqual({
      room: { set: { log: ['one'] }, in: { table: { set: { pile: [1] } } } },
      players: [[1, { set: { hand: ['queen'] } }]],
    })
    room.call(() => {
      log.push('two')
      room.setAttributes({ log })
    })
    server.play(clients, 2)
    expect(got(clients[1]).at(-1)).toEqual({ room: { set: { log: ['one', 'two'] } }, players: [] })
  })

  it('have the value that was set, even if rules change their own copy later', () => {
    const { server, clients, room } = serve()
    const log = ['one']
    room.call(() => room.setAttributes({ log }))
    log.push('two')
    expect(room.attributes.log).toEqual(['one'])
    server.play(clients, 2)
    expect(server.join().welcome?.attributes.log).toEqual(['one'])
  })

  it('stay sendable, whatever rules write into them', () => {
    const { server, clients, room } = serve()
    expect(() => room.call(() => room.attributes.log.push(undefined as unknown as string))).toThrow('BAD_ARGUMENT')
    room.call(() => room.setAttributes({ round: 1 }))
    server.play(clients, 2)
    expect(got(clients[1]).at(-1)).toEqual({ room: { set: { round: 1 } }, players: [] })
    const pile = Array.from({ length: 2_500 }, () => 1)
    room.call(() => room.setAttributes({ table: { pile } }))
    expect(() => room.call(() => room.setAttributes({ log: pile as unknown as string[] }))).toThrow('BAD_ARGUMENT')
    server.play(clients, 2)
    expect(server.host.rooms.size).toBe(1)
  })

  it('are removed by undefined, and newcomers do not get them', () => {
    const { server, clients, room, ada } = serve()
    room.call(() => {
      room.setAttributes({ winner: 'Ada' })
      ada.setAttributes({ team: 'red' })
    })
    server.play(clients, 2)
    room.call(() => {
      room.setAttributes({ winner: undefined })
      ada.setAttributes({ team: undefined })
    })
    expect('winner' in room.attributes).toBe(false)
    server.play(clients, 2)
    expect(got(clients[1]).at(-1)).toEqual({ room: { unset: ['winner'] }, players: [[1, { unset: ['team'] }]] })
    const { welcome } = server.join()
    expect(welcome?.attributes).toEqual({ log: [], table: { pile: [] }, round: 0 })
    expect(welcome?.players.find(([seat]) => seat === 1)?.[1]).toEqual({ hand: [], name: '' })
  })

  it('are in the journal as they were set', () => {
    const chunks: Uint8Array[] = []
    const sink = { write: (bytes: Uint8Array) => void chunks.push(bytes), end() {} }
    const { server, clients, room } = serve({}, { record: () => ({ sink, startedAt: 'now' }) })
    room.call(() => room.setAttributes({ winner: 'Ada' }))
    server.play(clients, 2)
    room.call(() => {
      room.attributes.log.push('one')
      room.setAttributes({ winner: undefined })
    })
    server.play(clients, 2)
    server.host.close()
    const replay = new Replay(openJournal(new Uint8Array(Buffer.concat(chunks)), cards))
    while (replay.step());
    expect(replay.attributes).toEqual({ log: ['one'], table: { pile: [] }, round: 0 })
  })

  it('that change in place reach a player or spectator as a patch of the list', () => {
    const patch = { in: { table: { in: { pile: { set: { 3: 8 } } } } } }
    const server = new TestServer(cards, {}, { spectators: { max: 2, minDelayMs: 0, maxDelayMs: 5_000 } })
    const [player, watcher] = [server.connect(), server.connect()]
    player.hello({})
    server.run(100)
    watcher.hello({ spectate: 200 })
    const room = server.host.rooms.get('main') as Room<Cards>
    room.call(() => (room.attributes.table.pile = [7, 7, 7, 7]))
    server.play([player], 30)
    room.call(() => {
      room.attributes.table.pile[3] = 8
      for (const { attributes } of room.players.values()) attributes.name = 'Ada'
    })
    server.play([player], 30)
    const last = { room: patch, players: [[1, { set: { name: 'Ada' } }]] }
    expect([got(player).at(-1), got(watcher).at(-1)]).toEqual([last, last])
  })

  it('that change in place wake an idle room', () => {
    const { server, clients, room, ada } = serve()
    const { log } = room.attributes
    for (const change of [
      () => room.call(() => log.push('one')),
      () => room.call(() => ada.attributes.hand.push('ace')),
    ]) {
      server.run(3_000)
      const from = clients[1].messages.length
      change()
      server.run(100)
      expect(got(clients[1], from)).toHaveLength(1)
    }
  })

  it('that a call changes reach clients in their place among its messages, or not at all', () => {
    const { server, clients, room } = serve({
      timers: {
        deal(room, fails) {
          room.setAttributes({ winner: 'Ada' })
          room.attributes.round++
          room.broadcast('told', { text: 'won', seat: 0 })
          room.attributes.winner = undefined
          room.attributes.log.push('over')
          if (fails === true) throw new Error('no')
        },
      },
    })
    const from = clients[1].messages.length
    room.call(() => {
      room.schedule('deal', 0, false)
      room.schedule('deal', 0, true)
    })
    server.play(clients, 3)
    expect(got(clients[1], from)).toEqual([
      { room: { set: { round: 1, winner: 'Ada' } }, players: [] },
      'won',
      { room: { unset: ['winner'], set: { log: ['over'] } }, players: [] },
    ])
    expect(room.attributes).toEqual({ round: 1, log: ['over'], table: { pile: [] } })
  })

  it('can be the data of a timer or an effect', () => {
    const seen: unknown[] = []
    const { server, clients, room } = serve({
      timers: { look: (_room, data) => void seen.push(data) },
      effects: { look: ({ data }) => void seen.push(data) },
    })
    const { table } = room.attributes
    room.call(() => {
      table.pile.push(1)
      room.schedule('look', 0, table)
      room.effect('look', table)
      table.pile.push(2)
    })
    server.play(clients, 3)
    expect(seen).toEqual([{ pile: [1] }, { pile: [1] }])
  })
})

describe('what rules do first', () => {
  it('arrives first: attributes, messages, warnings and kicks', () => {
    const { server, clients, room, ada, ben } = serve()
    const from = clients.map(({ messages }) => messages.length)
    room.call(() => {
      room.setAttributes({ round: 1 })
      ada.setAttributes({ name: 'Ada' })
      room.broadcast('told', { text: 'begins', seat: 0 })
      room.setAttributes({ round: 2 })
      room.send(ada, 'told', { text: 'secret', seat: 1 })
      room.setAttributes({ round: 3 })
      room.warn(ada, 'Hurry up.')
      ben.setAttributes({ name: 'out' })
      room.kick(ben, 'Too slow.')
    })
    server.play(clients, 2)
    expect(got(clients[0], from[0]).slice(0, 6)).toEqual([
      { room: { set: { round: 1 } }, players: [[1, { set: { name: 'Ada' } }]] },
      'begins',
      { room: { set: { round: 2 } }, players: [] },
      'secret',
      { room: { set: { round: 3 } }, players: [] },
      'Hurry up.',
    ])
    expect(got(clients[1], from[1])).toEqual([
      { room: { set: { round: 1 } }, players: [[1, { set: { name: 'Ada' } }]] },
      'begins',
      { room: { set: { round: 3 } }, players: [[2, { set: { name: 'out' } }]] },
      'Too slow.',
    ])
  })

  it('reaches a player whom they kick until its connection closes after the tick', () => {
    const { server, clients, room, ben } = serve()
    const from = clients[1].messages.length
    room.call(() => {
      room.kick(ben, 'You are out.')
      room.setAttributes({ round: 4 })
      room.broadcast('told', { text: 'Ben is out', seat: 2 })
      room.kick(ben, 'Twice.')
    })
    expect(ben.connected).toBe(false)
    server.play([clients[0]], 2)
    expect(got(clients[1], from)).toEqual([{ room: { set: { round: 4 } }, players: [] }, 'Ben is out', 'You are out.'])
  })

  it('arrives first for spectators, too, after their delay', () => {
    const server = new TestServer(cards, {}, { spectators: { max: 2, minDelayMs: 0, maxDelayMs: 5_000 } })
    const player = server.join()
    const watcher = server.connect()
    watcher.hello({ spectate: 1_000 })
    server.play([player], 90)
    const room = server.host.rooms.get('main') as Room<Cards>
    const from = watcher.messages.length
    room.call(() => {
      room.setAttributes({ round: 1 })
      room.broadcast('told', { text: 'one', seat: 0 })
      room.setAttributes({ round: 2 })
    })
    server.play([player], 30)
    expect(watcher.messages).toHaveLength(from)
    server.play([player], 60)
    expect(got(watcher, from)).toEqual([
      { room: { set: { round: 1 } }, players: [] },
      'one',
      { room: { set: { round: 2 } }, players: [] },
    ])
  })

  it('makes one message of many changes', () => {
    const { server, clients, room, ada, ben } = serve()
    const [from = 0] = clients.map(({ messages }) => messages.length)
    room.call(() => {
      for (let round = 1; round <= 9; round++) room.setAttributes({ round })
      for (const player of [ada, ben]) player.setAttributes({ name: 'x' })
      room.broadcast('told', { text: 'go', seat: 0 })
    })
    server.play(clients, 2)
    expect(got(clients[0], from)).toHaveLength(2)
  })

  it('costs each player three messages when each gets cards and a word about them', () => {
    const server = new TestServer(cards, {})
    const clients = Array.from({ length: 20 }, () => server.join())
    const room = server.host.rooms.get('main') as Room<Cards>
    const from = clients[0]?.messages.length ?? 0
    const before = clients.map(({ messages }) => messages.length)
    room.call(() => {
      for (const player of room.players.values()) {
        player.setAttributes({ hand: [`card ${player.seat}`] })
        room.send(player, 'told', { text: 'yours', seat: player.seat })
      }
    })
    server.play(clients, 2)
    expect(from).toBeGreaterThan(0)
    clients.forEach((client, i) => {
      const news = got(client, before[i])
      expect(news).toHaveLength(i === 19 ? 2 : 3)
      expect(news[1]).toBe('yours')
      expect(news[0]).toMatchObject({ players: Array.from({ length: i + 1 }, (_, n) => [n + 1, expect.anything()]) })
    })
  })

  it('lets a page find the player of whom a message in onJoin tells, and the one of whom onLeave tells', () => {
    const { server, clients } = serve({
      onJoin(room, player) {
        player.setAttributes({ name: `p${player.seat}` })
        room.broadcast('told', { text: 'joined', seat: player.seat })
      },
      onLeave: (room, player) => room.broadcast('told', { text: 'left', seat: player.seat }),
    })
    const from = clients[0].messages.length
    const third = server.join()
    expect(third.welcome?.players).toHaveLength(3)
    expect(got(third)).toEqual(['joined'])
    third.link.close({ code: 'LEFT', message: 'bye' })
    server.play(clients, 3)
    expect(got(clients[0], from)).toEqual([
      { room: undefined, players: [[3, { set: { hand: [], name: 'p3' } }]] },
      'joined',
      'left',
      { room: undefined, players: [[3, null]] },
    ])
  })

  it('lets an async onJoin tell of its player', async () => {
    const load = async (room: Room<Cards>, player: Player<Cards>) => () => {
      player.setAttributes({ name: `p${player.seat}` })
      room.broadcast('told', { text: 'joined', seat: player.seat })
    }
    const { server, clients } = serve({ onJoin: (room, player) => (player.seat < 3 ? undefined : load(room, player)) })
    const from = clients[0].messages.length
    server.connect().hello()
    server.play(clients, 2)
    await new Promise(setImmediate)
    server.play(clients, 3)
    expect(got(clients[0], from)).toEqual([
      { room: undefined, players: [[3, { set: { hand: [], name: 'p3' } }]] },
      'joined',
    ])
  })

  it('reaches no client if onJoin tells of a player and then refuses it', () => {
    const { server, clients } = serve({
      onJoin(room, player) {
        room.broadcast('told', { text: 'joined', seat: player.seat })
        if (player.seat === 3) throw new Error('no')
      },
    })
    const from = clients[0].messages.length
    server.connect().hello()
    server.play(clients, 3)
    expect(got(clients[0], from)).toEqual([])
  })

  it('shows a new player in the seat of one who left in the same tick as a new player', () => {
    const { server, clients, room } = serve()
    const from = clients[0].messages.length
    clients[1].link.close({ code: 'LEFT', message: 'bye' })
    server.run(0)
    server.connect().hello()
    server.play([clients[0]], 3)
    expect(room.players.size).toBe(2)
    expect(got(clients[0], from)).toEqual([
      { room: undefined, players: [[2, null]] },
      { room: undefined, players: [[2, { set: { hand: [], name: '' } }]] },
    ])
  })

  it('arrives before the end of the room', () => {
    const { server, clients, room } = serve({
      onLeave: (room, player) => room.setAttributes({ log: [...room.attributes.log, `left ${player.seat}`] }),
    })
    const from = clients[0].messages.length
    room.call(() => {
      room.setAttributes({ winner: 'Ben' })
      room.close('Over.')
    })
    server.run(100)
    expect(got(clients[0], from)).toEqual([
      { room: { set: { winner: 'Ben' } }, players: [] },
      { room: { set: { log: ['left 1'] } }, players: [] },
      'Over.',
    ])
  })
})

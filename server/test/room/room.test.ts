import type { CloseReason } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import type { Room, Rules } from '../../src/index.ts'
import { TestServer } from '../raw-client.ts'
import { makeWalkers, type Walkers, walkerRules, walkers } from '../test-game.ts'
import { failTick } from './fail-tick.ts'

function withRules(rules: Partial<Rules<Walkers>>, options = {}) {
  return new TestServer(walkers, { ...walkerRules, ...rules } as Rules<Walkers>, options)
}
const left = (client: { link: { close(reason: CloseReason): void } }) =>
  client.link.close({ code: 'LEFT', message: 'bye' })

describe('a room', () => {
  it('seats no more players than it has seats, even if they join at the same moment', () => {
    const server = withRules({})
    const clients = Array.from({ length: 7 }, () => server.connect())
    for (const client of clients) client.hello()
    server.run(100)
    const seats = clients.flatMap(({ welcome }) => (welcome === undefined ? [] : [welcome.seat]))
    expect(seats.sort()).toEqual([1, 2, 3, 4])
    expect(clients.filter((client) => client.of('refused')[0]?.code === 'ROOM_FULL')).toHaveLength(3)
    left(clients[0] as (typeof clients)[0])
    server.run(100)
    expect(server.join().welcome?.seat).toBe(1)
  })

  it('calls its hooks in the order create, join, leave, dispose', () => {
    const calls: string[] = []
    const server = withRules({
      onCreate: (room) => calls.push(`create ${room.id} ${room.tick}`),
      onJoin: (room, player) => calls.push(`join ${player.seat} ${room.players.size}`),
      onLeave: (room, player, reason) => calls.push(`leave ${player.seat} ${reason.code} ${room.players.size}`),
      onDispose: (room) => calls.push(`dispose ${room.players.size}`),
    })
    const client = server.join('den')
    server.play([client], 2)
    left(client)
    server.run(4_900)
    expect(server.host.rooms.size).toBe(1)
    server.run(300)
    expect(calls).toEqual(['create den 0', 'join 1 1', 'leave 1 LEFT 1', 'dispose 0'])
    expect(server.host.rooms.size).toBe(0)
    expect(server.host.stats.connections).toBe(0)
    expect(server.scheduler.pending).toBe(0)
  })

  it('never calls onJoin for a client that left before its first tick, and frees its seat', () => {
    const calls: string[] = []
    const server = withRules({ onJoin: () => calls.push('join'), onLeave: () => calls.push('leave') })
    const client = server.connect()
    client.hello()
    server.run(0)
    left(client)
    server.run(100)
    expect(calls).toEqual([])
    expect(server.host.rooms.get('main')?.stats.players).toBe(0)
  })

  it('despawns the entities of a player who left, or keeps them without an owner', () => {
    for (const keepEntities of [false, true]) {
      const server = withRules({ keepEntities })
      const [stays, goes] = [server.join(), server.join()]
      left(goes)
      server.play([stays], 6)
      const owners = [...(server.host.rooms.get('main')?.world.walker ?? [])].map(({ owner }) => owner)
      expect(owners).toEqual(keepEntities ? [1, 0] : [1])
    }
  })

  it('tells its players when the server stops, and runs its hooks; later clients are refused', () => {
    const calls: string[] = []
    const server = withRules({
      onLeave: (_room, _player, { code }) => calls.push(code),
      onDispose: () => calls.push('dispose'),
    })
    const client = server.join()
    server.host.close()
    server.run(50)
    expect(calls).toEqual(['SERVER_STOPPING', 'dispose'])
    expect(client.of('bye')[0]?.code).toBe('SERVER_STOPPING')
    expect(client.closed?.code).toBe('SERVER_STOPPING')
    const late = server.connect()
    late.hello()
    server.run(50)
    expect(late.closed?.code).toBe('SERVER_STOPPING')
    expect(server.host.rooms.size).toBe(0)
    expect(server.scheduler.pending).toBe(0)
  })

  it('plays on if its step throws, with the stack in the log', () => {
    const trace = { presses: [], throwAt: -1 }
    const server = new TestServer(makeWalkers(trace), walkerRules)
    const one = server.join('one')
    trace.throwAt = (server.host.rooms.get('one')?.tick ?? 0) + 3
    server.play([one], 10)
    expect(one.closed).toBeUndefined()
    const line = server.lines.find(({ event }) => event === 'step-failed')
    expect(line?.message).toContain('the game is broken')
    expect(line?.stack).toContain('test-game.ts')
  })

  it('is closed by an error that it cannot undo, and other rooms go on', () => {
    const server = withRules({ onTick: ({ id, tick }) => void (id === 'one' && tick > 30 && failTick('a defect')) })
    const [one, two] = [server.join('one'), server.join('two')]
    server.play([one, two], 60)
    expect([one.closed?.code, two.closed]).toEqual(['INTERNAL', undefined])
    expect(server.lines.find(({ event }) => event === 'room-failed')?.message).toContain('a defect')
  })

  it('closes and kicks when its rules ask for it', () => {
    const server = withRules({})
    const [one, two] = [server.join(), server.join()]
    const room = server.host.rooms.get('main') as Room<Walkers>
    const second = room.players.get(2)
    room.call(() => {
      if (second !== undefined) room.kick(second, 'Too loud.')
    })
    server.play([one], 3)
    expect(two.closed).toEqual({ code: 'KICKED', message: 'Too loud.' })
    expect(room.players.size).toBe(1)
    room.call(() => room.close('The match is over.'))
    server.run(50)
    expect(one.of('bye')[0]).toEqual({ t: 'bye', code: 'ROOM_CLOSED', message: 'The match is over.' })
    expect(server.host.rooms.size).toBe(0)
  })

  it('refuses rules that do not match the game', () => {
    expect(() => new TestServer(walkers, {} as Rules<Walkers>)).toThrow('rules.commands.score')
    const wrong = { ...walkerRules, messages: { shout: () => {} } } as unknown as Rules<Walkers>
    expect(() => new TestServer(walkers, wrong)).toThrow('rules.messages.shout')
  })
})

describe('mistakes in rules, in development', () => {
  const warnings = (server: { lines: readonly { event: string; message: string }[] }) =>
    server.lines.flatMap(({ event, message }) => (event === 'overload' ? [] : [message]))

  it('names a message without a function once', () => {
    const server = withRules({ messages: {} }, { development: true })
    const one = server.join()
    one.say('say', { text: 'hello' })
    one.say('say', { text: 'anyone?' })
    server.play([one], 5)
    expect(warnings(server)).toEqual([expect.stringContaining('Add the function rules.messages.say.')])
  })

  it('refuses a player object where a seat belongs', () => {
    const server = withRules(
      { onJoin: (room, player) => void room.spawn('walker', { owner: player as unknown as number }) },
      { development: true },
    )
    server.join()
    expect(warnings(server)[0]).toContain('walker.owner was set to [object Object]. Use a seat from 1 to')
  })
})

describe('a running room', () => {
  it('runs timers in order, once or repeatedly, until they are cancelled', () => {
    let again: { cancel(): void } | undefined
    const runs: string[] = []
    const server = withRules({
      onCreate(room) {
        room.schedule('note', 100, 'once')
        room.schedule('note', 100, 'second')
        again = room.scheduleEvery('note', 50, 'again')
        room.schedule('note', 100, 'never').cancel()
      },
      timers: {
        note(room, text) {
          runs.push(`${text} ${room.tick}`)
          if (room.tick >= 9) again?.cancel()
        },
      },
    })
    server.join()
    server.run(500)
    expect(runs).toEqual(['again 3', 'once 6', 'second 6', 'again 6', 'again 9'])
  })

  it('carries typed messages both ways', () => {
    const heard: unknown[] = []
    const server = withRules({
      messages: {
        say(room, player, values) {
          heard.push([room.tick > 0, player.seat, values])
          room.broadcast('said', { text: values.text, seat: player.seat })
          room.send(player, 'said', { text: 'for you', seat: 0 })
        },
      },
    })
    const [one, two] = [server.join(), server.join()]
    one.say('say', { text: 'hello', n: 7 })
    server.play([one, two], 5)
    expect(heard).toEqual([[true, 1, { text: 'hello', n: 7 }]])
    expect(one.of('msg').map(({ v }) => v)).toEqual([
      ['hello', 1],
      ['for you', 0],
    ])
    expect(two.of('msg').map(({ v }) => v)).toEqual([['hello', 1]])
  })

  it('keeps the player whose message makes a rule throw', () => {
    const server = withRules({
      messages: {
        say() {
          throw new Error('oops')
        },
      },
    })
    const [one, two] = [server.join(), server.join()]
    one.say('say', { text: 'x' })
    server.play([one, two], 5)
    expect([one.closed, two.closed]).toEqual([undefined, undefined])
    expect(server.lines.some(({ event, stack }) => event === 'message-rule-failed' && stack?.includes('oops'))).toBe(
      true,
    )
  })

  it('sends changed attributes once as a patch, all of them to a new player, and null for one who left', () => {
    const server = withRules({
      onJoin(_room, player) {
        player.setAttributes({ name: `p${player.seat}` })
      },
    })
    const one = server.join()
    expect(one.welcome?.players).toEqual([[1, { name: 'p1', points: 0 }]])
    const two = server.join()
    expect(two.welcome?.players).toEqual([
      [2, { name: 'p2', points: 0 }],
      [1, { name: 'p1', points: 0 }],
    ])
    expect(one.of('attr').at(-1)?.players).toEqual([[2, { set: { name: 'p2', points: 0 } }]])
    const room = server.host.rooms.get('main') as Room<Walkers>
    const before = one.of('attr').length
    room.call(() => {
      room.setAttributes({ round: 1 })
      room.setAttributes({ round: 2 })
    })
    room.call(() => room.players.get(1)?.setAttributes({ points: 3 }))
    server.play([one, two], 3)
    expect(one.of('attr').slice(before)).toEqual([
      { t: 'attr', tick: expect.any(Number), room: { set: { round: 2 } }, players: [[1, { set: { points: 3 } }]] },
    ])
    left(two)
    server.play([one], 3)
    expect(one.of('attr').at(-1)?.players).toEqual([[2, null]])
  })

  it('runs onDispose after every onLeave: players are gone, the world and the attributes are still there', () => {
    const calls: unknown[] = []
    const server = withRules({
      onLeave: () => void calls.push('leave'),
      onDispose: ({ players, world, attributes }) =>
        void calls.push([players.size, world.walker.count, attributes.round]),
    })
    server.play([server.join(), server.join()], 2)
    server.call((room) => room.setAttributes({ round: 7 }))
    server.host.close()
    expect(calls).toEqual(['leave', 'leave', [0, 2, 7]])
  })

  it('applies each command once, and sends events that rules emit', () => {
    const server = withRules({})
    const client = server.join()
    server.play([client], 5)
    client.input(server.nextTick(client), [0], [1])
    server.run(20)
    server.play([client], 30)
    expect(server.host.rooms.get('main')?.players.get(1)?.attributes.points).toBe(5)
    const room = server.host.rooms.get('main') as Room<Walkers>
    room.call(() => room.emit('shot', { by: 1 }))
    server.play([client], 6)
    expect(client.statuses.every((status) => status === 'ok')).toBe(true)
    expect(() => room.call(() => room.emit('bang' as 'shot', {}))).toThrow('BAD_ARGUMENT')
  })
})

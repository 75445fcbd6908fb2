/** Tests `async` functions of the rules: `onJoin`, which players wait for, and the others, which nothing waits for. */
import { NetError } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import type { HostOptions } from '../../src/host/host-options.ts'
import type { Player, Room, Rules } from '../../src/index.ts'
import { later, settled } from '../later.ts'
import { TestServer } from '../raw-client.ts'
import { type Walkers, walkerRules, walkers } from '../test-game.ts'

/** A database that answers when the test says so. */
function database() {
  const requests: ReturnType<typeof later>[] = []
  return {
    load(): Promise<void> {
      const request = later()
      requests.push(request)
      return request.promise
    },
    /** Answers all requests, and waits until the code after them has run. */
    async answer(error?: Error): Promise<void> {
      for (const { resolve, reject } of requests.splice(0)) error === undefined ? resolve() : reject(error)
      await settled()
    },
  }
}

function start(rules: (load: () => Promise<void>) => Partial<Rules<Walkers>>, options: Partial<HostOptions> = {}) {
  const { load, answer } = database()
  const calls: string[] = []
  const all = {
    ...walkerRules,
    onLeave: (_room, player, { code }) => void calls.push(`leave ${player.seat} ${code}`),
    onTick: (room) => void calls.push(...(room.players.size === seen ? [] : [`${room.players.size} players`])),
    ...rules(load),
  } as Rules<Walkers>
  let seen = 0
  const { onTick } = all
  all.onTick = (room) => {
    const result = onTick?.(room)
    seen = room.players.size
    return result
  }
  const server = new TestServer<Walkers>(walkers, all, options)
  const room = () => server.host.rooms.get('main') as Room<Walkers>
  const errors = () => server.lines.filter(({ level }) => level === 'error')
  const connect = () => {
    const client = server.connect()
    client.hello()
    server.run(50)
    return client
  }
  return { server, room, calls, answer, errors, connect }
}

const loading = (load: () => Promise<void>): Partial<Rules<Walkers>> => ({
  async onJoin(room, player) {
    await load()
    return () => {
      player.setAttributes({ name: 'Ann' })
      room.spawn('walker', { owner: player.seat, x: 7 })
      room.send(player, 'said', { text: 'hello', seat: 0 })
    }
  },
})

describe('an async onJoin', () => {
  it('lets the player in when it is done, and until then nobody sees the player', async () => {
    const { server, room, calls, answer, errors, connect } = start(loading)
    const one = connect()
    server.run(2_000)
    expect([one.messages, one.heads, one.closed]).toEqual([[], [], undefined])
    expect([room().players.size, room().stats.players, calls]).toEqual([0, 1, []])
    await answer()
    server.run(20)
    expect(one.welcome).toMatchObject({ seat: 1, players: [[1, { name: 'Ann', points: 0 }]] })
    expect(one.of('msg').map(({ v }) => v)).toEqual([['hello', 0]])
    server.play([one], 10)
    expect([...one.statuses]).not.toContain('missing')
    expect([calls, errors(), room().world.walker.count]).toEqual([['1 players'], [], 1])
    server.play([one], 60)
    expect(one.closed).toBeUndefined()
  })

  it('lets players who are ready in the same tick in by their order of arrival', async () => {
    const { server, room, answer, connect } = start(loading)
    for (let n = 0; n < 3; n++) connect()
    await answer()
    server.run(20)
    expect([...room().players.keys()]).toEqual([1, 2, 3])
  })

  it.each(['its promise', 'its function'])('refuses the player if %s fails, and changes nothing', async (part) => {
    for (const error of [new NetError('JOIN_REFUSED', 'You are banned.', ''), new Error('no database')]) {
      const { server, room, answer, errors, connect } = start(
        (load) => ({
          async onJoin(room, { seat }) {
            await load()
            return () => {
              room.spawn('walker', { owner: seat })
              room.spawn('walker')
              throw error
            }
          },
        }),
        { roomIdleMs: 60_000 },
      )
      const one = connect()
      await answer(part === 'its promise' ? error : undefined)
      server.run(50)
      const isMeant = error instanceof NetError
      expect(one.closed?.code).toBe(isMeant ? 'JOIN_REFUSED' : 'INTERNAL')
      expect(errors().map(({ event, room, player }) => [event, room, player?.length])).toEqual(
        isMeant ? [] : [['join-rule-failed', 'main', 8]],
      )
      expect(isMeant || errors()[0]?.stack?.includes('no database')).toBe(true)
      expect([room().world.walker.count, room().stats.players]).toEqual([0, 0])
    }
  })

  it('gives the seat of a player who leaves meanwhile to the next one, and runs neither its function nor onLeave', async () => {
    const { server, room, calls, answer, errors, connect } = start((load) => ({
      onJoin(room, player) {
        const spawn = () => void room.spawn('walker', { owner: player.seat })
        return player.options === undefined ? spawn() : load().then(() => spawn)
      },
    }))
    const gone = server.connect()
    gone.hello({ options: {} })
    server.run(50)
    gone.control({ t: 'leave' })
    server.run(50)
    const others = [connect(), connect(), connect(), connect()]
    expect(others.map(({ welcome }) => welcome?.seat)).toEqual([1, 2, 3, 4])
    await answer()
    server.run(50)
    expect([...room().world.walker].map(({ owner }) => owner)).toEqual([1, 2, 3, 4])
    expect([calls.filter((call) => call.startsWith('leave')), errors()]).toEqual([[], []])
  })

  it('learns from player.hasLeft that the player has left', async () => {
    const seen: unknown[] = []
    const { server, answer, connect, errors } = start((load) => ({
      async onJoin(_room, player) {
        await load()
        seen.push(player.connected, player.hasLeft)
        return () => void seen.push('the function')
      },
    }))
    connect().link.close({ code: 'CONNECTION_LOST', message: '' })
    server.run(0)
    await answer()
    server.run(50)
    expect([seen, errors()]).toEqual([[false, true], []])
  })

  it('that takes longer than 10 s refuses the player, and others get the seat', async () => {
    let joins = 0
    const { server, room, errors, connect } = start(
      (load) => ({ onJoin: () => (joins++ === 0 ? load() : undefined) }),
      {
        limits: { idleMs: 2_000 },
      },
    )
    const one = connect()
    const player = server.join()
    server.play([player], 585)
    expect(one.closed).toBeUndefined()
    server.play([player], 10)
    expect(one.of('refused')[0]).toMatchObject({ code: 'TIMED_OUT' })
    expect(errors().map(({ event }) => event)).toEqual(['join-rule-failed'])
    expect([connect(), connect(), connect()].map(({ welcome }) => welcome?.seat)).toEqual([1, 3, 4])
    expect(room().stats.players).toBe(4)
  })

  it('that never ends does not fill the room with players who have long gone', () => {
    let hangs = true
    const { server, connect } = start((load) => ({ onJoin: () => (hangs ? load() : undefined) }), {
      roomIdleMs: 60_000,
    })
    for (let reloads = 0; reloads < 9; reloads++) {
      const impatient = connect()
      server.run(600)
      impatient.link.close({ code: 'LEFT', message: '' })
      server.run(20)
    }
    hangs = false
    const all = [connect(), connect(), connect(), connect()]
    expect(all.map(({ welcome }) => welcome?.seat)).toEqual([1, 2, 3, 4])
  })

  it('of a bot does not keep a person out, who gets the seat of another bot', () => {
    const { server, connect } = start((load) => ({ onJoin: (_room, { seat }) => (seat === 4 ? load() : undefined) }))
    expect(connect().welcome?.seat).toBe(1)
    for (let n = 0; n < 3; n++) {
      server.connect({}, undefined, true, { isBot: true }).hello()
      server.run(50)
    }
    expect(connect().welcome?.seat).toBe(3)
  })

  it('gives a name only once, if its function checks that', async () => {
    const { server, room, answer, connect } = start((load) => ({
      async onJoin(room, player) {
        await load()
        return () => {
          if ([...room.players.values()].some(({ attributes }) => attributes.name === 'Eve'))
            throw new NetError('JOIN_REFUSED', 'Taken.', '')
          player.setAttributes({ name: 'Eve' })
        }
      },
    }))
    const [one, two] = [connect(), connect()]
    expect(room().joining.map(({ seat }) => seat)).toEqual([1, 2])
    await answer()
    server.run(50)
    expect([one.welcome?.seat, two.closed?.code, room().joining, room().players.size]).toEqual([
      1,
      'JOIN_REFUSED',
      [],
      1,
    ])
  })

  it('does not hold up the end of the room, and then does no harm', async () => {
    const { server, answer, connect, calls, errors } = start(loading)
    const one = connect()
    server.host.close()
    server.run(50)
    expect([one.closed?.code, calls]).toEqual(['SERVER_STOPPING', []])
    await answer()
    expect([errors(), server.scheduler.pending]).toEqual([[], 0])
  })
})

describe('other async functions of the rules', () => {
  it('that fail are logged with room, function and player, and the match goes on', async () => {
    const fail = async (): Promise<void> => {
      await Promise.resolve()
      throw new Error('no database')
    }
    const { server, room, errors } = start(() => ({
      onLeave: fail,
      onDisconnect: fail,
      onReconnect: fail,
      onSuspicion: fail,
      onDispose: fail,
      onDrain: fail,
      messages: { say: fail },
      commands: { score: fail },
      timers: { note: fail },
    }))
    const [one, two] = [server.join(), server.join()]
    const step = async (): Promise<void> => {
      server.play([one], 2)
      await settled()
      server.play([one], 1)
    }
    const names = () => errors().map(({ message }) => /rules\.([\w.]+)/.exec(message)?.[1])
    two.say('say', { text: 'hi' })
    await step()
    room().call(() => room().schedule('note', 1))
    await step()
    room().call(() => room().unschedule('note'))
    expect(names()).toEqual(['messages.say', 'timers.note'])
    expect(errors()[0]).toMatchObject({ event: 'message-rule-failed', room: 'main', player: two.welcome?.playerId })
    expect(errors()[0]?.stack).toContain('no database')
    one.input(server.nextTick(one), [0], [1])
    server.run(20)
    await step()
    server.play([two], 2)
    two.link.close({ code: 'CONNECTION_LOST', message: '' })
    await step()
    const back = server.connect()
    back.hello({ room: 'main', resume: two.welcome?.resume })
    await step()
    back.control({ t: 'leave' })
    await step()
    server.host.drain(1_000)
    await step()
    expect(names().slice(2)).toEqual(['commands.score', 'onDisconnect', 'onReconnect', 'onLeave', 'onDrain'])
    expect(one.closed).toBeUndefined()
    server.host.close()
    await settled()
    expect(names().slice(7)).toEqual(['onLeave', 'onDispose'])
  })
})

describe('what rules do for a player who has left', () => {
  it('has no effect and throws nothing, but in development the log names each function once', {
    tags: ['long'],
  }, () => {
    const late: Player<Walkers>[] = []
    const { server, room, calls } = start(
      () => ({
        onLeave(room, player) {
          calls.push(`hasLeft in onLeave: ${player.hasLeft}`)
          player.setAttributes({ points: 7 })
          room.send(player, 'said', { text: 'bye', seat: 0 })
          late.push(player)
        },
        timers: {
          haunt(room) {
            for (const gone of late) {
              gone.setAttributes({ points: 8 })
              room.send(gone, 'said', { text: 'late', seat: 0 })
              room.warn(gone, 'late')
              room.kick(gone, 'late')
            }
          },
        },
      }),
      { development: true },
    )
    const [one, two] = [server.join(), server.join()]
    const player = room().players.get(2)
    two.link.close({ code: 'CONNECTION_LOST', message: '' })
    server.play([one], 2)
    expect([player?.connected, player?.hasLeft]).toEqual([false, false])
    const warnings = () => server.lines.filter(({ event }) => event === 'player-has-left')
    server.play([one], 20 * 60)
    expect([calls.at(-2), player?.hasLeft, warnings()]).toEqual(['hasLeft in onLeave: true', true, []])
    server.call((room) => room.scheduleEvery('haunt', 20))
    server.play([one], 10)
    expect(warnings().map(({ level, message }) => [level, message.split(' ')[0]])).toEqual([
      ['warn', 'player.setAttributes'],
      ['warn', 'room.send'],
      ['warn', 'room.warn'],
      ['warn', 'room.kick'],
    ])
    expect(one.closed).toBeUndefined()
  })

  it('does not reach the next player on the seat, also after an await', async () => {
    const { server, room, answer } = start((load) => ({
      messages: {
        async say(room: Room<Walkers>, player: Player<Walkers>) {
          await load()
          return () => room.spawn('walker', { owner: player.seat, x: 9 })
        },
      },
    }))
    const all = [server.join(), server.join(), server.join(), server.join()]
    all[2]?.say('say', { text: 'forge a sword' })
    server.run(20)
    all[2]?.control({ t: 'leave' })
    server.run(20)
    expect(server.join().welcome?.seat).toBe(3)
    await answer()
    server.run(20)
    expect([...room().world.walker].map(({ owner }) => owner).sort()).toEqual([1, 2, 3, 4])
    expect(server.lines.map(({ event }) => event)).toContain('hook-too-late')
  })
})

it('a function of one player that throws does not cost the others their match', () => {
  const fail = (): void => {
    throw new Error('a defect of the game')
  }
  const { server, errors } = start(() => ({ onLeave: fail, onDisconnect: fail, onReconnect: fail }))
  const [one, two] = [server.join(), server.join()]
  server.play([one, two], 2)
  two.link.close({ code: 'CONNECTION_LOST', message: '' })
  server.play([one], 2)
  const back = server.connect()
  back.hello({ room: 'main', resume: two.welcome?.resume })
  server.play([one], 2)
  back.control({ t: 'leave' })
  server.play([one], 2)
  expect(errors().map(({ event }) => event)).toEqual(['hook-failed', 'hook-failed', 'hook-failed'])
  expect([one.closed, one.of('attr').at(-1)?.players]).toEqual([undefined, [[2, null]]])
})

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
    player.setAttributes({ name: 'Ann' })
    room.spawn('walker', { owner: player.seat, x: 7 })
    room.send(player, 'said', { text: 'hello', seat: 0 })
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

  it('refuses the player if it rejects, like one that throws, and removes what it has spawned', async () => {
    for (const error of [new NetError('JOIN_REFUSED', 'You are banned.', ''), new Error('no database')]) {
      const { server, room, answer, errors, connect } = start(
        (load) => ({
          async onJoin(room, { seat }) {
            room.spawn('walker', { owner: seat })
            await load()
          },
        }),
        { roomIdleMs: 60_000 },
      )
      const one = connect()
      expect(room().world.walker.count).toBe(1)
      await answer(error)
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

  it('gives the seat of a player who leaves meanwhile to the next one, runs onLeave, and refuses late calls', async () => {
    const { server, room, calls, answer, errors, connect } = start((load) => ({
      onJoin(room, player) {
        const spawn = () => void room.spawn('walker', { owner: player.seat })
        spawn()
        return player.options === undefined ? undefined : load().then(spawn)
      },
    }))
    const gone = server.connect()
    gone.hello({ options: {} })
    server.run(50)
    gone.control({ t: 'leave' })
    server.run(50)
    const others = [connect(), connect(), connect(), connect()]
    expect(others.map(({ welcome }) => welcome?.seat)).toEqual([2, 3, 4, 1])
    const owners = () => [...room().world.walker].map(({ owner }) => owner).sort()
    expect(owners()).toEqual([1, 2, 3, 4])
    await answer()
    expect(owners()).toEqual([1, 2, 3, 4])
    expect(calls.filter((call) => call.startsWith('leave'))).toEqual(['leave 1 LEFT'])
    expect(errors()).toEqual([])
    expect(server.lines.find(({ event }) => event === 'hook-too-late')).toMatchObject({ level: 'info', room: 'main' })
  })

  it('learns from player.hasLeft that the player has left; other calls for it are refused', async () => {
    const seen: unknown[] = []
    const { server, answer, connect, errors } = start((load) => ({
      async onJoin(room, player) {
        await load()
        seen.push(player.connected, player.hasLeft)
        for (const late of [
          () => player.setAttributes({ name: 'late' }),
          () => room.send(player, 'said', { text: 'late', seat: 0 }),
          () => void room.spawn('walker', { owner: player.seat }),
        ]) {
          try {
            late()
          } catch (error) {
            seen.push(error instanceof NetError && error.code)
          }
        }
        room.spawn('walker', { x: 1 })
      },
    }))
    connect().link.close({ code: 'CONNECTION_LOST', message: '' })
    server.run(0)
    await answer()
    expect(seen).toEqual([false, true, 'BAD_STATE', 'BAD_STATE', 'BAD_STATE'])
    expect(errors()).toEqual([])
  })

  it('that takes longer than 10 s refuses the player, and others get the seat', async () => {
    const { server, room, errors, connect } = start(
      (load) => ({ onJoin: (_room, { seat }) => (seat === 1 ? load() : undefined) }),
      { limits: { idleMs: 2_000 } },
    )
    const one = connect()
    const player = server.join()
    server.play([player], 585)
    expect(one.closed).toBeUndefined()
    server.play([player], 10)
    expect(one.of('refused')[0]).toMatchObject({ code: 'TIMED_OUT' })
    expect(errors().map(({ event }) => event)).toEqual(['join-rule-failed'])
    expect([connect(), connect()].map(({ welcome }) => welcome?.seat)).toEqual([3, 4])
    connect()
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

  it('finds the others who are joining, so that a name is given only once', async () => {
    const { server, room, answer, connect } = start((load) => ({
      async onJoin(room, player) {
        const others = [...room.players.values(), ...room.joining]
        if (others.some(({ attributes }) => attributes.name === 'Eve')) throw new NetError('JOIN_REFUSED', 'Taken.', '')
        player.setAttributes({ name: 'Eve' })
        await load()
      },
    }))
    const [one, two] = [connect(), connect()]
    await settled()
    server.run(50)
    expect([one.closed, two.closed?.code, room().joining.length]).toEqual([undefined, 'JOIN_REFUSED', 1])
    await answer()
    server.run(50)
    expect([one.welcome?.seat, room().joining, room().players.size]).toEqual([1, [], 1])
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
    }
    const names = () => errors().map(({ message }) => /rules\.([\w.]+)/.exec(message)?.[1])
    two.say('say', { text: 'hi' })
    await step()
    room().call(() => room().schedule('note', 1))
    await step()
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

  it('keep the seat of their player free from others while they run, if another seat is free', async () => {
    const { server, room, answer } = start((load) => ({
      messages: {
        async say(room: Room<Walkers>, player: Player<Walkers>) {
          await load()
          room.spawn('walker', { owner: player.seat, x: 9 })
        },
      },
    }))
    const one = server.join()
    one.say('say', { text: 'forge a sword' })
    server.run(20)
    one.control({ t: 'leave' })
    server.run(20)
    const two = server.join()
    expect(two.welcome?.seat).toBe(2)
    await answer()
    expect([...room().world.walker].map(({ owner }) => owner)).toEqual([2])
    expect(server.join().welcome?.seat).toBe(1)
  })
})

describe('an async function that is called again while it still waits', () => {
  async function warnings(development: boolean, rules: (load: () => Promise<void>) => Partial<Rules<Walkers>>) {
    const { server, answer } = start(rules, { development })
    server.connect().hello()
    for (let tick = 0; tick < 20; tick++) {
      server.run(1000 / 60)
      await settled()
    }
    await answer()
    return server.lines.filter(({ event }) => event === 'calls-overlap').map(({ message }) => message.split(' was')[0])
  }

  it('is named once in the log, in development', async () => {
    const slow = (load: () => Promise<void>): Partial<Rules<Walkers>> => ({
      onCreate(room) {
        room.scheduleEvery('saveScores', 50)
        room.scheduleEvery('note', 50)
      },
      onTick: load,
      timers: { note: load, saveScores: async () => await load() },
    })
    expect(await warnings(true, slow)).toEqual(['rules.onTick', 'rules.timers.saveScores', 'rules.timers.note'])
    expect(await warnings(false, slow)).toEqual([])
  })

  it('is no mistake if it is done before the next call, or if each call has a timer of its own', async () => {
    const quick = (load: () => Promise<void>): Partial<Rules<Walkers>> => ({
      onCreate(room) {
        for (let ms = 20; ms < 200; ms += 20) room.schedule('note', ms)
        room.scheduleEvery('quick', 50)
      },
      onTick: () => Promise.resolve(),
      timers: { note: load, quick: () => Promise.resolve() },
    })
    expect(await warnings(true, quick)).toEqual([])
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
    room().scheduleEvery('haunt', 20)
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
          room.spawn('walker', { owner: player.seat, x: 9 })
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

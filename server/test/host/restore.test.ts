/**
 * Tests that a room continues on another shard from its copy there, after a failure or a planned move. Runs in virtual
 * time, without a cluster.
 */

import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { rounds } from '../../../scripts/rigs/rounds.ts'
import type { ServerRoom } from '../../src/features/server-room.ts'
import { SESSIONS } from '../../src/room/players/session-state.ts'
import type { RawClient } from '../raw-client.ts'
import { line, play, SECOND, type TwoShards, twoShards } from './two-shards.ts'

const TICK_MS = 1000 / 60

/** Kills the first shard. The second shard takes the room over after `afterMs`. */
function takeOver(shards: TwoShards, afterMs = 400, late?: Uint8Array): ServerRoom {
  const { first, second, replica } = shards
  shards.run(0)
  first.host.runner.dropRoom('main', { code: 'CONNECTION_LOST', message: 'dead' })
  shards.run(afterMs)
  const cluster = { epoch: SECOND, created: replica.head.created, standby: line() }
  return second.host.runner.restoreRoom('main', cluster, replica, late)
}

const shotsOf = (shards: TwoShards, server: TwoShards['first']): number[] =>
  [...shards.room(server).world.walker].map(({ shots }) => shots)

describe('a room whose shard died', () => {
  it('continues at the next tick with the same world, attributes, messages, timers and effects', {
    tags: ['long'],
  }, () => {
    const effects: string[] = []
    const said: string[] = []
    const shards = twoShards({
      messages: {
        say: (room, player, { text }) => {
          said.push(text)
          room.send(player, 'said', { text: `re ${text}`, seat: player.seat })
        },
      },
      timers: { ring: (room, data) => room.setAttributes({ round: Number(data) }) },
      effects: {
        score: ({ id }) => {
          effects.push(id)
          throw new Error('the database is down')
        },
      },
    })
    const { first, second, room } = shards
    const one = first.join()
    const two = first.join()
    shards.run(0)
    const before = room(first)
    before.call(() => {
      before.schedule('ring', 2_000, 7)
      before.setAttributes({ map: 'hills' })
      before.players.get(2)?.setAttributes({ name: 'Bo', points: 3 })
      before.list({ attributes: { mode: 'duel' } })
      before.effect('score', { points: 3 })
    })
    one.say('say', { text: 'hello', n: 1 })
    play(shards, [one, two], 30, [50])
    const hash = shards.core.lifecycle.stop().hash
    const tick = shards.core.match.tick
    const x = [...before.world.walker].map((walker) => walker.x)
    const core = takeOver(shards)
    expect(shards.replica.hash()).toBe(hash)
    expect([core.match.tick, core.match.listing]).toEqual([tick, { attributes: { mode: 'duel' } }])
    const after = room(second)
    expect([...after.world.walker].map((walker) => walker.x)).toEqual(x)
    expect(after.attributes).toMatchObject({ map: 'hills' })
    expect(after.options).toEqual({ mode: 'duel' })
    expect(after.players.get(2)?.attributes).toEqual({ name: 'Bo', points: 3 })
    const again = shards.resume(one)
    expect(again.welcome).toMatchObject({
      resumed: true,
      tick,
      epoch: SECOND,
      seat: 1,
      heard: 1,
      attributes: { map: 'hills' },
    })
    expect(again.of('msg')).toEqual([])
    shards.run(2_500)
    expect(after.attributes).toMatchObject({ round: 7 })
    expect(new Set(effects).size).toBe(1)
    expect(effects.length).toBeGreaterThan(1)
    expect(said).toEqual(['hello'])
    expect(shards.calls).toEqual(['create', 'join 1', 'join 2', 'restore', 'disconnect 2'])
  })

  it('waits until all connected players are back with their inputs, and moves tick zero by the outage', () => {
    const shards = twoShards()
    const { first, second } = shards
    const clients = [first.join(), first.join()]
    shards.run(0)
    play(shards, clients, 30)
    const [one, two] = clients as [RawClient, RawClient]
    const core = takeOver(shards, 700)
    const tick = core.match.tick
    const onOne = shards.resume(one)
    shards.run(100)
    expect(core.match.tick).toBe(tick)
    const onTwo = shards.resume(two)
    shards.run(20)
    expect(core.match.tick).toBe(tick)
    for (const client of [onOne, onTwo]) client.input(tick + 1, [0, 0])
    shards.run(50)
    expect(core.match.tick - tick).toBeGreaterThanOrEqual(2)
    expect(core.match.tick - tick).toBeLessThanOrEqual(4)
    const shiftedMs = (onTwo.of('notice').at(-1)?.epochMs ?? onTwo.welcome?.epochMs ?? 0) - (two.welcome?.epochMs ?? 0)
    expect(shiftedMs / TICK_MS).toBeCloseTo(Math.round(shiftedMs / TICK_MS), 5)
    expect(shiftedMs).toBeGreaterThan(810)
    expect(shiftedMs).toBeLessThan(860)
    // Clients must get the common time of the cluster, although the clock of the second shard differs from it.
    expect(Math.abs((onOne.welcome?.serverNowMs ?? 0) - first.scheduler.now())).toBeLessThan(200)
    const heads = onOne.heads.length
    shards.run(500)
    expect(onOne.heads[0]?.baselineTick).toBe(-1)
    expect(onOne.heads.length).toBeGreaterThan(heads)
    expect([...onOne.statuses, ...onTwo.statuses].every((status) => status === 'ok')).toBe(true)
    expect(shards.calls).toEqual(['create', 'join 1', 'join 2', 'restore'])
    expect(second.host.stats).toMatchObject({ players: 2, away: 0 })
  })

  it('does not wait long for the inputs of players who are back', () => {
    const shards = twoShards()
    const clients = [shards.first.join(), shards.first.join()]
    shards.run(0)
    play(shards, clients, 30)
    const core = takeOver(shards)
    const tick = core.match.tick
    for (const client of clients) shards.resume(client)
    shards.run(140)
    expect(core.match.tick).toBe(tick)
    shards.run(40)
    expect(core.match.tick).toBeGreaterThan(tick)
    expect(shards.second.host.stats).toMatchObject({ players: 2, away: 0 })
  })

  it('waits 300 ms for missing players, who then have the full grace time', () => {
    const shards = twoShards()
    const { first, second } = shards
    const clients = [first.join(), first.join()]
    shards.run(0)
    play(shards, clients, 30)
    const core = takeOver(shards)
    const tick = core.match.tick
    shards.run(295)
    expect(core.match.tick).toBe(tick)
    shards.run(50)
    expect(core.match.tick).toBeGreaterThan(tick)
    expect(second.host.stats).toMatchObject({ players: 2, away: 2 })
    shards.run(4_700)
    const again = shards.resume(clients[0] as RawClient)
    expect(again.welcome?.resumed).toBe(true)
    shards.run(1_000)
    expect(shards.calls).toEqual([
      'create',
      'join 1',
      'join 2',
      'restore',
      'disconnect 1',
      'disconnect 2',
      'reconnect 1',
      'leave 2',
    ])
  })

  it('keeps the seats of players who had just joined, and had sent no input yet, for the whole grace time', () => {
    const shards = twoShards()
    const client = shards.first.join()
    shards.run(0)
    takeOver(shards)
    shards.run(300 + 4_800)
    expect(shards.resume(client)).toMatchObject({ closed: undefined, welcome: { resumed: true, seat: 1 } })
    // A player who then leaves by itself, without ever having played, keeps its seat for a second only.
    shards.run(50)
    const [again] = [shards.resume(client)]
    again.link.close({ code: 'CONNECTION_LOST', message: 'gone' })
    shards.run(1_100)
    expect(shards.resume(again).closed?.code).toBe('RESUME_REFUSED')
  })

  it('frees the seat of a player who is removed while the room waits for it', () => {
    const shards = twoShards()
    const client = shards.first.join()
    shards.run(0)
    play(shards, [client], 5)
    takeOver(shards)
    const room = shards.room(shards.second)
    const player = room.players.get(1)
    room.call(() => {
      if (player !== undefined) room.kick(player, 'out')
    })
    expect(shards.resume(client).closed?.code).toBe('NOT_READY')
    shards.run(350)
    expect(shards.resume(client).closed?.code).toBe('KICKED')
    expect(shards.calls).toEqual(['create', 'join 1', 'restore', 'leave 1'])
  })

  it('frees the seats of bots that ran in the dead process at once, and does not wait for them', () => {
    const shards = twoShards()
    const { first, second } = shards
    const bots = [1, 2, 3].map(() => first.connect({}, undefined, true, { isBot: true }))
    for (const bot of bots) bot.hello({ room: 'main' })
    const client = first.join()
    shards.run(0)
    play(shards, [...bots, client], 30)
    const core = takeOver(shards)
    const tick = core.match.tick
    expect(second.host.bots.count('main')).toMatchObject({ people: 1, bots: 0 })
    const newcomer = second.connect()
    newcomer.hello({ room: 'main' })
    shards.resume(client).input(tick + 1, [0])
    shards.run(50)
    expect(core.match.tick).toBeGreaterThan(tick)
    expect(newcomer.welcome?.seat).toBe(1)
    expect(second.host.stats.players).toBe(2)
    expect(shards.calls.slice(5)).toEqual(['restore', 'leave 1', 'leave 2', 'leave 3', 'join 1'])
  })

  it('keeps the seat of a player who was already disconnected, and refuses a wrong resume token', () => {
    const shards = twoShards()
    const { first, second } = shards
    const clients = [first.join(), first.join()]
    shards.run(0)
    play(shards, clients, 30)
    const [one, two] = clients as [RawClient, RawClient]
    two.link.close({ code: 'CONNECTION_LOST', message: 'gone' })
    play(shards, [one], 10)
    takeOver(shards, 3_000)
    shards.resume(one)
    const wrong = shards.resume(two, { resume: `${two.welcome?.playerId}.${'0'.repeat(32)}` })
    expect(wrong.closed?.code).toBe('RESUME_REFUSED')
    shards.run(1_000)
    const again = shards.resume(two)
    shards.run(TICK_MS)
    expect(again.welcome).toMatchObject({ resumed: true, seat: 2 })
    // The inputs prove that the client has received its new resume token. So the old token becomes invalid.
    play(shards, [again], 5)
    expect(shards.resume(two).closed?.code).toBe('RESUME_REFUSED')
    expect(shards.calls).toEqual(['create', 'join 1', 'join 2', 'disconnect 2', 'restore', 'reconnect 2'])
    expect(second.host.stats.players).toBe(2)
  })

  it('counts each press once, whichever inputs arrived before the failure', { tags: ['long'] }, async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.integer({ min: 0, max: 2 }), { minLength: 20, maxLength: 60 }),
        fc.nat(15),
        (presses, lost) => {
          const shards = twoShards()
          const client = shards.first.join()
          shards.run(0)
          // Messages contain only the lowest bits of the press counter. Press so often that the other bits matter, too.
          for (let n = 0; n < 6; n++) {
            client.input(shards.first.nextTick(client), [10], [50])
            shards.run(TICK_MS)
          }
          presses.forEach((count, n) => {
            const tick = shards.first.nextTick(client)
            if (n < presses.length - lost) client.input(tick, [10], [count])
            else client.keepInput(tick, [10], [count])
            shards.run(TICK_MS)
          })
          const made = presses.reduce((sum, count) => sum + count, 300)
          const core = takeOver(shards)
          const again = shards.resume(client)
          again.sendAgain(core.match.tick - 12)
          shards.run(1_500)
          expect(again.closed).toBeUndefined()
          expect(shotsOf(shards, shards.second)).toEqual([made])
        },
      ),
      { numRuns: rounds(5, 15) },
    )
  })

  it('judges a view stamp from before the failure against exactly that snapshot', () => {
    const shards = twoShards()
    const { first, second, trace } = shards
    const [client, rival] = [first.join(), first.join()]
    shards.run(0)
    const x = new Map<number, number>()
    for (let n = 0; n < 60; n++) {
      play(shards, [client, rival], 1, [100])
      const target = shards.room(first).world.walker.ownedBy(2)
      trace.target = target?.id
      x.set(shards.core.match.tick, target?.x ?? 0)
    }
    const core = takeOver(shards)
    const tick = core.match.tick
    const again = shards.resume(client)
    shards.resume(rival).input(tick + 1, [100])
    const seen = tick - 9
    again.interpolationDelayMs = 100
    again.input(tick + 1, [100], [1], [seen, seen, 0])
    shards.run(200)
    expect(shotsOf(shards, second)).toEqual([1, 0])
    expect(shards.room(second).players.get(1)?.stats.clampedStamps).toBe(0)
    expect(trace.presses.map(({ tick: at, seen: there }) => [at, there])).toEqual([[tick + 1, x.get(seen)]])
    expect(new Set(x.values()).size).toBeGreaterThan(50)
  })

  it('sends exactly those messages again that the client did not receive', () => {
    const shards = twoShards({
      messages: { say: (room, player, { text }) => room.send(player, 'said', { text, seat: 1 }) },
    })
    const client = shards.first.join()
    shards.run(0)
    for (const text of ['a', 'b', 'c']) client.say('say', { text, n: 1 })
    play(shards, [client], 10)
    expect(client.of('msg')).toHaveLength(3)
    takeOver(shards)
    const again = shards.resume(client, { heard: 1 })
    // They wait for the room's first tick here.
    shards.run(400)
    expect(again.of('msg').map(({ v }) => v[0])).toEqual(['b', 'c'])
    expect(again.welcome?.heard).toBe(3)
  })

  it('is not restored from an incomplete replica, and nothing changes', () => {
    const shards = twoShards()
    shards.first.join()
    shards.run(0)
    const { second, replica } = shards
    const [seat] = [...replica.stateTables.of(SESSIONS).keys()]
    replica.stateTables.of(SESSIONS).delete(seat ?? 0)
    expect(() => takeOver(shards)).toThrow('cannot restore the room from its copy')
    expect(second.host.rooms.size).toBe(0)
    expect(second.host.stats.players).toBe(0)
  })
})

describe('a planned move', () => {
  /** Plays 60 ticks, with or without a planned move half way. Returns the hash of each tick. */
  function match(moves: boolean) {
    const hashes: number[] = []
    const shards = twoShards()
    const { first, second, replica } = shards
    let clients = [first.join(), first.join()]
    shards.run(0)
    const from = shards.core.match.tick
    let core = shards.core
    const step = (n: number): void => {
      for (const [at, client] of clients.entries())
        client.input(first.nextTick(client) + 2, [(n * 7) % 90], [n % (5 + at) === 0 ? 1 : 0])
      shards.run(TICK_MS)
      hashes.push(hashOf(core))
    }
    for (let n = 0; n < 60; n++) {
      step(n)
      if (!moves || n !== 30) continue
      second.host.runner.expectRoom('main', replica)
      const early = clients.map((client) => shards.resume(client, { prepare: true }))
      expect(early.map((client) => client.of('ready').length)).toEqual([1, 1])
      const stopped = core.lifecycle.stop()
      shards.run(0)
      expect([replica.tick, replica.hash()]).toEqual([stopped.tick, stopped.hash])
      core = second.host.runner.restoreRoom(
        'main',
        { epoch: SECOND, created: {}, standby: line() },
        replica,
        stopped.late,
      )
      first.host.runner.handOver('main', { url: 'ws://second', epoch: SECOND })
      first.run(1)
      expect(clients.map(({ closed }) => closed?.code)).toEqual(['MOVED', 'MOVED'])
      expect(early.map(({ welcome }) => welcome?.resumed)).toEqual([true, true])
      first.scheduler.runUntil(first.scheduler.now())
      clients = early
    }
    return { hashes, from, shards, clients, core }
  }

  it('computes every tick as if there had been no move, and no player is disconnected', () => {
    const still = match(false)
    const moved = match(true)
    expect(moved.core).not.toBe(moved.shards.core)
    expect(moved.core.match.tick).toBe(still.core.match.tick)
    expect(moved.hashes).toEqual(still.hashes)
    expect(new Set(still.hashes).size).toBeGreaterThan(50)
    expect(moved.shards.calls).toEqual(['create', 'join 1', 'join 2', 'restore'])
    expect(moved.clients.every((client) => client.closed === undefined)).toBe(true)
    expect(moved.clients.flatMap(({ statuses }) => statuses).every((status) => status === 'ok')).toBe(true)
    expect(moved.clients[0]?.heads.length).toBeGreaterThan(5)
    expect(moved.shards.first.host.rooms.size).toBe(0)
  })

  it('keeps the seats of players who had just joined, and cannot connect in advance, for the whole grace time', () => {
    const shards = twoShards()
    const { first, second, core, replica } = shards
    const client = first.join()
    shards.run(0)
    const stopped = core.lifecycle.stop()
    shards.run(0)
    second.host.runner.restoreRoom('main', { epoch: SECOND, created: {}, standby: line() }, replica, stopped.late)
    first.host.runner.dropRoom('main', { code: 'STALE_EPOCH', message: 'moved' })
    shards.run(4_800)
    expect(shards.resume(client)).toMatchObject({ closed: undefined, welcome: { resumed: true, seat: 1 } })
  })

  it('that takes long is given as the reason why the room is late, and not that the machine is busy', () => {
    const shards = twoShards()
    const { first, second, core, replica } = shards
    const client = first.join()
    shards.run(0)
    play(shards, [client], 20)
    second.host.runner.expectRoom('main', replica)
    shards.resume(client, { prepare: true })
    const { late } = core.lifecycle.stop()
    shards.run(150)
    second.host.runner.restoreRoom('main', { epoch: SECOND, created: {}, standby: line() }, replica, late)
    shards.run(100)
    const lines = second.lines.filter(({ event }) => event === 'timeline-shifted')
    expect(lines.map(({ message }) => message)).toEqual([expect.stringMatching(/normal after a move/)])
  })

  it('waits up to 300 ms for its players if none of them could connect in advance, and they miss nothing', () => {
    const shards = twoShards()
    const { first, second, core, replica } = shards
    const client = first.join()
    shards.run(0)
    play(shards, [client], 20)
    const stopped = core.lifecycle.stop()
    shards.run(0)
    const moved = second.host.runner.restoreRoom(
      'main',
      { epoch: SECOND, created: {}, standby: line() },
      replica,
      stopped.late,
    )
    first.host.runner.dropRoom('main', { code: 'STALE_EPOCH', message: 'moved' })
    shards.run(200)
    expect(moved.match.tick).toBe(stopped.tick)
    shards.resume(client).input(stopped.tick + 1, [0])
    shards.run(50)
    expect(moved.match.tick).toBeGreaterThan(stopped.tick)
    expect(shards.calls).toEqual(['create', 'join 1', 'restore'])
  })

  it('best stops the room right after a snapshot, which is sent even if it is not committed yet', () => {
    const shards = twoShards()
    const { first, core, standby } = shards
    const client = first.join()
    shards.run(0)
    play(shards, [client], 20)
    while (core.match.tick % 3 !== 1) play(shards, [client], 1)
    const tick = core.match.tick + 2
    const nowMs = (): number => core.time.nowMs()
    const inMs = core.lifecycle.bestStopMs(nowMs()) - nowMs()
    expect(inMs).toBeGreaterThan(TICK_MS)
    expect(inMs).toBeLessThan(2 * TICK_MS + 2)
    Object.assign(standby, { heldTick: core.match.tick })
    shards.run(inMs)
    expect([core.match.tick, core.lifecycle.bestStopMs(nowMs())]).toEqual([tick, nowMs()])
    expect(client.heads.at(-1)?.tick).toBe(tick - 3)
    core.lifecycle.stop()
    shards.run(1)
    expect([client.heads.at(-1)?.tick, client.behinds.at(-1), client.statuses.at(-1)]).toEqual([tick, 2, 'ok'])
    shards.run(6)
    expect(core.lifecycle.bestStopMs(nowMs()) - nowMs()).toBeGreaterThan(2 * TICK_MS)
    shards.run(100)
    expect(core.lifecycle.bestStopMs(nowMs()) - nowMs()).toBeCloseTo(2)
  })

  it('that fails lets the room continue here under a new epoch, and players resume without losing inputs', () => {
    const shards = twoShards()
    const { first, core } = shards
    const client = first.join()
    shards.run(0)
    play(shards, [client], 20)
    for (let n = 1; n <= 3; n++) client.input(first.nextTick(client) + n, [20], [1])
    shards.run(1)
    const { tick } = core.lifecycle.stop()
    shards.run(200)
    expect(core.match.tick).toBe(tick)
    core.lifecycle.stay(SECOND)
    first.run(1)
    expect(client.closed?.code).toBe('STALE_EPOCH')
    const again = first.connect()
    again.goOnAs(client)
    again.hello({ room: 'main', resume: client.welcome?.resume ?? '' })
    first.run(1)
    again.sendAgain(tick)
    expect(again.welcome).toMatchObject({ resumed: true, epoch: SECOND, tick })
    shards.run(500)
    expect(core.match.tick).toBeGreaterThan(tick + 20)
    expect(again.statuses.every((status) => status === 'ok')).toBe(true)
    expect(again.heads.length).toBeGreaterThan(3)
    expect(shotsOf(shards, first)).toEqual([3])
    expect(shards.calls).toEqual(['create', 'join 1'])
  })

  it('that fails closes the connection of a player who was removed just before it', () => {
    const shards = twoShards({ messages: { say: (room, player) => room.kick(player, 'out') } })
    const { first, core, standby } = shards
    const client = first.join()
    shards.run(0)
    play(shards, [client], 5)
    Object.assign(standby, { heldTick: core.match.tick })
    client.say('say', { text: '', n: 0 })
    play(shards, [client], 2)
    expect(client.closed).toBeUndefined()
    core.lifecycle.stop()
    core.lifecycle.stay(SECOND)
    shards.run(400)
    expect(client.closed).toBeDefined()
    expect(shards.calls).toEqual(['create', 'join 1', 'leave 1'])
  })

  it('is announced to players who join or resume meanwhile, until it is cancelled', () => {
    const shards = twoShards()
    const { first, core } = shards
    const one = first.join()
    shards.run(0)
    play(shards, [one], 5)
    core.notifier.announceMove('ws://second')
    first.run(1)
    one.link.close({ code: 'CONNECTION_LOST', message: 'gone' })
    const resumed = () => {
      const again = first.connect()
      again.goOnAs(one)
      again.hello({ room: 'main', resume: one.welcome?.resume ?? '' })
      first.run(20)
      return again
    }
    const urls = (client: RawClient) => client.of('moving').map(({ url }) => url)
    expect(urls(one)).toEqual(['ws://second'])
    const [again, two] = [resumed(), first.join()]
    expect([again, two].map(urls)).toEqual([['ws://second'], ['ws://second']])
    core.notifier.announceMove('')
    first.run(1)
    expect([again, two, first.join()].map(urls)).toEqual([['ws://second', ''], ['ws://second', ''], []])
    core.notifier.announceMove('ws://second')
    core.lifecycle.stop()
    core.lifecycle.stay(SECOND)
    expect(core.notifier.migrationUrl).toBe('')
  })

  it('sends a client that connected early all messages since then, and says with which number they begin', () => {
    const shards = twoShards({
      messages: { say: (room, player, { text }) => room.send(player, 'said', { text, seat: 1 }) },
    })
    const { first, second, core, replica } = shards
    const client = first.join()
    shards.run(0)
    client.say('say', { text: 'a', n: 1 })
    play(shards, [client], 5)
    second.host.runner.expectRoom('main', replica)
    const early = shards.resume(client, { prepare: true })
    for (const text of ['b', 'c']) client.say('say', { text, n: 1 })
    play(shards, [client], 5)
    client.say('say', { text: 'd', n: 1 })
    shards.run(1)
    const stopped = core.lifecycle.stop()
    shards.run(0)
    second.host.runner.restoreRoom('main', { epoch: SECOND, created: {}, standby: line() }, replica, stopped.late)
    first.host.runner.handOver('main', { url: 'ws://second', epoch: SECOND })
    shards.run(50)
    expect(client.of('msg').map(({ v }) => v[0])).toEqual(['a', 'b', 'c'])
    // The old shard stopped before it handled message `d`. The welcome says that three messages were handled. From this
    // the client knows that it must send `d` again.
    expect(early.welcome).toMatchObject({ said: 1, heard: 3 })
    early.say('say', { text: 'd', n: 1 })
    shards.run(50)
    expect(early.of('msg').map(({ v }) => v[0])).toEqual(['b', 'c', 'd'])
  })

  it('welcomes players before a standby has the room, without a new resume token, and confirms no waiting messages yet', () => {
    const shards = twoShards()
    const { first, second, core, replica } = shards
    const clients = [first.join(), first.join()]
    shards.run(0)
    play(shards, clients, 20)
    second.host.runner.expectRoom('main', replica)
    const [quiet, talker] = clients.map((client) => shards.resume(client, { prepare: true }))
    clients[1]?.say('say', { text: 'a', n: 1 })
    first.run(1)
    const stopped = core.lifecycle.stop()
    shards.run(0)
    const standby = { ...line(), heldTick: -1 }
    second.host.runner.restoreRoom('main', { epoch: SECOND, created: {}, standby }, replica, stopped.late)
    first.host.runner.handOver('main', { url: 'ws://second', epoch: SECOND })
    first.run(40)
    expect(quiet?.welcome).toMatchObject({ resumed: true, resume: '', graceMs: 5_000 })
    expect(talker?.welcome).toMatchObject({ resumed: true, resume: '', heard: 0 })
    expect([quiet, talker].map((client) => client?.heads.length)).toEqual([1, 1])
  })

  it('keeps the old resume token of an early client valid until the client acknowledges a frame of the new owner', () => {
    const shards = twoShards()
    const { first, second, core, replica } = shards
    const client = first.join()
    shards.run(0)
    play(shards, [client], 20)
    second.host.runner.expectRoom('main', replica)
    const early = shards.resume(client, { prepare: true })
    const stopped = core.lifecycle.stop()
    shards.run(0)
    second.host.runner.restoreRoom('main', { epoch: SECOND, created: {}, standby: line() }, replica, stopped.late)
    first.host.runner.handOver('main', { url: 'ws://second', epoch: SECOND })
    // The client sends this input before it receives the welcome. Then the link breaks, and the welcome is lost.
    early.input(first.nextTick(client), [0])
    first.run(2)
    early.link.close({ code: 'CONNECTION_LOST', message: 'gone' })
    first.run(50)
    const again = shards.resume(client)
    first.run(TICK_MS)
    expect([again.closed, again.welcome?.resumed]).toEqual([undefined, true])
  })

  it('admits early clients only to an expected room and with a valid token, and drops them if the room does not arrive', () => {
    const shards = twoShards()
    const { first, second, replica } = shards
    const client = first.join()
    shards.run(0)
    expect(shards.resume(client, { prepare: true }).closed?.code).toBe('NOT_READY')
    second.host.runner.expectRoom('main', replica)
    expect(shards.resume(client, { prepare: true, resume: `${client.welcome?.playerId}.bad` }).closed?.code).toBe(
      'RESUME_REFUSED',
    )
    const [early, twice] = [shards.resume(client, { prepare: true }), shards.resume(client, { prepare: true })]
    expect(early.closed?.code).toBe('REPLACED')
    // A player counts as arrived only when its inputs come here.
    expect(second.host.runner.arrived('main')).toBe(0)
    for (let n = 0; n < 100; n++) twice.input(first.nextTick(client), [0])
    shards.run(1)
    expect(second.host.runner.arrived('main')).toBe(1)
    second.host.runner.expectRoom('main', undefined)
    shards.run(1)
    expect(twice.closed?.code).toBe('NOT_READY')
    expect(second.host.runner.arrived('main')).toBe(0)
    second.host.runner.expectRoom('main', replica)
    const waits = shards.resume(client, { prepare: true })
    for (let n = 0; n < 21; n++) shards.run(500)
    expect(waits.closed?.code).toBe('NOT_READY')
  })
})

function hashOf({ match }: ServerRoom): number {
  return match.sim.world.hash()
}

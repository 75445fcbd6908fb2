/** Tests when a room with standbys sends messages and snapshots to its players. */
import { describe, expect, it } from 'vitest'
import { Commit } from '../../../src/room/match/commit.ts'
import { EPOCH, LOST, protectedRoom } from './standby-rig.ts'

describe('a room with standbys', () => {
  it('sends everything with its tick while it has no standby to wait for', () => {
    const { server, room, texts, tick } = protectedRoom()
    const client = server.join()
    server.play([client], 30)
    room().call(() => room().broadcast('said', { text: 'a', seat: 0 }))
    server.run(1)
    // A throw could still undo the tick.
    expect(texts(client)).toEqual([])
    tick()
    expect(texts(client)).toEqual(['a'])
    expect(client.behinds.length).toBeGreaterThan(5)
    expect(client.behinds.every((behind) => behind === 0)).toBe(true)
  })

  it('sends messages and attributes in order, once, and only after their tick is committed', () => {
    const { server, core, room, hold, texts, tick } = protectedRoom()
    const client = server.join()
    hold()
    const from = client.messages.length
    tick()
    const first = core.match.tick
    room().call(() => {
      room().broadcast('said', { text: 'a', seat: 0 })
      room().setAttributes({ round: 1 })
    })
    tick()
    room().call(() => {
      room().broadcast('said', { text: 'b', seat: 0 })
      room().setAttributes({ round: 2 })
    })
    tick(30)
    expect(client.messages.slice(from)).toEqual([])
    hold(first)
    tick()
    expect(client.messages.slice(from)).toEqual([])
    hold(first + 1)
    tick()
    expect(client.messages.slice(from).map(({ t }) => t)).toEqual(['msg', 'attr'])
    hold()
    tick(5)
    expect(texts(client)).toEqual(['a', 'b'])
    expect(client.messages.slice(from).map(({ t }) => t)).toEqual(['msg', 'attr', 'msg', 'attr'])
    expect(client.of('attr').at(-1)?.room).toEqual({ set: { round: 2 } })
  })

  it('counts the ticks that a rest has skipped as committed once the tick before them is', () => {
    const { core, line, hold, tick } = protectedRoom()
    const commit = new Commit(line)
    line.mayRest = true
    tick(20)
    const last = core.match.tick
    expect(line.records.at(-1)?.restsUntil).toBeGreaterThan(20)
    commit.continueAfter(last)
    commit.skipTo(20)
    hold(last - 1)
    expect(commit.loggedTick).toBe(last - 1)
    hold(last)
    expect(commit.loggedTick).toBe(20)
    commit.continueAfter(21)
    hold(21)
    expect(commit.loggedTick).toBe(21)
  })

  it('says in its keyframes that it rests, so that a restored room continues by the clock', () => {
    const { server, core, line, room, tick } = protectedRoom()
    line.mayRest = true
    tick(20)
    const replica = server.host.runner.openReplica(core.backup.keyframe('for-restart'))
    expect(replica.tick).toBeLessThan(10)
    replica.skipRest(server.scheduler.now())
    expect(replica.tick).toBe(room().tick)
  })

  it('wakes up when a standby needs each tick, and tells the others what it has skipped', () => {
    const { core, line, room, tick } = protectedRoom()
    line.mayRest = true
    tick(20)
    const [from, last, now] = [line.records.length, core.match.tick, room().tick]
    line.mayRest = false
    core.backup.mayRestChanged()
    tick(30)
    const [rest, ...later] = line.records.slice(from)
    expect(rest).toMatchObject({ tick: now, stillTicks: now - last })
    expect(later.length).toBeGreaterThan(20)
    expect(later.every((record, n) => record.tick === now + 1 + n && record.restsUntil === undefined)).toBe(true)
  })

  it('stops sending over a link that closes during a send, and drops what waits for it', () => {
    const { server, core, room, hold, tick } = protectedRoom()
    server.join()
    hold()
    tick()
    const [player] = core.seats.players
    if (player === undefined) throw new Error('there is no player in the room')
    room().call(() => {
      for (const text of ['a', 'b', 'c']) room().broadcast('said', { text, seat: 0 })
    })
    expect(player.connection.outbox?.bytes).toBeGreaterThan(0)
    let sent = 0
    const link = { ...player.connection.link, ordered: true, bufferedBytes: 0, close: () => {} }
    player.connection.link = {
      ...link,
      send: (lane) => {
        if (lane !== 'reliable') return
        sent++
        core.seats.leave(player, LOST)
      },
    }
    tick(2)
    hold()
    expect(sent).toBe(1)
    expect(player.connection.outbox?.bytes).toBe(0)
  })

  it('sends waiting messages first when the last standby is gone', () => {
    const { server, core, room, hold, line: stream, texts, tick } = protectedRoom()
    const client = server.join()
    hold()
    room().call(() => room().broadcast('said', { text: 'a', seat: 0 }))
    tick(3)
    stream.heldTick = Number.POSITIVE_INFINITY
    room().call(() => room().broadcast('said', { text: 'b', seat: 0 }))
    core.committed()
    room().call(() => room().broadcast('said', { text: 'c', seat: 0 }))
    tick()
    expect(texts(client)).toEqual(['a', 'b', 'c'])
  })

  it('sends notices and answers to pings at once, ahead of waiting game messages', () => {
    const { server, core, room, hold, line: stream } = protectedRoom()
    const client = server.join()
    hold()
    room().call(() => room().broadcast('said', { text: 'a', seat: 0 }))
    server.run(50)
    const from = client.messages.length
    client.control({ t: 'ping', id: 7 })
    stream.urls = ['ws://other']
    core.notifier.standbyChanged()
    core.notifier.announceMove('ws://third')
    core.notifier.serverStops(1000)
    server.run(20)
    expect(client.messages.slice(from)).toMatchObject([
      { t: 'standby', urls: ['ws://other'] },
      { t: 'moving', url: 'ws://third' },
      { t: 'notice', kind: 'stopping' },
      { t: 'pong', id: 7 },
    ])
  })

  it('stops delaying frames for a standby that is far behind', () => {
    const { server, core, hold } = protectedRoom()
    const client = server.join()
    server.play([client], 30)
    hold()
    // Returns for each new frame how many ticks it is behind the server.
    const lags = (ticks: number): number[] => {
      const seen: number[] = []
      for (let n = 0; n < ticks; n++) {
        const before = client.heads.length
        server.play([client], 1)
        if (client.heads.length > before) seen.push(core.match.tick - (client.heads.at(-1)?.tick ?? 0))
      }
      return seen
    }
    const waited = lags(8)
    lags(4)
    const alone = lags(30)
    expect([waited.length, alone.length]).toEqual([2, 10])
    expect(Math.max(...alone)).toBeLessThan(Math.min(...waited))
    expect(client.behinds.at(-1)).toBeGreaterThan(30)
    const { heads } = client
    expect(new Set(heads.map(({ tick }) => tick)).size).toBe(heads.length)
  })

  it('delays frames by less than a tick, then sends them with the number of uncommitted ticks', () => {
    const { server, core, hold, line: stream } = protectedRoom()
    const client = server.join()
    server.play([client], 30)
    hold()
    const committed = core.match.tick
    const from = client.heads.length
    server.play([client], 30, [60])
    const { heads, behinds, statuses } = client
    expect(heads.length - from).toBeGreaterThanOrEqual(9)
    for (let i = from; i < heads.length; i++) expect(behinds[i]).toBe((heads[i]?.tick ?? 0) - committed)
    expect(statuses.every((status) => status === 'ok')).toBe(true)
    // From here on, the standbys confirm each tick as soon as it has run.
    stream.heldTick = core.match.tick
    const after = heads.length
    for (let n = 0; n < 30; n++) {
      server.play([client], 1)
      hold()
    }
    server.run(5)
    expect(heads.length - after).toBeGreaterThanOrEqual(9)
    expect(behinds.slice(after + 1).every((behind) => behind === 0)).toBe(true)
    expect(new Set(heads.map((head) => head.tick)).size).toBe(heads.length)
    expect(statuses.every((status) => status === 'ok')).toBe(true)
  })

  it('reports 255 uncommitted ticks if there are more', () => {
    const { server, hold } = protectedRoom()
    const client = server.join()
    hold()
    server.play([client], 300, [127])
    expect(client.behinds.at(-1)).toBe(255)
  })

  it('delays a welcome until the standbys know its resume token, and frames until after the welcome', () => {
    const { server, core, hold } = protectedRoom()
    const first = server.join()
    server.play([first], 10)
    hold()
    first.link.close(LOST)
    const again = server.connect()
    again.hello({ resume: first.welcome?.resume })
    server.run(300)
    expect(again.messages).toEqual([])
    expect(again.heads).toEqual([])
    hold(core.match.tick - 1)
    server.run(60)
    expect(again.messages[0]).toMatchObject({ t: 'welcome', resumed: true, epoch: EPOCH })
    expect(again.heads.length).toBeGreaterThan(0)
    expect(again.heads[0]?.baselineTick).toBe(-1)
  })

  it('tells a client that it was kicked only after that tick is committed', () => {
    const { server, room, hold } = protectedRoom({
      messages: {
        say(of, player) {
          of.kick(player, 'Enough.')
        },
      },
    })
    const client = server.join()
    hold()
    client.say('say', { text: 'x', n: 1 })
    server.run(100)
    expect(client.of('bye')).toEqual([])
    expect(client.closed).toBeUndefined()
    expect(room().players.get(1)?.connected).toBe(false)
    hold()
    server.run(40)
    expect(client.of('bye')[0]).toMatchObject({ code: 'KICKED', message: 'Enough.' })
    expect(client.closed?.code).toBe('KICKED')
    expect(room().players.size).toBe(0)
  })

  it('tells clients that it ended only after that tick is committed, and runs no further tick', () => {
    const { server, core, room, hold, line: stream } = protectedRoom()
    const client = server.join()
    hold()
    room().call(() => room().close('Over.'))
    server.run(100)
    const ended = core.match.tick
    expect(stream.records.at(-1)?.tick).toBe(ended)
    expect(stream.notes().at(-1)).toEqual(['closing', 'Over.', 'due'])
    expect(client.of('bye')).toEqual([])
    hold(ended)
    server.run(100)
    expect([stream.notes().at(-1), client.of('bye')]).toEqual([['closing', 'Over.', 'ended'], []])
    hold(ended + 1)
    server.run(1)
    expect(client.of('bye')[0]).toMatchObject({ code: 'ROOM_CLOSED', message: 'Over.' })
    expect(server.host.rooms.size).toBe(0)
  })

  it('tells its standbys with its last tick that it ends because it is empty', () => {
    const { server, core, line: stream } = protectedRoom()
    server.run(1_200)
    expect(core.match.isOver).toBe(true)
    expect(stream.notes().at(-1)).toEqual(['closing', expect.stringContaining('it was empty'), 'ended'])
  })

  it('closes after about a second if no standby answers, but tells no client until one does', () => {
    const { server, room, hold } = protectedRoom()
    const client = server.join()
    hold()
    room().call(() => room().close('Over.'))
    server.run(1_200)
    expect([server.host.rooms.size, client.closed]).toEqual([0, undefined])
    hold(Number.POSITIVE_INFINITY)
    server.run(1)
    expect(client.closed?.code).toBe('ROOM_CLOSED')
  })

  it('limits the waiting messages: it drops the player with the most of them, who may resume', {
    tags: ['long'],
  }, () => {
    const burst = { size: 0 }
    const { server, room, hold, texts } = protectedRoom({
      onTick(of) {
        const loud = of.players.get(2)
        if (loud === undefined) return
        for (let n = 0; n < burst.size; n++) of.send(loud, 'said', { text: `${n}`.padEnd(40, '.'), seat: 0 })
        burst.size = 0
      },
    })
    const [one, two] = [server.join(), server.join()]
    const loud = room().players.get(2)
    hold()
    burst.size = 40_000
    server.run(20)
    room().call(() => room().broadcast('said', { text: 'last', seat: 0 }))
    server.run(40)
    expect(two.closed?.code).toBe('TOO_SLOW')
    expect(one.closed).toBeUndefined()
    const again = server.connect()
    again.hello({ resume: two.welcome?.resume, heard: 0 })
    server.run(40)
    hold()
    server.run(40)
    expect(texts(one)).toEqual(['last'])
    expect(again.welcome?.resumed).toBe(true)
    expect(texts(again)).toHaveLength(4_096)
    expect(texts(again).at(-1)).toBe('last')
    expect(loud?.stats.lostMessages).toBe(40_001 - 4_096)
  })

  it('sends nothing without a lease, even if the tick is committed', () => {
    const lease = { held: true }
    const { server, room, hold, texts } = protectedRoom({}, { mayAct: () => lease.held })
    const client = server.join()
    hold()
    room().call(() => room().broadcast('said', { text: 'a', seat: 0 }))
    server.run(20)
    lease.held = false
    hold()
    server.run(60)
    expect(texts(client)).toEqual([])
    lease.held = true
    server.run(60)
    expect(texts(client)).toEqual(['a'])
  })

  it('shows spectators only committed ticks', () => {
    const { server, core, room, hold, texts } = protectedRoom({}, { spectators: { minDelayMs: 0, maxDelayMs: 0 } })
    const player = server.join()
    const spectator = server.connect()
    spectator.hello({ room: 'main', spectate: 0 })
    server.play([player], 30)
    hold()
    const committed = core.match.tick
    room().call(() => room().broadcast('said', { text: 'a', seat: 0 }))
    server.play([player], 30)
    expect(spectator.heads.at(-1)?.tick).toBeLessThanOrEqual(committed)
    expect(texts(spectator)).toEqual([])
    hold()
    server.run(5)
    expect(texts(spectator)).toEqual(['a'])
    expect(spectator.heads.at(-1)?.tick).toBeGreaterThan(committed)
    expect(spectator.behinds.every((behind) => behind === 0)).toBe(true)
  })

  it('tells clients the cluster time, not the time of the shard', () => {
    const { server, line: stream } = protectedRoom({}, {}, 50_000)
    const client = server.join()
    client.control({ t: 'ping', id: 1 })
    server.run(1)
    const { epochMs: tickZeroMs = 0, serverNowMs = 0 } = client.welcome ?? {}
    expect(tickZeroMs).toBeGreaterThan(49_000)
    expect(serverNowMs).toBeGreaterThan(50_000)
    expect(client.of('pong')[0]?.serverMs).toBeCloseTo(server.scheduler.now() + 50_000, -1)
    expect(stream.records.length).toBeGreaterThan(0)
  })
})

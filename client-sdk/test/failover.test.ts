/**
 * The shard that runs a room dies, and another shard continues the room from a few ticks earlier. The player must
 * notice no more than a pause.
 */
import { describe, expect, it } from 'vitest'
import { rounds } from '../../scripts/rigs/rounds.ts'
import type { Room } from '../src/index.ts'
import type { Pond } from './pond-game.ts'
import { A, B, PondShards, SECOND } from './pond-shards.ts'

/** How far the boat moves in one display frame at most. */
const STEP = 60 / 60 + 0.1

describe('a room whose shard dies', () => {
  it.each([
    ['a WebSocket', true, 0],
    ['datagrams', false, 2],
    ['datagrams', false, -2],
  ])(
    'continues from the last committed tick, over %s: nothing jumps, no clock runs backwards, each press and message counts once',
    { tags: ['long'] },
    async (_name, ordered, clockErrorMs) => {
      const lab = new PondShards([B], clockErrorMs)
      const room = await lab.play({}, { ordered })
      lab.a.behind = 1
      room.send('say', { words: 'before' })
      await lab.run(500)
      room.press('fire')
      room.send('say', { words: 'lost' })
      await lab.run(30)
      const { ownCorrections, corrections } = room.stats
      const committedTick = lab.a.tick - 3
      lab.a.die()
      await lab.run(100)
      room.send('say', { words: 'meanwhile' })
      expect(lab.dials.slice(1).map(({ url }) => url)).toEqual([A, B])
      await lab.run(400)
      expect(lab.b.hellos[0]).toMatchObject({ resume: expect.any(String), heard: 0, epoch: [7, 3, 1] })
      expect(lab.stalls.map(({ kind }) => kind)).toEqual(['waiting'])
      lab.b.goOnFrom(lab.a, committedTick, SECOND, 100)
      await lab.run(3_000)
      expect(lab.states.at(-1)?.state).toBe('connected')
      expect(lab.stalls.map(({ kind }) => kind)).toEqual(['waiting', 'resynced'])
      expect({ url: room.url, ...room.stats }).toMatchObject({
        url: B,
        failovers: 1,
        moves: 0,
        ownCorrections,
        corrections,
      })
      const { max, minX, minTick, minView } = lab.steps()
      expect(max).toBeLessThan(STEP)
      expect(Math.min(minX, minTick, minView)).toBeGreaterThanOrEqual(0)
      const player = lab.b.players[0]
      expect(player?.applied[0]).toBe(1)
      expect(player?.late).toBe(0)
      expect(lab.events).toEqual(['predicted'])
      const said = [lab.a, lab.b].map((shard) =>
        (shard.players[0]?.messages ?? []).filter(({ t }) => t === 'msg').map(({ v }) => (v as unknown[])[0]),
      )
      expect(said).toEqual([['before'], ['lost', 'meanwhile']])
    },
  )

  it('plays each effect once, whether or not the old shard had already reported it', { tags: ['long'] }, async () => {
    for (let beforeMs = 0; beforeMs <= 300; beforeMs += rounds(60, 20)) {
      const lab = new PondShards()
      const room = await lab.play()
      lab.a.behind = 6
      await lab.run(500)
      room.press('fire')
      await lab.run(beforeMs)
      lab.a.die()
      await lab.run(300)
      lab.b.goOnFrom(lab.a, lab.a.tick - 6, SECOND, 100)
      await lab.run(2_000)
      const { applied, late } = lab.b.players[0] ?? {}
      expect({ beforeMs, events: lab.events, applied: applied?.[0], late }).toEqual({
        beforeMs,
        events: ['predicted'],
        applied: 1,
        late: 0,
      })
    }
  })

  it('makes the client drop uncommitted frames and events, and send its inputs from the committed tick on', async () => {
    const lab = new PondShards()
    const room = await lab.play()
    lab.a.behind = 6
    await lab.run(500)
    lab.a.die()
    await lab.run(300)
    const committedTick = lab.a.tick - 6
    expect(room.client.snapshots.newestTick).toBeGreaterThan(committedTick)
    expect(room.client.events?.committedTick).toBeLessThanOrEqual(committedTick)
    lab.b.goOnFrom(lab.a, committedTick, SECOND, 120)
    await lab.run(70)
    const { client } = room
    expect(Math.max(client.snapshots.newestTick, client.display.playback.newestTick, client.counts.newestHead)).toBe(
      committedTick,
    )
    await lab.run(200)
    expect(client.snapshots.newestTick).toBeGreaterThan(committedTick)
    expect(Math.min(...(lab.b.players[0]?.inputs ?? []).map(({ tick }) => tick))).toBe(committedTick + 1)
  })

  it("shows the new shard's snapshot in `debug.server`, even if the old shard sent one of the same tick", async () => {
    const lab = new PondShards()
    const room = await lab.play()
    const { snapshots } = room.client
    const newestY = () => (room as unknown as Room<Pond>).debug.server.boat.ownedBy(room.seat)?.y
    lab.a.behind = 6
    await lab.run(500)
    lab.a.die()
    await lab.run(300)
    const lostTick = snapshots.newestTick
    expect(newestY()).not.toBe(77)
    lab.b.will = (sim) => {
      const boat = sim.world.byName.boat?.viewAt(0)
      if (boat !== undefined) Object.assign(boat, { y: 77 })
    }
    lab.b.goOnFrom(lab.a, lab.a.tick - 6, SECOND, 120)
    await lab.run(70)
    expect(snapshots.newestTick).toBeLessThan(lostTick)
    for (let ms = 0; ms < 1_000 && snapshots.newestTick < lostTick; ms++) await lab.run(1)
    expect({ tick: snapshots.newestTick, y: newestY() }).toEqual({ tick: lostTick, y: 77 })
  })

  it('dials at once if the next shard dies soon after it took over', async () => {
    const lab = new PondShards()
    await lab.play()
    lab.a.die()
    await lab.run(1_000)
    lab.b.goOnFrom(lab.a, lab.a.tick, SECOND, 0)
    await lab.run(1_000)
    expect(lab.states.at(-1)?.state).toBe('connected')
    const before = lab.states.length
    lab.b.die()
    await lab.run(100)
    expect(lab.states[before]).toMatchObject({ state: 'reconnecting', attempt: 1, waitMs: 0 })
  })

  it('can continue even after three seconds', async () => {
    const lab = new PondShards()
    const room = await lab.play()
    lab.a.die()
    await lab.run(3_000)
    lab.b.goOnFrom(lab.a, lab.a.tick, SECOND, 0)
    await lab.run(1_500)
    expect(lab.states.at(-1)?.state).toBe('connected')
    expect(lab.steps().minView).toBeGreaterThanOrEqual(0)
    expect(lab.steps().max).toBeLessThan(STEP)
    expect(room.stats.serverTick).toBeGreaterThan(lab.b.tick - 8)
    // The client simulates ahead of the new shard, as it did before the failure.
    expect(room.stats.predictedTick).toBeGreaterThan(lab.b.tick)
  })

  it('without closing its links is looked for on the standby after a second of silence, and its late messages are ignored', async () => {
    const lab = new PondShards()
    const room = await lab.play()
    const old = lab.dials[0]?.link
    if (old === undefined) throw new Error('the client has not dialled')
    lab.unreachable.add(A)
    old.dead = true
    const { tick } = lab.a
    await lab.run(300)
    expect(lab.stalls.map(({ kind }) => kind)).toEqual(['waiting'])
    await lab.run(600)
    expect({ states: lab.states, dials: lab.dials.length }).toEqual({ states: [], dials: 1 })
    await lab.run(300)
    expect(lab.dials.slice(1).map(({ url }) => url)).toEqual([A, B])
    lab.b.goOnFrom(lab.a, tick, SECOND, 50)
    await lab.run(200)
    old.dead = false
    await lab.run(2_000)
    expect({ url: room.url, failovers: room.stats.failovers }).toEqual({ url: B, failovers: 1 })
    expect(lab.steps().max).toBeLessThan(STEP)
    expect(lab.dials).toHaveLength(3)
  })

  it('stays on its shard if that was only unreachable for a moment', { tags: ['long'] }, async () => {
    const lab = new PondShards()
    const room = await lab.play()
    const old = lab.dials[0]?.link
    if (old === undefined) throw new Error('the client has not dialled')
    lab.unreachable.add(A)
    old.dead = true
    await lab.run(1_300)
    old.dead = false
    await lab.run(4_000)
    expect({ url: room.url, reconnects: room.stats.reconnects }).toEqual({ url: A, reconnects: 0 })
    expect(lab.states).toEqual([])
    expect(lab.dials.map(({ link }) => link.closedWith)).toEqual([undefined, undefined, 'CONNECTION_LOST'])
  })

  it.each([
    [4_000, {}],
    [6_000, { silenceMs: 6_000 }],
  ])('counts as lost after %i ms of silence, with the options %o', { tags: ['long'] }, async (silenceMs, options) => {
    const lab = new PondShards()
    await lab.play(options)
    const dialsToA = () => lab.dials.filter(({ url }) => url === A).length
    lab.unreachable.add(A)
    for (const { link } of lab.dials) link.dead = true
    await lab.run(silenceMs - 100)
    expect([lab.states, dialsToA()]).toEqual([[], 2])
    await lab.run(200)
    expect([lab.states, dialsToA()]).toMatchObject([[{ state: 'reconnecting', waitMs: 0 }], 3])
  })

  it('is dialled at once if its link closes while the standby is asked', async () => {
    const lab = new PondShards()
    await lab.play()
    lab.unreachable.add(A)
    const old = lab.dials[0]?.link
    for (const { link } of lab.dials) link.dead = true
    await lab.run(1_300)
    old?.breakOff()
    await lab.run(20)
    expect(lab.dials.map(({ url }) => url)).toEqual([A, A, B, A])
    expect(lab.states[0]?.state).toBe('reconnecting')
  })

  it('is looked for later each time that its shard turns out to be only slow', { tags: ['long'] }, async () => {
    const lab = new PondShards()
    await lab.play()
    const old = lab.dials[0]?.link
    if (old === undefined) throw new Error('the client has not dialled')
    for (let n = 0; n < 10; n++) {
      old.dead = true
      await lab.run(1_300)
      old.dead = false
      await lab.run(200)
    }
    expect(lab.dials.length).toBeLessThanOrEqual(1 + 5)
  })

  it('is not looked for only because the page was too busy to read its link', async () => {
    const lab = new PondShards()
    await lab.play()
    const old = lab.dials[0]?.link
    if (old === undefined) throw new Error('the client has not dialled')
    lab.host.frozenUntilMs = lab.scheduler.now() + 1_200
    old.dead = true
    await lab.run(1_250)
    old.dead = false
    await lab.run(500)
    expect(lab.dials).toHaveLength(1)
  })

  it('is looked for at each address independently: a refusal at one does not stop the attempts at others', async () => {
    const lab = new PondShards()
    const room = await lab.play()
    lab.b.refusals.push('NOT_READY', 'NOT_READY')
    lab.a.die()
    lab.unreachable.add(A)
    await lab.run(1_000)
    const times = lab.dials.filter(({ url }) => url === B).map(({ atMs }) => atMs)
    expect(times).toHaveLength(3)
    // 80 ms to connect, plus a wait of 50 to 100 ms before the second attempt and of 100 to 200 ms before the third.
    expect((times[1] ?? 0) - (times[0] ?? 0)).toBeGreaterThanOrEqual(130)
    expect((times[1] ?? 0) - (times[0] ?? 0)).toBeLessThanOrEqual(190)
    expect((times[2] ?? 0) - (times[1] ?? 0)).toBeLessThanOrEqual(290)
    expect(room.open).toBe(true)
    lab.b.goOnFrom(lab.a, lab.a.tick, SECOND, 100)
    await lab.run(300)
    expect(room.url).toBe(B)
  })

  it('ends for the client if all addresses refuse it', async () => {
    const lab = new PondShards()
    const room = await lab.play()
    let code = ''
    room.onClose((reason) => {
      code = reason.code
    })
    lab.b.refusals.push('ROOM_LOST')
    lab.a.refusals.push('ROOM_LOST')
    lab.a.die()
    await lab.run(1_000)
    expect(code).toBe('ROOM_LOST')
  })

  it('without a standby is looked for at one address at a time, and the page is not told of a stall at first', async () => {
    const lab = new PondShards([])
    await lab.play()
    lab.unreachable.add(A)
    lab.a.die()
    await lab.run(600)
    expect({ dials: lab.dials.length, stalls: lab.stalls }).toEqual({ dials: 2, stalls: [] })
  })
})

it('a slow connection does not count as silent: neither a long delay nor rare snapshots cause a stall', {
  tags: ['long'],
}, async () => {
  for (const path of [{ up: { delayMs: 300 }, down: { delayMs: 300 } }, { thinned: true }]) {
    const lab = new PondShards()
    const room = await lab.play({}, path)
    const player = lab.a.players[0]
    if (player === undefined) throw new Error('there is no player in the room')
    if ('thinned' in path) {
      // Snapshots become rarer and rarer, as on a congested path.
      for (let n = 0; n < 40; n++) {
        player.muted = n % (n < 10 ? 2 : n < 20 ? 4 : 8) !== 0
        await lab.run(50)
      }
      for (let n = 0; n < 80; n++) {
        player.muted = n % 8 !== 0
        await lab.run(50)
      }
    } else await lab.run(3_000)
    expect({ stalls: lab.stalls, states: lab.states, stood: room.stats.stalls }).toEqual({
      stalls: [],
      states: [],
      stood: 0,
    })
  }
})

describe('a room that moves to another shard', () => {
  async function moves(prepare: boolean, clockErrorMs = 0, ordered = true) {
    const lab = new PondShards([B], clockErrorMs)
    const room = await lab.play({}, { ordered })
    const presses = { made: 0 }
    const press = () => {
      room.press('fire')
      presses.made++
    }
    if (prepare) lab.a.players[0]?.tell({ t: 'moving', url: B })
    for (let n = 0; n < 10; n++) {
      press()
      await lab.run(50)
    }
    return { lab, room, press, presses }
  }

  it.each([
    ['a WebSocket', 0, true],
    ['a WebSocket', 2, true],
    ['a WebSocket', -2, true],
    ['datagrams', 2, false],
  ])(
    'keeps its player without a stall, a jump or a late input over %s, because the client connects to the new shard in advance',
    { tags: ['long'] },
    async (_name, clockErrorMs, ordered) => {
      const { lab, room, press, presses } = await moves(true, clockErrorMs, ordered)
      expect(lab.b.waiting).toHaveLength(1)
      expect(lab.b.early.length).toBeGreaterThan(15)
      expect(lab.b.waiting[0]?.hello).toMatchObject({ prepare: true, resume: expect.any(String), heard: 0 })
      const { ownCorrections, corrections, starvedFrames } = room.stats
      const appliedByA = lab.a.players[0]?.applied[0] ?? 0
      lab.a.stopped = true
      lab.a.owns = false
      lab.b.goOnFrom(lab.a, lab.a.tick, SECOND)
      lab.b.tickZeroMs += clockErrorMs
      for (let n = 0; n < 10; n++) {
        press()
        await lab.run(50)
      }
      await lab.run(1_000)
      expect({ states: lab.states, stalls: lab.stalls, url: room.url, dials: lab.dials.length }).toEqual({
        states: [],
        stalls: [],
        url: B,
        dials: 2,
      })
      expect(room.stats).toMatchObject({ moves: 1, failovers: 0, ownCorrections, corrections, starvedFrames })
      const player = lab.b.players[0]
      expect({ late: player?.late, applied: player?.applied[0] }).toEqual({ late: 0, applied: presses.made })
      expect(appliedByA).toBeLessThan(presses.made)
      const { max, minX, minTick, minView } = lab.steps()
      expect(max).toBeLessThan(STEP)
      expect(Math.min(minX, minTick, minView)).toBeGreaterThanOrEqual(0)
      // The client closed the old link without leaving the room.
      expect(lab.dials[0]?.link.closedWith).toBe('REPLACED')
      expect(lab.a.players[0]?.messages.some(({ t }) => t === 'leave')).toBe(false)
    },
  )

  it('keeps its player even if the old shard closes the link first', async () => {
    const { lab, room } = await moves(true)
    lab.a.die()
    await lab.run(60)
    lab.b.goOnFrom(lab.a, lab.a.tick, SECOND)
    await lab.run(1_000)
    expect({ states: lab.states, url: room.url, dials: lab.dials.length }).toEqual({ states: [], url: B, dials: 2 })
  })

  it('is dialled again if the old shard dies before the move is complete', async () => {
    const { lab, room } = await moves(true)
    lab.a.die()
    await lab.run(600)
    expect(lab.states.at(-1)?.state).toBe('reconnecting')
    expect(lab.dials.slice(2).map(({ url }) => url)).toContain(B)
    lab.b.waiting.shift()
    lab.b.goOnFrom(lab.a, lab.a.tick, SECOND, 50)
    await lab.run(1_000)
    expect({ state: lab.states.at(-1)?.state, url: room.url }).toEqual({ state: 'connected', url: B })
  })

  it('is followed at once if the move was not announced, and the page is told of no disconnect', async () => {
    const { lab, room, presses } = await moves(false)
    lab.a.stopped = true
    lab.a.owns = false
    lab.b.goOnFrom(lab.a, lab.a.tick, SECOND)
    lab.a.players[0]?.tell({ t: 'moved', url: B, room: 'main', epoch: SECOND })
    await lab.run(2_000)
    expect({ states: lab.states, url: room.url, moves: room.stats.moves }).toEqual({ states: [], url: B, moves: 1 })
    expect(lab.dials.map(({ url }) => url)).toEqual([A, B])
    expect(lab.b.players[0]?.applied[0]).toBe(presses.made)
    expect(new Set(lab.events)).toEqual(new Set(['predicted']))
  })

  it('ends the wait of a page that had already given up its silent link', async () => {
    const { lab, room } = await moves(false)
    const old = lab.dials[0]?.link
    if (old === undefined) throw new Error('the client has not dialled')
    lab.a.stopped = true
    lab.a.owns = false
    lab.unreachable.add(A).add(B)
    old.dead = true
    await lab.run(4_200)
    expect(room.connection.state).toBe('reconnecting')
    old.dead = false
    lab.unreachable.delete(B)
    lab.b.goOnFrom(lab.a, lab.a.tick, SECOND)
    lab.a.players[0]?.tell({ t: 'moved', url: B, room: 'main', epoch: SECOND })
    await lab.run(3_000)
    expect({ state: room.connection.state, url: room.url }).toEqual({ state: 'connected', url: B })
  })

  it('is resumed at once if the move fails and the old shard continues the room under a new epoch', async () => {
    const { lab, room, press, presses } = await moves(true)
    lab.a.epoch = SECOND
    for (const { link } of lab.a.players) link.close({ code: 'STALE_EPOCH', message: '' })
    for (let n = 0; n < 10; n++) {
      press()
      await lab.run(50)
    }
    await lab.run(1_000)
    expect({ states: lab.states, stalls: lab.stalls, url: room.url }).toEqual({ states: [], stalls: [], url: A })
    expect(room.stats).toMatchObject({ moves: 0, failovers: 0, reconnects: 1 })
    expect(lab.a.players.map(({ applied }) => applied[0])).toContain(presses.made)
  })

  it('stays where it is if the move is cancelled, and the client closes the link to the new shard', {
    tags: ['long'],
  }, async () => {
    for (const end of ['told', 'hung up'] as const) {
      const { lab, room } = await moves(true)
      if (end === 'told') lab.a.players[0]?.tell({ t: 'moving', url: '' })
      else lab.b.die()
      await lab.run(200)
      const early = lab.b.early.length
      await lab.run(1_000)
      expect({ states: lab.states, url: room.url, early: lab.b.early.length, dials: lab.dials.length }).toEqual({
        states: [],
        url: A,
        early,
        dials: 2,
      })
      expect(lab.dials[1]?.link.closedWith).toBe('CONNECTION_LOST')
    }
  })
})

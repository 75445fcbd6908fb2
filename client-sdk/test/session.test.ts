import { NetError } from '@tickmesh/shared'
import { describe, expect, it } from 'vitest'
import type { ConnectionState } from '../src/index.ts'
import { type DialFate, PondLab, type PondOptions } from './pond-lab.ts'

const GRACE_MS = 20_000

async function resumable(fate: NonNullable<PondOptions['fate']>, options: PondOptions = {}, graceMs = GRACE_MS) {
  const lab = new PondLab({ graceMs, roomAttributes: { wind: 1 } })
  const client = await lab.join({ fate, ...options })
  const states: ConnectionState[] = []
  const closed: string[] = []
  client.room.onConnection((state) => states.push(state))
  client.room.onClose(({ code }) => closed.push(code))
  await lab.run(1_000)
  return { lab, ...client, states, closed, breakLink: () => client.player.link.close(LOST) }
}

const LOST = { code: 'CONNECTION_LOST', message: 'cut' } as const
const always = (fate: DialFate) => () => fate

describe('a lost link', () => {
  it('is replaced at once, and the same player continues in the same room', async () => {
    const { lab, room, player, states, closed, dials, breakLink } = await resumable(always('ordered'))
    const heard: string[] = []
    room.onAttributes(() => heard.push(`wind ${room.attributes.wind}`))
    room.onPlayers(() => heard.push(`players ${room.players.size}`))
    const { attributes, players } = room
    const { secret } = player
    breakLink()
    await lab.run(41)
    expect(room.connection).toMatchObject({ state: 'reconnecting', reason: LOST, attempt: 1, waitMs: 0 })
    await lab.run(400)
    expect(states.map(({ state }) => state)).toEqual(['reconnecting', 'connected'])
    expect(lab.server.hellos[1]).toMatchObject({ t: 'hello', create: false, resume: secret })
    expect(lab.server.hellos[1]).not.toHaveProperty('options')
    expect(player.secret).not.toBe(secret)
    expect({ players: lab.server.players.length, dials: dials.length, seat: room.seat }).toEqual({
      players: 1,
      dials: 1,
      seat: 1,
    })
    expect(room.attributes).toBe(attributes)
    expect(room.players).toBe(players)
    expect(heard).toEqual([])
    expect(room.stats).toMatchObject({ reconnects: 1, link: 'websocket', stalls: 0 })
    const { rollbacks } = room.stats
    room.press('fire')
    await lab.run(1_000)
    expect({ closed, open: room.open, rollbacks: room.stats.rollbacks }).toEqual({ closed: [], open: true, rollbacks })
    expect(player.applied[0]).toBe(1)
  })

  it('is replaced with growing random waits, one attempt at a time, until the seat is gone', async () => {
    const { lab, states, closed, dials, breakLink } = await resumable(({ attempt }) =>
      attempt === 2 ? 'hangs' : 'fails',
    )
    const from = lab.scheduler.now() + 40
    breakLink()
    await lab.run(50_000)
    const waits = states.map(({ waitMs }) => waitMs)
    expect(waits[0]).toBe(0)
    waits.slice(1).forEach((waitMs, n) => {
      expect(waitMs).toBeGreaterThan(0)
      expect(waitMs).toBeLessThanOrEqual(Math.min(5_000, 250 * 2 ** n))
    })
    expect(Math.max(...waits.slice(6))).toBeGreaterThan(1_500)
    expect(new Set(waits).size).toBe(waits.length)
    expect(states.map(({ attempt }) => attempt)).toEqual(states.map((_, n) => n + 1))
    // The attempt that hung was aborted after five seconds. Only then did the next one start.
    const [hung, next] = dials.slice(2)
    expect(hung?.signal.aborted).toBe(true)
    expect((next?.atMs ?? 0) - (hung?.atMs ?? 0)).toBeGreaterThanOrEqual(5_000)
    expect(closed).toEqual(['CONNECTION_LOST'])
    const lastMs = (dials.at(-1)?.atMs ?? 0) - from
    expect(lastMs).toBeGreaterThan(GRACE_MS)
    expect(lastMs).toBeLessThanOrEqual(GRACE_MS + 20_000)
    expect(lab.server.players).toHaveLength(0)
  })

  it('is replaced for as long as the server may keep the seat, which notices the loss much later', async () => {
    let fate: DialFate = 'fails'
    const { lab, room, link, player, closed } = await resumable(() => fate, {}, 15_000)
    link.dead = true
    await lab.run(15_000)
    player.link.close(LOST)
    await lab.run(9_500)
    fate = 'ordered'
    await lab.run(5_500)
    expect({ closed, state: room.connection.state, same: player.resumes }).toEqual({
      closed: [],
      state: 'connected',
      same: 1,
    })
  })

  it('is replaced with the same waits if the random numbers are the same', async () => {
    const run = async () => {
      const { lab, states, breakLink } = await resumable(always('fails'))
      breakLink()
      await lab.run(10_000)
      return states.map(({ waitMs }) => waitMs)
    }
    expect(await run()).toEqual(await run())
  })

  it('ends the room at once if the server refuses the resume token', async () => {
    const { lab, player, closed, dials, breakLink } = await resumable(always('ordered'))
    player.secret = 'another'
    breakLink()
    await lab.run(500)
    expect({ closed, dials: dials.length }).toEqual({ closed: ['RESUME_REFUSED'], dials: 1 })
  })

  it('ends the room at once if there is no resume token or the reason is final', async () => {
    for (const [graceMs, code] of [
      [0, 'CONNECTION_LOST'],
      [GRACE_MS, 'KICKED'],
      [GRACE_MS, 'SERVER_STOPPING'],
    ] as const) {
      const { lab, player, closed, dials } = await resumable(always('ordered'), {}, graceMs)
      player.link.close({ code, message: '' })
      await lab.run(500)
      expect({ closed, dials: dials.length }).toEqual({ closed: [code], dials: 0 })
    }
  })

  it('is not replaced any more after leave(), whatever the attempt is doing', async () => {
    for (const [fate, afterMs] of [
      ['fails', 3_000],
      ['hangs', 3_000],
      ['silent', 3_000],
      ['ordered', 60],
    ] as const) {
      const { lab, room, closed, dials, breakLink } = await resumable(always(fate))
      breakLink()
      await lab.run(40 + afterMs)
      expect(room.connection.state).toBe('reconnecting')
      const before = dials.length
      await room.leave()
      // An attempt hangs for five seconds at most, and the next one waits as long.
      await lab.run(11_000)
      expect({ closed, dials: dials.length, left: dials.at(-1)?.link?.closedWith ?? 'LEFT' }).toEqual({
        closed: ['LEFT'],
        dials: before,
        left: 'LEFT',
      })
    }
  })

  it('does not lose messages to the server: they are sent over the next link', async () => {
    let fate: DialFate = 'fails'
    const { lab, room, player, breakLink } = await resumable(() => fate)
    breakLink()
    await lab.run(100)
    for (let n = 0; n < 300; n++) room.send('say', { words: `${n}` })
    fate = 'ordered'
    await lab.run(3_000)
    const said = player.messages.filter(({ t }) => t === 'msg').map(({ v }) => (v as unknown[])[0])
    expect(said).toEqual(Array.from({ length: 300 }, (_, n) => `${n}`))
  })

  it('loses no input and no press, and late inputs after it do not change the lead', { tags: ['long'] }, async () => {
    for (const fate of ['ordered', 'datagrams'] as const) {
      const { lab, room, player, link, breakLink } = await resumable(always(fate))
      const { leadMs } = room.stats
      link.dead = true
      for (let n = 0; n < 3; n++) {
        room.press('fire')
        await lab.run(100)
      }
      link.dead = false
      breakLink()
      await lab.run(3_000)
      room.press('fire')
      await lab.run(500)
      const ticks = player.inputs.map(({ tick }) => tick)
      expect(new Set(ticks).size).toBe(ticks.length)
      expect(player.applied[0]).toBe(4)
      expect(player.allLate).toBeGreaterThan(10)
      expect(Math.abs(room.stats.leadMs - leadMs)).toBeLessThan(15)
    }
  })
})

describe('a silent link', () => {
  it('is replaced after a second, and what arrives over it later is ignored', async () => {
    const { lab, room, player, link, states, closed, dials } = await resumable(always('ordered'))
    const old = player.link
    link.dead = true
    await lab.run(900)
    expect(dials).toEqual([])
    await lab.run(400)
    expect({ states, reconnects: room.stats.reconnects }).toEqual({ states: [], reconnects: 1 })
    link.dead = false
    old.send('reliable', Uint8Array.from([9]))
    await lab.run(5_000)
    expect({ closed, dials: dials.length, players: lab.server.players.length }).toEqual({
      closed: [],
      dials: 1,
      players: 1,
    })
    expect(room.stats.serverTick).toBeGreaterThan(lab.server.tick - 10)
  })

  it('ends the room only after four seconds if the second connection is refused', async () => {
    const { lab, player, link, closed } = await resumable(always('ordered'))
    player.secret = 'another'
    link.dead = true
    await lab.run(3_800)
    expect(closed).toEqual([])
    await lab.run(500)
    expect(closed).toEqual(['RESUME_REFUSED'])
  })

  it('is kept if it works again before another one is open', { tags: ['long'] }, async () => {
    const { lab, room, link, states, dials } = await resumable(always('fails'))
    link.dead = true
    await lab.run(6_000)
    link.dead = false
    await lab.run(6_000)
    expect(states.at(-1)?.state).toBe('connected')
    expect(room.stats.reconnects).toBe(0)
    const { length } = dials
    await lab.run(5_000)
    expect(dials).toHaveLength(length)
    expect(room.open).toBe(true)
  })

  it('does not count as working because of what the server sent before it closed it', async () => {
    let fate: DialFate = 'fails'
    const { lab, room, player, link, states } = await resumable(() => fate)
    link.dead = true
    await lab.run(12_000)
    const tell = player.tell.bind(player)
    player.tell = (message) => 't' in message && message.t !== 'pong' && tell(message)
    link.dead = false
    await lab.run(200)
    expect(room.connection.state).toBe('reconnecting')
    fate = 'ordered'
    tell({ t: 'bye', code: 'TOO_SLOW', message: '' })
    player.link.close({ code: 'TOO_SLOW', message: '' })
    await lab.run(500)
    expect(states.map(({ state }) => state).indexOf('connected')).toBe(states.length - 1)
  })

  it('does not count as lost while answers to pings arrive', async () => {
    const { lab, player, states } = await resumable(always('ordered'))
    player.muted = true
    await lab.run(13_000)
    expect(states).toEqual([])
  })

  it('does not count as lost only because the page was frozen', async () => {
    const { lab, host, room, states, dials } = await resumable(always('ordered'))
    host.frozenUntilMs = lab.scheduler.now() + 10_000
    await lab.run(12_000)
    expect({ states, dials: dials.length }).toEqual({ states: [], dials: 0 })
    expect(Math.abs(room.debug.serverNowMs - lab.server.now())).toBeLessThan(2)
  })

  it('is replaced a second after the page was frozen, if nothing arrives', async () => {
    const { lab, host, link, room, states } = await resumable(always('ordered'))
    host.frozenUntilMs = lab.scheduler.now() + 10_000
    link.dead = true
    await lab.run(10_700)
    expect(states).toEqual([])
    await lab.run(1_000)
    expect(room.stats.reconnects).toBe(1)
    await lab.run(1_000)
    expect(Math.abs(room.debug.serverNowMs - lab.server.now())).toBeLessThan(2)
  })
})

describe('a client that is replaced', () => {
  it('by another tab leaves the room for good', async () => {
    const { lab, player, closed, dials } = await resumable(always('ordered'))
    player.tell({ t: 'bye', code: 'REPLACED', message: '' })
    player.link.close({ code: 'REPLACED', message: '' })
    await lab.run(500)
    expect({ closed, dials: dials.length }).toEqual({ closed: ['REPLACED'], dials: 0 })
  })

  it('by its own newer link tries again if that link got no welcome', { tags: ['long'] }, async () => {
    let welcomed = 0
    const lab = new PondLab({ graceMs: GRACE_MS })
    const { room, player, link, dials } = await lab.join({ fate: () => 'ordered' })
    const closed: string[] = []
    room.onClose(({ code }) => closed.push(code))
    const tell = player.tell.bind(player)
    player.tell = (message) => {
      // The first welcome gets lost, and with it the new resume token. So the client comes back with the old one.
      if ('resumed' in message && welcomed++ === 0) player.secret = lab.server.hellos.at(-1)?.resume as string
      else tell(message)
    }
    await lab.run(1_000)
    link.dead = true
    await lab.run(4_300)
    link.dead = false
    await lab.run(8_000)
    expect({ closed, dials: dials.length, welcomed }).toEqual({ closed: [], dials: 2, welcomed: 2 })
    expect(room.connection.state).toBe('connected')
  })
})

it('a client keeps trying to reconnect, whatever error an attempt fails with', async () => {
  let asked = 0
  const lab = new PondLab({ graceMs: GRACE_MS })
  const { room, player } = await lab.join({
    redial: () => Promise.reject(asked++ === 0 ? new Error('no') : new NetError('TOO_MANY_CONNECTIONS', 'full', '')),
  })
  player.link.close(LOST)
  await lab.run(3_000)
  expect(asked).toBeGreaterThan(2)
  expect(room.connection.state).toBe('reconnecting')
})

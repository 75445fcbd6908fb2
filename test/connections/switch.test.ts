/** A client changes its connection during play: to WebRTC, back to a WebSocket, and away from a dead socket. */
import { axis, defineGame, fixed, int, press } from '@tickmesh/shared'
import type { Link, ShapeOf } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'

const counted = { n: int(0, 60_000) }
const game = defineGame({
  id: 'switch',
  input: { move: axis(), fire: press() },
  events: { ticked: counted },
  messages: { toServer: { say: counted }, toClient: { said: counted } },
  entities: {
    hero: {
      fields: { x: fixed(-500, 500, 1 / 64), y: fixed(0, 1, 1), shots: int(0, 60_000) },
      step(hero, { move, fire }) {
        hero.x += move
        hero.shots += fire
      },
    },
  },
})

interface Setup {
  readonly link?: 'auto' | 'websocket'
  readonly rttMs?: number
  readonly graceMs?: number
  readonly hasInterest?: boolean
  readonly groupsTicks?: boolean
  readonly isIdle?: boolean
  /** The input changes only this often, so that the client leaves most inputs out. */
  readonly turnMs?: number
}

/** The first try of WebRTC opens after three seconds, when the lead has settled. */
async function play({ link = 'auto', rttMs = 80, hasInterest, isIdle, turnMs = 1, ...server }: Setup = {}) {
  const told: string[] = []
  const lab = new Lab<ShapeOf<typeof game>>({
    ...server,
    game,
    seed: 1,
    development: false,
    rules: {
      onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
      ...(!isIdle && { onTick: (room) => room.emit('ticked', { n: room.tick }) }),
      onDisconnect: () => void told.push('onDisconnect'),
      messages: { say: (room, _player, values) => room.broadcast('said', values) },
      ...(hasInterest && { interest: { grid: { x: 'x', y: 'y', radius: 100 } } }),
    },
  })
  const { scheduler } = lab
  const net = { hasUdp: true, deadBeforeMs: -1, stalledUntilMs: 0, dials: 0 }
  const tap = (inner: Link): Link => {
    const bornMs = scheduler.now()
    const pass = (run: () => void) => {
      if (bornMs < net.deadBeforeMs || !(inner.ordered || net.hasUdp)) return
      if (scheduler.now() > net.stalledUntilMs) run()
      else scheduler.at(net.stalledUntilMs, run)
    }
    return {
      ordered: inner.ordered,
      bufferedBytes: 0,
      attach: (receiver) => inner.attach(receiver),
      send: (lane, bytes) => pass(inner.send.bind(inner, lane, bytes.slice())),
      close: (reason) => pass(() => inner.close(reason)),
    }
  }
  const sample = () => ({ move: isIdle ? 0 : Math.sin(Math.floor(scheduler.now() / turnMs)) })
  const room = await lab.join({
    link,
    sample,
    path: { rttMs },
    tapServer: tap,
    tapClient: (inner) => Object.assign(tap(inner), { kind: inner.ordered ? 'websocket' : 'webrtc' }),
    redials: ({ better }) =>
      new Promise((open) => {
        net.dials++
        const openMs = Math.max(3_000, scheduler.now()) + (better ? 6 : 3) * rttMs
        // UDP is a little faster, so its hello and welcome overtake messages on the WebSocket.
        if (net.hasUdp || !better)
          scheduler.at(openMs, () => open({ rttMs: rttMs - (better ? 10 : 0), ordered: !better }))
      }),
  })
  if (server.groupsTicks) await lab.join({ path: { rttMs: 10 }, sample })
  room.onConnection(({ state }) => told.push(state))
  await lab.run(2_900 - scheduler.now())
  return { lab, room, net, told, shots: () => lab.host.rooms.get('main')?.world.hero.ownedBy(room.seat)?.shots }
}

describe("with link: 'auto'", () => {
  it.each<Setup>([
    {},
    { rttMs: 20 },
    { rttMs: 250 },
    { turnMs: 90 },
    { hasInterest: true },
    { groupsTicks: true },
    { graceMs: 0 },
  ])('the switch to WebRTC loses no input, event or message, and the game does not notice it: %o', async (setup) => {
    const { lab, room, told, shots } = await play(setup)
    const ticks: number[] = []
    const said: number[] = []
    room.onEvent('ticked', ({ n }) => ticks.push(n))
    room.onMessage('said', ({ n }) => said.push(n))
    const { link, lateInputs, ownCorrections, starvedFrames } = room.stats
    expect(link).toBe('websocket')
    const sent = Array.from({ length: 40 }, (_, n) => n)
    for (const n of sent) {
      room.press('fire')
      room.send('say', { n })
      await lab.run(55)
    }
    await lab.run(1_000)
    expect(room.stats).toMatchObject({ link: 'webrtc', reconnects: 0, lateInputs, ownCorrections, starvedFrames })
    expect({ told, said, shots: shots() }).toEqual({ told: [], said: sent, shots: sent.length })
    expect(ticks.length).toBeGreaterThan(150)
    expect(ticks).toEqual(ticks.map((_, n) => (ticks[0] ?? 0) + n))
  })

  it('an idle player switches, too', async () => {
    const { lab, room, told, shots } = await play({ isIdle: true })
    await lab.run(5_000)
    room.press('fire')
    await lab.run(500)
    expect(room.stats).toMatchObject({ link: 'webrtc', checkFailures: 0, ownCorrections: 0 })
    expect({ told, shots: shots() }).toEqual({ told: [], shots: 1 })
  })

  it('a client falls back to a WebSocket when UDP stops, and returns when it passes again', async () => {
    const { lab, room, net } = await play()
    await lab.run(2_000)
    expect(room.stats.link).toBe('webrtc')
    net.hasUdp = false
    await lab.run(1_500)
    expect(room.stats.link).toBe('websocket')
    await lab.run(3_000)
    net.hasUdp = true
    await lab.run(15_000)
    expect(room.stats).toMatchObject({ link: 'webrtc', reconnects: 1 })
  })

  it.each([10, 50])('a player keeps its seat if UDP stops %i ms into the switch', async (afterMs) => {
    const { lab, room, net, shots } = await play()
    await lab.run(100 + 6 * 80 + afterMs)
    net.hasUdp = false
    await lab.run(2_000)
    room.press('fire')
    await lab.run(500)
    expect({ link: room.stats.link, shots: shots() }).toEqual({ link: 'websocket', shots: 1 })
  })
})

describe('a silent WebSocket', () => {
  it('that is dead is replaced, and snapshots arrive again within 1.5 s', async () => {
    const { lab, room, net, shots } = await play({ link: 'websocket' })
    net.deadBeforeMs = lab.scheduler.now()
    await lab.run(100)
    const { frames } = room.stats
    await lab.run(1_400)
    expect(room.stats.frames).toBeGreaterThan(frames)
    room.press('fire')
    await lab.run(300)
    expect(shots()).toBe(1)
  })

  it.each([1_200, 3_000])('that only stalls for %i ms stays in use', async (stallMs) => {
    const { lab, room, net, told } = await play({ link: 'websocket' })
    net.stalledUntilMs = lab.scheduler.now() + stallMs
    await lab.run(6_000)
    expect({ told, dials: net.dials, reconnects: room.stats.reconnects }).toEqual({ told: [], dials: 1, reconnects: 0 })
  })

  it('of an idle player causes no dial, also when the player wakes', async () => {
    const { lab, room, net } = await play({ link: 'websocket', isIdle: true, rttMs: 300 })
    for (const idleMs of [3_500, 4_000, 4_500, 5_000]) {
      await lab.run(idleMs)
      room.press('fire')
    }
    expect(net.dials).toBe(0)
  })
})

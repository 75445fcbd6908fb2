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

const STANDBY = 'ws://standby.test'

interface Setup {
  readonly link?: 'auto' | 'websocket'
  readonly rttMs?: number
  readonly graceMs?: number
  readonly hasInterest?: boolean
  readonly groupsTicks?: boolean
  readonly isIdle?: boolean
  readonly hasStandby?: boolean
  /** The input changes only this often, so that the client leaves most inputs out. */
  readonly turnMs?: number
}

/** The first try of WebRTC opens after three seconds, when the lead has settled. */
async function play({ link = 'auto', rttMs = 80, hasInterest, isIdle, hasStandby, turnMs = 1, ...server }: Setup = {}) {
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
  const standby = { heldTick: Infinity, urls: [STANDBY], append() {}, mayRest: true } as const
  if (hasStandby) lab.host.runner.openRoom('main', { epoch: [1, 1, 1], created: {}, standby })
  const net = { hasUdp: true, hasUdpDown: true, deadBeforeMs: -1, stalledUntilMs: 0, dials: 0, standbyDials: 0 }
  const tap = (inner: Link, isDown = false): Link => {
    const bornMs = scheduler.now()
    const pass = (run: () => void) => {
      const hasUdp = net.hasUdp && (net.hasUdpDown || !isDown)
      if (bornMs < net.deadBeforeMs || !(inner.ordered || hasUdp)) return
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
    preferWebRtc: true,
    sample,
    path: { rttMs },
    tapServer: (inner) => tap(inner, true),
    tapClient: (inner) => Object.assign(tap(inner), { kind: inner.ordered ? 'websocket' : 'webrtc' }),
    redials: ({ better, url }) =>
      new Promise((open) => {
        if (url === STANDBY) return void net.standbyDials++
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
    { hasStandby: true },
  ])(
    'the switch to WebRTC loses no input, event or message, and the game does not notice it: %o',
    { tags: ['long'] },
    async (setup) => {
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
    },
  )

  it('an idle player switches, too', async () => {
    const { lab, room, told, shots } = await play({ isIdle: true })
    await lab.run(5_000)
    room.press('fire')
    await lab.run(500)
    expect(room.stats).toMatchObject({ link: 'webrtc', checkFailures: 0, ownCorrections: 0 })
    expect({ told, shots: shots() }).toEqual({ told: [], shots: 1 })
  })

  it('a client falls back to a WebSocket when UDP stops, and returns when it passes again', {
    tags: ['long'],
  }, async () => {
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

  it.each([
    ['hasUdp', 10],
    ['hasUdp', 50],
    ['hasUdpDown', 10],
  ] as const)(
    'a player keeps its seat if %s turns false %i ms into the switch',
    { tags: ['long'] },
    async (path, afterMs) => {
      const { lab, room, net, shots } = await play()
      await lab.run(100 + 6 * 80 + afterMs)
      net[path] = false
      await lab.run(2_000)
      room.press('fire')
      await lab.run(500)
      expect({ link: room.stats.link, shots: shots() }).toEqual({ link: 'websocket', shots: 1 })
    },
  )

  it('a player is back within 3 s if both connections die during the switch', async () => {
    const { lab, room, net } = await play()
    await lab.run(100 + 6 * 80 + 10)
    net.deadBeforeMs = lab.scheduler.now()
    await lab.run(3_000)
    expect(room.stats.reconnects).toBe(1)
  })

  it.each([10, 50])('a player who leaves %i ms into the switch frees its seat', async (afterMs) => {
    const { lab, room, told } = await play()
    await lab.run(100 + 6 * 80 + afterMs)
    void room.leave()
    await lab.run(500)
    expect({ told, players: lab.host.stats.players }).toEqual({ told: [], players: 0 })
  })
})

describe('a client on WebRTC, in a room with a standby', () => {
  it('dials the standby within 300 ms of a crash', async () => {
    const { lab, net } = await play({ hasStandby: true })
    await lab.run(2_000)
    expect(net.standbyDials).toBe(0)
    net.deadBeforeMs = Infinity
    await lab.run(300)
    expect(net.standbyDials).toBe(1)
  })

  it('keeps its connection through short stalls, and dials only at the first', { tags: ['long'] }, async () => {
    const { lab, room, net, told } = await play({ hasStandby: true })
    for (let n = 0; n < 4; n++) {
      await lab.run(2_500)
      net.stalledUntilMs = lab.scheduler.now() + 500
    }
    await lab.run(1_000)
    expect(room.stats).toMatchObject({ link: 'webrtc', reconnects: 0 })
    expect({ told, dials: net.standbyDials }).toEqual({ told: [], dials: 1 })
  })

  it.each([20, 80])(
    'falls back within 1.5 s when UDP stops, at a round trip of %i ms',
    { tags: ['long'] },
    async (rttMs) => {
      const { lab, room, net } = await play({ hasStandby: true, rttMs })
      await lab.run(2_000)
      net.hasUdp = false
      await lab.run(1_500)
      expect(room.stats.link).toBe('websocket')
    },
  )

  it('does not dial while it is idle, or when it wakes', async () => {
    const { lab, room, net } = await play({ hasStandby: true, isIdle: true, rttMs: 250 })
    await lab.run(6_000)
    room.press('fire')
    await lab.run(2_000)
    expect({ link: room.stats.link, dials: net.standbyDials }).toEqual({ link: 'webrtc', dials: 0 })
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
    // The hero has kept moving, so it catches up for as long as the outage has lasted.
    await lab.run(1_400)
    room.press('fire')
    await lab.run(300)
    expect(shots()).toBe(1)
  })

  it.each([1_200, 3_000])('that only stalls for %i ms stays in use', { tags: ['long'] }, async (stallMs) => {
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

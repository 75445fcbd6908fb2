/** `link: 'auto'` uses WebRTC only while packets are lost. */
import type { Link } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'
import { BATTERY, MigratingMatch } from '../cluster/migrating-match.ts'
import { type Counted, game, idleRules, rules } from './lossy-path/game.ts'

const LONG = { tags: ['long'] }
const STALL_MS = 200

interface Setup {
  readonly preferWebRtc?: boolean
  readonly rttMs?: number
  readonly isIdle?: boolean
  readonly spectateMs?: number
  /** The client's main thread, or the server's, stands still for 200 ms of every second. */
  readonly busy?: 'client' | 'server'
  /** This transport delivers to the client 120 ms later than the other. */
  readonly slower?: 'websocket' | 'webrtc'
  readonly groupsTicks?: boolean
  readonly maxInputWaitMs?: number
  readonly lacksWebRtc?: boolean
  readonly graceMs?: number
}

async function play({ preferWebRtc, rttMs = 60, isIdle, spectateMs, busy, slower, ...server }: Setup = {}) {
  const told: string[] = []
  const awakeMs = (side: Setup['busy'], timeMs: number) =>
    side === busy && timeMs > 1_000 ? Math.max(timeMs, timeMs - (timeMs % 1_000) + 200) : timeMs
  const tapTimer = (side: Setup['busy']) => (run: () => void) => () => {
    const timeMs = awakeMs(side, now())
    return timeMs > now() ? void lab.scheduler.at(timeMs, run) : run()
  }
  const lab = new Lab<Counted>({
    ...server,
    game,
    rules: { ...(isIdle ? idleRules : rules), onDisconnect: () => void told.push('onDisconnect') },
    seed: 1,
    development: false,
    spectators: {},
    tapTimer: tapTimer('server'),
  })
  const now = (): number => lab.scheduler.now()
  /** A direction loses one packet in `losesEvery`. A WebSocket then waits for the retransmission. */
  const [up, down] = [
    { losesEvery: 0, stalledUntilMs: 0 },
    { losesEvery: 0, stalledUntilMs: 0 },
  ]
  const net = { up, down, hasUdp: true, hasTcp: true, isMoving: !isIdle, dials: [] as string[], links: [] as Link[] }
  const tap = (way: typeof up, receiver: Setup['busy']) => (inner: Link) => {
    let [packets, lastMs] = [0, 0]
    const kind = inner.ordered ? 'websocket' : 'webrtc'
    const oneWayMs = rttMs / 2 + (way === down && kind === slower ? 120 : 0)
    const later = (delayMs: number, run: () => void) => {
      const arrivalMs = awakeMs(receiver, Math.max(now() + delayMs, way.stalledUntilMs) + oneWayMs)
      lastMs = Math.max(lastMs + 1e-6, arrivalMs)
      lab.scheduler.at(lastMs, run)
    }
    net.links.push(inner)
    return {
      kind,
      ordered: inner.ordered,
      bufferedBytes: 0,
      attach: (receiver) => inner.attach(receiver),
      send(lane, bytes) {
        const isLost = ++packets % way.losesEvery === 0
        if (inner.ordered || (net.hasUdp && !(isLost && lane === 'datagram')))
          later(isLost && inner.ordered ? rttMs + 50 : 0, inner.send.bind(inner, lane, bytes.slice()))
      },
      close: (reason) => later(0, () => inner.close(reason)),
    } satisfies Link & { kind: string }
  }
  const sample = () => ({ move: net.isMoving ? Math.sin(now() / 50) : 0 })
  // A smooth curve makes snapshots build on two earlier ones, which a spectator must have after a switch, too.
  const other = await lab.join({
    path: { rttMs: 10 },
    displayHz: 0,
    sample: slower ? () => ({ move: Math.sin(now() / 400) }) : sample,
  })
  const room = await lab.join({
    link: 'auto',
    ...(preferWebRtc !== undefined && { preferWebRtc }),
    ...(spectateMs === undefined ? { sample } : { spectateMs }),
    path: { rttMs: 0 },
    tapClient: tap(up, 'server'),
    tapServer: tap(down, 'client'),
    tapTimer: tapTimer('client'),
    redials: ({ better }) =>
      new Promise((open) => {
        net.dials.push(better ? 'webrtc' : 'websocket')
        const path = { rttMs: 0, ordered: !better }
        if (better ? net.hasUdp : net.hasTcp) lab.scheduler.at(now() + (better ? 6 : 3) * rttMs, () => open(path))
      }),
  })
  room.onConnection(({ state }) => told.push(state))
  await lab.run(2_000)
  /** Stalls without any loss, as on a radio link: twice, or once if late inputs cannot run. */
  async function startTrial(way = down): Promise<void> {
    for (const waitMs of [1_000, STALL_MS + rttMs].slice(server.maxInputWaitMs === 0 ? 1 : 0)) {
      way.stalledUntilMs = now() + STALL_MS + rttMs
      await lab.run(waitMs)
    }
    await lab.run(rttMs + 100)
  }
  const shots = () => lab.host.rooms.get('main')?.world.hero.ownedBy(room.seat)?.shots
  return { lab, room, other, net, told, startTrial, shots }
}

describe('the choice of the transport', () => {
  it.each<[string, Setup, string[]]>([
    ['two stalls, but not after one', {}, ['websocket', 'webrtc']],
    ['one stall if late inputs cannot run', { maxInputWaitMs: 0 }, ['webrtc']],
  ])('is WebRTC after %s', async (_, setup, links) => {
    const { lab, room, net } = await play(setup)
    for (const link of links) {
      net.down.stalledUntilMs = lab.scheduler.now() + STALL_MS
      await lab.run(1_000)
      expect(room.stats.link).toBe(link)
    }
  })

  it.each<[Setup, string[]]>([
    [{}, []],
    [{ groupsTicks: true }, []],
    [{ busy: 'client' }, []],
    [{ busy: 'server' }, []],
    [{ preferWebRtc: true }, ['webrtc']],
  ])('on a clean path, with %o, takes the dials %j', LONG, async (setup, dials) => {
    const { lab, net } = await play(setup)
    await lab.run(25_000)
    expect(net.dials).toEqual(dials)
  })

  it.each<['up' | 'down', Setup]>([
    ['up', {}],
    ['up', { groupsTicks: true }],
    ['up', { maxInputWaitMs: 0 }],
    ['down', {}],
    ['down', { spectateMs: 500 }],
  ])('is WebRTC for as long as one in 47 packets %s is lost: %o', LONG, async (way, setup) => {
    const { lab, room, net } = await play(setup)
    // A prime, so that the losses do not always hit the repetition of a message.
    net[way].losesEvery = 47
    await lab.run(7_000)
    expect(room.stats.link).toBe('webrtc')
    await lab.run(80_000)
    expect(net.dials).toEqual(['webrtc'])
    net[way].losesEvery = 0
    await lab.runUntil(() => room.stats.link === 'websocket', 130_000)
    expect(net.dials).toEqual(['webrtc', 'websocket'])
  })

  it('ignores stalls for two minutes after a trial without loss, and then for four', LONG, async () => {
    const { lab, net, startTrial } = await play({ rttMs: 20 })
    const dialsAfter = async (waitMs: number) => {
      await lab.run(waitMs)
      await startTrial()
      await lab.run(23_000)
      return net.dials.length
    }
    const dials = [await dialsAfter(0), await dialsAfter(80_000), await dialsAfter(20_000), await dialsAfter(130_000)]
    expect(dials).toEqual([2, 2, 4, 4])
  })

  it('stays a WebSocket if the server has no WebRTC', LONG, async () => {
    const { lab, net } = await play({ lacksWebRtc: true })
    net.down.losesEvery = 20
    await lab.run(10_000)
    expect(net.dials).toEqual([])
  })

  it('stays a WebSocket if UDP is blocked, and the tries end with the stalls', LONG, async () => {
    const { lab, room, net, told, startTrial } = await play()
    net.hasUdp = false
    await startTrial()
    await lab.run(200_000)
    expect({ told, link: room.stats.link, dials: net.dials.length }).toEqual({ told: [], link: 'websocket', dials: 4 })
  })

  it('stays WebRTC if no WebSocket opens', LONG, async () => {
    const { lab, room, net, told, startTrial } = await play()
    await startTrial()
    net.hasTcp = false
    await lab.run(35_000)
    expect({ told, link: room.stats.link }).toEqual({ told: [], link: 'webrtc' })
    net.hasTcp = true
    await lab.run(15_000)
    expect({ told, link: room.stats.link }).toEqual({ told: [], link: 'websocket' })
  })

  it('is WebRTC again after a reconnect on a lossy path', LONG, async () => {
    const { lab, room, net } = await play()
    net.down.losesEvery = 47
    await lab.run(30_000)
    net.links.at(-1)?.close({ code: 'CONNECTION_LOST', message: '' })
    await lab.run(2_000)
    expect(net.dials).toEqual(['webrtc', 'websocket', 'webrtc'])
    expect(room.stats).toMatchObject({ link: 'webrtc', reconnects: 1 })
  })

  it('does not change in an idle room, whose time does not count towards a trial', LONG, async () => {
    const { lab, room, net, told, startTrial } = await play({ isIdle: true })
    for (let n = 0; n < 5; n++) {
      room.press('fire')
      await lab.run(3_000)
    }
    expect(net.dials).toEqual([])
    net.isMoving = true
    await lab.run(1_000)
    await startTrial()
    net.isMoving = false
    await lab.run(40_000)
    expect(room.stats.link).toBe('webrtc')
    net.isMoving = true
    await lab.run(23_000)
    expect({ told, ...room.stats }).toMatchObject({ told: [], link: 'websocket', ownCorrections: 0, checkFailures: 0 })
  })

  it.each(['move', 'fail'] as const)('is WebRTC again on a lossy path after a shard\'s "%s"', LONG, async (how) => {
    const match = new MigratingMatch(BATTERY, { seed: 1, rttMs: 40, loss: 0.03, players: 2, choosesLink: true })
    const links = () => match.players.map(({ stats }) => [stats.link, stats.moves + stats.failovers])
    await match.join()
    await match.run(10_000)
    expect(links()).toEqual([
      ['webrtc', 0],
      ['webrtc', 0],
    ])
    await match[how]()
    await match.run(4_000)
    expect(links()).toEqual([
      ['webrtc', 1],
      ['webrtc', 1],
    ])
  })
})

describe('a switch to WebRTC and back', () => {
  const upTo = (length: number, from = 0) => Array.from({ length }, (_, n) => from + n)

  it.each<Setup>([
    {},
    { rttMs: 10 },
    { rttMs: 200 },
    { groupsTicks: true },
    { maxInputWaitMs: 0 },
    { maxInputWaitMs: 0, groupsTicks: true },
    { graceMs: 0 },
  ])('loses no input, event or message, and corrects nothing: %o', LONG, async (setup) => {
    const { lab, room, net, told, startTrial, shots } = await play(setup)
    const [ticks, said]: [number[], number[]] = [[], []]
    await startTrial()
    room.onEvent('ticked', ({ n }) => ticks.push(n))
    room.onMessage('said', ({ n }) => said.push(n))
    const { link, lateInputs, ownCorrections } = room.stats
    const sent = upTo(setup.rttMs === 200 ? 520 : 480)
    for (const n of sent) {
      room.press('fire')
      room.send('say', { n })
      await lab.run(47)
    }
    await lab.run(1_000)
    expect([link, ...net.dials]).toEqual([setup.rttMs === 10 ? 'webrtc' : 'websocket', 'webrtc', 'websocket'])
    expect(room.stats).toMatchObject({ link: 'websocket', reconnects: 0, checkFailures: 0, lateInputs, ownCorrections })
    expect({ told, said, shots: shots() }).toEqual({ told: [], said: sent, shots: sent.length })
    expect(ticks).toEqual(upTo(Math.max(1_000, ticks.length), ticks[0]))
  })

  it.each([0, 20, 50])('loses nothing if UDP stops %i ms after the WebSocket has opened', LONG, async (afterMs) => {
    const { lab, room, net, told, startTrial, shots } = await play()
    await startTrial()
    await lab.runUntil(() => net.dials.length === 2, 30_000)
    lab.scheduler.at(lab.scheduler.now() + 3 * 60 + afterMs, () => Object.assign(net, { hasUdp: false }))
    const said: number[] = []
    room.onMessage('said', ({ n }) => said.push(n))
    for (const n of upTo(30)) {
      room.press('fire')
      room.send('say', { n })
      await lab.run(20)
    }
    await lab.run(2_000)
    expect(room.stats).toMatchObject({ link: 'websocket', ownCorrections: 0 })
    expect({ told, said, shots: shots() }).toEqual({ told: [], said: upTo(30), shots: 30 })
  })

  it.each<Setup>([
    { spectateMs: 500 },
    { spectateMs: 500, rttMs: 200 },
    { spectateMs: 0, slower: 'webrtc' },
    { spectateMs: 500, slower: 'websocket' },
  ])("loses none of a spectator's events or messages: %o", LONG, async (setup) => {
    const { lab, room, other, net, startTrial } = await play(setup)
    const [ticks, said]: [number[], number[]] = [[], []]
    room.onEvent('ticked', ({ n }) => ticks.push(n))
    room.onMessage('said', ({ n }) => said.push(n))
    await startTrial()
    for (const n of upTo(540)) {
      other.send('say', { n })
      await lab.run(47)
    }
    await lab.run(1_000)
    expect({ dials: net.dials, said }).toEqual({ dials: ['webrtc', 'websocket'], said: upTo(540) })
    expect(room.stats).toMatchObject({ link: 'websocket', checkFailures: 0, eventTicksUntold: 0 })
    expect(ticks).toEqual(upTo(Math.max(1_000, ticks.length), ticks[0]))
  })
})

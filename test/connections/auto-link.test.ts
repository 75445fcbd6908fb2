/** `link: 'auto'` is no worse than a WebSocket on the same network. */
import { angle, axis, circle, defineGame, fixed, press } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import * as fc from 'fast-check'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { searchRounds } from '../../scripts/rigs/rounds.ts'
import { mahimahiLink } from '../../tickmesh/src/traces/mahimahi-link.ts'
import { bandwidthLink } from '../../tickmesh/src/traces/sampled-trace-replay.ts'
import { type Network, openLab, playOver, SHOTS } from './link-match.ts'

const WIDE = 1_000_000
const ALL_ECHOES = Array.from({ length: SHOTS / 10 }, (_, n) => n)
/** In the second half of a match. */
const USUAL_SNAPSHOTS = 200

async function expectNoWorse(network: Network): Promise<void> {
  const socket = await playOver(network, 'websocket')
  const auto = await playOver(network, 'auto')
  // A WebSocket that the uplink cannot carry falls behind for good, and its messages with it.
  const isBehind = network.bottleneck !== undefined && socket.shots < SHOTS
  expect(auto).toMatchObject({ link: 'webrtc', echoes: isBehind ? ALL_ECHOES : socket.echoes })
  expect(auto.reconnects).toBeLessThanOrEqual(socket.reconnects)
  // The two matches lose different packets.
  expect(auto.shots).toBeGreaterThanOrEqual(socket.shots - 0.03 * SHOTS)
  // With loss, the latency of so short a match depends on when the bursts fall.
  if (network.loss > 0) return
  // Behind a bottleneck, the server may thin out a WebSocket's snapshots.
  expect(auto.snapshots).toBeLessThan(1.05 * (network.bottleneck ? USUAL_SNAPSHOTS : socket.snapshots))
  // Larger datagrams take longer on a narrow path, and throttled inputs need two more ticks of lead.
  const isNarrow = network.bottleneck || Math.min(network.uplink, network.downlink) < WIDE
  expect(auto.latencyMs).toBeLessThan(socket.latencyMs + (isNarrow ? 100 : 25))
}

const NARROW_FROM_MS = 5_000
const NARROW_UNTIL_MS = 60_000

/** Uplinks that suddenly fall to `bytesPerMs`. A radio delivers those in bursts of 1,500 bytes. */
const BOTTLENECKS = {
  steady: (bytesPerMs: number) =>
    bandwidthLink(
      [
        { endMs: NARROW_FROM_MS, value: WIDE },
        { endMs: NARROW_UNTIL_MS, value: bytesPerMs },
      ],
      0,
    ),
  bursty(bytesPerMs: number) {
    const timesMs = []
    for (let ms = 2; ms < NARROW_UNTIL_MS; ms += ms < NARROW_FROM_MS ? 2 : 1_500 / bytesPerMs) timesMs.push(ms)
    return mahimahiLink(timesMs, 0)
  },
}

describe("link: 'auto' keeps up with a WebSocket", () => {
  const clean = { seed: 1, rttMs: 120, loss: 0, lossBurst: 1, stallMs: 0, uplink: WIDE, downlink: WIDE }

  it('on an uplink of 48 kbit/s that also stalls', { tags: ['long'] }, () =>
    expectNoWorse({ ...clean, uplink: 6_000, stallMs: 400, groupsTicks: false }),
  )

  it('on a narrow, lossy uplink with a long round trip', { tags: ['long'] }, () =>
    expectNoWorse({ ...clean, seed: 9987, rttMs: 195, loss: 0.05, uplink: 6_639, downlink: 12_932, groupsTicks: true }),
  )

  it.each(
    (['steady', 'bursty'] as const).flatMap((kind) =>
      [24, 32, 48, 64, 96].flatMap((kbit) =>
        [2_000, 0].flatMap((waitMs) => [false, true].map((groups) => [kind, kbit, waitMs, groups] as const)),
      ),
    ),
  )(
    'on a %s uplink that falls to %i kbit/s, with a wait of %i ms, and grouped ticks: %s',
    { tags: ['long'] },
    async (kind, kbit, maxInputWaitMs, groupsTicks) => {
      const bottleneck = () => BOTTLENECKS[kind](kbit / 8)
      await expectNoWorse({ ...clean, rttMs: 20, groupsTicks, maxInputWaitMs, bottleneck })
    },
  )

  it('with any delay, loss, stalls and bandwidth', { tags: ['long'] }, async () => {
    const bandwidth = fc.oneof(fc.constant(WIDE), fc.integer({ min: 6_000, max: 16_000 }))
    const network = fc.record({
      seed: fc.integer({ min: 1, max: 10_000 }),
      rttMs: fc.integer({ min: 10, max: 200 }),
      loss: fc.constantFrom(0, 0, 0.01, 0.05),
      lossBurst: fc.constantFrom(1, 3),
      stallMs: fc.oneof(fc.constant(0), fc.integer({ min: 50, max: 400 })),
      uplink: bandwidth,
      downlink: bandwidth,
      groupsTicks: fc.boolean(),
    })
    await fc.assert(fc.property(network, expectNoWorse), {
      numRuns: searchRounds(4, 15, 100),
      endOnFailure: true,
    })
  })
})

it('a shot that is fired during a switch starts where the player drew it, and hits', { tags: ['long'] }, async () => {
  const place = fixed(-200, 200, 1 / 1024)
  const hits: boolean[] = []
  const game = defineGame({
    id: 'origins',
    input: { strafe: axis(), fire: press({ aim: angle(16) }) },
    entities: {
      hero: {
        fields: { x: place, y: place },
        hitbox: circle(0.02),
        motion(hero, { strafe }, dt) {
          hero.y += strafe * 8 * dt
        },
        step(hero, { fire }, ctx) {
          ctx.move(hero)
          if (fire && !ctx.predicting) hits.push(Boolean(ctx.seenBy(hero).raycast(hero, fire.aim)))
          else if (fire) ctx.seenBy(hero).raycast(hero, fire.aim)
        },
      },
    },
  })
  const lab = new Lab<ShapeOf<typeof game>>({
    game,
    seed: 1,
    development: false,
    rules: { onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, x: 15 * (seat - 1) }) },
  })
  const room = await lab.join({
    link: 'auto',
    preferWebRtc: true,
    path: { rttMs: 120 },
    sample: () => ({ strafe: 1 }),
    tapClient: (inner) => Object.assign(inner, { kind: inner.ordered ? 'websocket' : 'webrtc' }),
    redials: () => new Promise((open) => lab.scheduler.at(3_300, () => open({ rttMs: 120, ordered: false }))),
  })
  await lab.join({ path: { rttMs: 10 } })
  let aim = 0
  room.onFrame(({ hero }) => {
    aim = Math.atan2(-(hero.ownedBy(1)?.y ?? 0), 15)
  })
  await lab.run(3_000 - lab.scheduler.now())
  for (let shot = 0; shot < 20; shot++) {
    room.press('fire', { aim })
    await lab.run(45)
  }
  await lab.run(500)
  expect({ link: room.stats.link, hits }).toEqual({ link: 'webrtc', hits: Array(20).fill(true) })
})

describe('the switch to WebRTC delivers each message once', () => {
  const OPEN_MS = 1_000
  const often = Array.from({ length: 40 }, (_, n) => OPEN_MS - 100 + 30 * n)

  it.each([
    ['a burst that has arrived while WebRTC opened', [OPEN_MS - 300], 60, 16_000, 1, undefined],
    ['a large burst in flight', [OPEN_MS + 20], 60, 16_000, 1, undefined],
    ['many small messages in flight', [OPEN_MS + 20], 5_000, 1, 1, undefined],
    ['a long download, which postpones it', often, 5, 16_000, 2, undefined],
    ['a spectator', [OPEN_MS - 600, OPEN_MS - 300, OPEN_MS], 50, 16_000, 1, 0],
  ])('with %s', async (_, timesMs, count, size, expectedDials, spectateMs) => {
    const lab = openLab()
    const { scheduler } = lab
    const sample = () => ({ look: Math.sin(scheduler.now()) })
    if (spectateMs !== undefined) await lab.join({ path: { rttMs: 10 }, sample })
    let [dials, sent] = [0, 0]
    const room = await lab.join({
      link: 'auto',
      preferWebRtc: true,
      ...(spectateMs === undefined ? { sample } : { spectateMs }),
      path: { rttMs: 100 },
      tapClient: (inner) => Object.assign(inner, { kind: inner.ordered ? 'websocket' : 'webrtc' }),
      redials: ({ better }) => {
        dials++
        // UDP is faster, so the welcome can overtake the burst.
        const path = { rttMs: 50, ordered: !better }
        return new Promise((open) => scheduler.at(Math.max(OPEN_MS, scheduler.now()), () => open(path)))
      },
    })
    const got: number[] = []
    room.onMessage('chunk', ({ n }) => got.push(n))
    const served = lab.host.rooms.get('main')
    const data = new Uint8Array(size)
    for (const timeMs of timesMs)
      scheduler.at(timeMs, () => {
        for (let n = 0; n < count; n++) served?.call(() => served.broadcast('chunk', { n: sent++, data }))
      })
    await lab.run(3_000)
    expect(got).toEqual(Array.from({ length: timesMs.length * count }, (_, n) => n))
    expect(room.stats).toMatchObject({ link: 'webrtc', reconnects: 0 })
    expect([dials, served?.players.get(1)?.stats.lostMessages]).toEqual([expectedDials, 0])
  })
})

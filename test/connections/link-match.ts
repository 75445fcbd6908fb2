/** Plays one match over a given network with a given `link`, and returns what the player got out of it. */
import { angle, axis, bytes, circle, defineGame, fixed, int, press } from '@tickmesh/shared'
import type { DelayTrace, ShapeOf } from '@tickmesh/shared/internal'
import { Lab } from 'tickmesh/testing/advanced'

export interface Network {
  readonly seed: number
  readonly rttMs: number
  readonly loss: number
  readonly lossBurst: number
  /** Both directions stall for this long, every six seconds. */
  readonly stallMs: number
  /** Bytes a second. */
  readonly uplink: number
  readonly downlink: number
  readonly groupsTicks: boolean
  readonly maxInputWaitMs?: number
  /** Makes a further part of the uplink, for each connection. */
  readonly bottleneck?: () => DelayTrace
}

export const SHOTS = 200
const STALL_EVERY_MS = 6_000
const place = fixed(-500, 500, 1 / 1024)
const n = int(0, 60_000)

const game = defineGame({
  id: 'links',
  input: { strafe: axis(), look: angle(16), fire: press({ aim: angle(16) }) },
  messages: { toServer: { say: { n } }, toClient: { said: { n }, chunk: { n, data: bytes(16_000) } } },
  entities: {
    hero: {
      fields: { x: place, y: place, shots: n },
      hitbox: circle(0.15),
      motion(hero, { strafe }, dt) {
        hero.y += strafe * 8 * dt
      },
      step(hero, { fire }, ctx) {
        ctx.move(hero)
        if (!fire) return
        ctx.seenBy(hero).raycast(hero, fire.aim)
        hero.shots++
      },
    },
  },
})

export function openLab(seed = 1, groupsTicks = false, maxInputWaitMs?: number): Lab<ShapeOf<typeof game>> {
  return new Lab<ShapeOf<typeof game>>({
    game,
    seed,
    groupsTicks,
    ...(maxInputWaitMs !== undefined && { maxInputWaitMs }),
    development: false,
    spectators: {},
    rules: {
      onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
      messages: { say: (room, player, values) => room.send(player, 'said', values) },
    },
  })
}

export async function playOver(network: Network, link: 'auto' | 'websocket') {
  const { rttMs, loss, lossBurst, stallMs } = network
  const lab = openLab(network.seed, network.groupsTicks, network.maxInputWaitMs)
  const { scheduler } = lab
  const way = (bandwidth: number) => ({ delayMs: rttMs / 2, jitterMs: 2, loss, lossBurst, bandwidth })
  const stall = (timeMs: number) => Math.max(0, stallMs - ((timeMs + 1_000) % STALL_EVERY_MS))
  const trace = () => ({ up: network.bottleneck?.() ?? stall, down: stall })
  const path = { rttMs, direction: way(network.uplink), toClient: way(network.downlink), trace }
  const sample = () => ({ strafe: Math.sign(Math.sin(scheduler.now() / 300)), look: Math.sin(scheduler.now() / 200) })
  const room = await lab.join({
    link,
    preferWebRtc: true,
    path,
    sample,
    tapClient: (inner) => Object.assign(inner, { kind: inner.ordered ? 'websocket' : 'webrtc' }),
    redials: ({ better }) =>
      new Promise((open) => scheduler.at(scheduler.now() + 6 * rttMs, () => open({ ...path, ordered: !better }))),
  })
  if (network.groupsTicks) await lab.join({ path: { rttMs: 10 }, displayHz: 0, sample })
  const echoes: number[] = []
  room.onMessage('said', ({ n }) => echoes.push(n))
  let [latencyMs, framesBefore] = [0, 0]
  for (let shot = 0; shot < SHOTS; shot++) {
    room.press('fire', { aim: Math.sin(shot) })
    if (shot % 10 === 0) room.send('say', { n: shot / 10 })
    if (shot === SHOTS / 2) framesBefore = room.stats.frames
    await lab.run(100)
    const { leadMs, interpolationDelayMs } = room.stats
    if (shot >= SHOTS / 2) latencyMs += (leadMs + interpolationDelayMs) / (SHOTS / 2)
  }
  const snapshots = room.stats.frames - framesBefore
  await lab.run(3_000)
  const shots = lab.host.rooms.get('main')?.world.hero.ownedBy(room.seat)?.shots ?? 0
  // Latency and snapshots are those of the second half, when the connection has settled.
  return { shots, echoes, latencyMs, snapshots, link: room.stats.link, reconnects: room.stats.reconnects }
}

/** A world whose first frame has megabytes reaches players and spectators over each kind of real connection. */
import { join, type Room, spectate } from '@tickmesh/client'
import { type Server, serve } from '@tickmesh/server'
import { playLocally } from 'tickmesh/local'
import { expect, it, onTestFinished, vi } from 'vitest'
import { skipWithout } from '../../server/test/transport/native-uws.ts'
import { type Noise, noiseGame, noiseRules, sumAt, sumOf } from '../games/noise-game.ts'

vi.setConfig({ testTimeout: 120_000 })

const SIDE = 1_024
const FRAME_BYTES = 2 * SIDE * SIDE
const game = noiseGame(SIDE)
const QUIET = { host: '127.0.0.1', log: () => {}, development: false, spectators: {} }
const PATIENT = { timeout: 30_000 }

/** Waits until the client has got more ticks than a frame can span, so it has kept up. */
async function playOn(room: Room<Noise>): Promise<void> {
  const from = room.stats.serverTick
  await expect.poll(() => room.stats.serverTick - from, PATIENT).toBeGreaterThan(100)
}

function sumOn(server: Server<Noise>): number | undefined {
  const ground = server.rooms.get('main')?.world.ground
  return ground && sumOf(ground)
}

it.each([
  { transport: 'ws', link: 'websocket' },
  { transport: 'uWebSockets.js', link: 'websocket' },
  { transport: 'ws', link: 'webrtc' },
] as const)('a large world comes once from $transport over $link', async ({ transport, link }) => {
  skipWithout(transport)
  const server = await serve(game, noiseRules(), { ...QUIET, transport, webrtc: { bindAddress: '127.0.0.1' } })
  onTestFinished(() => server.close())
  const rooms = [await join(game, server.url, { link }), await spectate(game, server.url, { link })]
  await Promise.all(rooms.map(playOn))
  for (const room of rooms) {
    expect(room.stats).toMatchObject({ link, reconnects: 0 })
    expect(sumAt(room)).toBe(sumOn(server))
    expect(room.stats.bytesIn).toBeLessThan(1.1 * FRAME_BYTES)
    await room.leave()
  }
})

it('a large world can be played locally', async () => {
  const room = await playLocally(game, noiseRules())
  onTestFinished(() => room.leave())
  await playOn(room)
  expect(room.stats.bytesIn).toBeGreaterThan(FRAME_BYTES)
  expect(room.stats.bytesIn).toBeLessThan(1.1 * FRAME_BYTES)
})

it('a large world passes a proxy, reaches a standby, and moves there', async () => {
  const start = async (name: string, others: readonly string[]) => {
    const cluster = { cluster: 'large', name, port: 0, join: others, ingress: 'proxy', dashboard: false } as const
    const shard = await serve(game, noiseRules(), { ...QUIET, cluster })
    onTestFinished(() => shard.close())
    return shard
  }
  const a = await start('a', [])
  await expect.poll(() => a.cluster?.status()?.views.leaseLeftMs ?? 0, PATIENT).toBeGreaterThan(0)
  const first = await join(game, a.url)
  const b = await start('b', [a.cluster?.address ?? ''])
  await expect.poll(() => b.cluster?.status()?.views.leaseLeftMs ?? 0, PATIENT).toBeGreaterThan(0)
  const proxied = await join(game, b.url)
  onTestFinished(async () => void (await Promise.all([first.leave(), proxied.leave()])))
  await playOn(proxied)
  const sum = sumOn(a)
  expect(proxied.url).toBe(b.url)
  expect(sumAt(proxied)).toBe(sum)
  await a.drain()
  await expect.poll(() => sumOn(b), PATIENT).toBe(sum)
  await playOn(proxied)
  expect(sumAt(proxied)).toBe(sum)
})

/**
 * Tests players who reach a cluster only through one public address, as behind a load balancer, while shards freeze,
 * move rooms and die.
 */
import http from 'node:http'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { Shard } from '../../bench/src/shards/shard.ts'
import { eventually } from '../../scripts/rigs/eventually.ts'
import { RelayShards } from '../cluster/outlive/relay-shards.ts'
import { isPlaying, shoots } from '../cluster/outlive/shots.ts'

const SLOW = 60_000
const REPORTED = { isReported: true }
const SOON_MS = 5_000
const MOVE_MS = 2_000

/** Simulates a firewall: players can reach only the port `open`. Returns the other ports that they dial, which never answer. */
async function firewall(open: number): Promise<unknown[]> {
  const wall = await listening(() => {})
  const walled: unknown[] = []
  // The package `ws` opens each WebSocket with this function.
  const { request } = http
  const opening = vi.spyOn(http, 'request').mockImplementation((given) => {
    const options = given as http.RequestOptions
    if (Number(options.port) === open) return request(options)
    walled.push(options.port)
    return request({ ...options, port: wall })
  })
  onTestFinished(() => opening.mockRestore())
  return walled
}

async function listening(take: (socket: Socket) => void): Promise<number> {
  const sockets = new Set<Socket>()
  const server: Server = createServer((socket) => {
    sockets.add(socket)
    socket.on('error', () => {})
    socket.on('close', () => sockets.delete(socket))
    take(socket)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy()
    server.close()
  })
  return (server.address() as AddressInfo).port
}

/** A load balancer that connects all clients to one shard, which the test chooses. */
class Balancer {
  target: Shard | undefined

  take(socket: Socket): void {
    const { target } = this
    if (target === undefined || target.isGone) return void socket.destroy()
    const inner = connect(Number(new URL(target.status.url).port), '127.0.0.1')
    inner.on('error', () => socket.destroy())
    inner.on('close', () => socket.destroy())
    socket.on('close', () => inner.destroy())
    socket.pipe(inner).pipe(socket)
  }
}

// Shards that announce the same URL also pass players on if nobody has set `ingress`.
it(
  'players behind a proxying shard play on when the owner freezes, the match moves and the proxy dies, and dial only the public address',
  async () => {
    const balancer = new Balancer()
    const port = await listening((socket) => balancer.take(socket))
    const walled = await firewall(port)
    // Shards cannot tell each other apart by this URL, and would reach any of them there.
    const url = `ws://127.0.0.1:${port}`
    const cluster = await RelayShards.start({ cluster: { url } })
    await cluster.named('a').create('den')
    await cluster.settled(['den'])
    // Players connect through the shard that neither runs the room nor has a copy of it.
    const others = [cluster.owner('den'), ...cluster.standbys('den')]
    const entry = cluster.living.find((shard) => !others.includes(shard))
    balancer.target = entry
    const player = await cluster.join('den', url)
    const why: string[] = []
    player.onClose(({ code, message }) => why.push(`${code} ${message}`))
    await shoots(player, 1)
    const frozen = cluster.owner('den')
    const frozenMs = performance.now()
    frozen.freeze()
    await shoots(player, 2)
    expect(performance.now() - frozenMs).toBeLessThan(SOON_MS)
    await cluster.kill([frozen], REPORTED)
    cluster.spawn(frozen.name)
    await cluster.settled(['den'])
    const moveMs = performance.now()
    await cluster.move('den')
    await shoots(player, 3)
    expect(performance.now() - moveMs).toBeLessThan(MOVE_MS)
    await cluster.settled(['den'])
    const carrier = balancer.target
    if (carrier === undefined) throw new Error('no shard proxies the player. Set `balancer.target` first.')
    balancer.target = cluster.living.find((shard) => shard !== carrier)
    await cluster.kill([carrier], REPORTED)
    await shoots(player, 4)
    await eventually('it to play on', () => isPlaying(player))
    expect(why).toEqual([])
    expect(http.request).toHaveBeenCalled()
    expect(walled).toEqual([])
  },
  SLOW,
)

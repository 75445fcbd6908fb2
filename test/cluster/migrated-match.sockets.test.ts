/** Moves a match to a shard that allows the address of its players fewer connections than there are players. */
import { join, type Room } from '@tickmesh/client'
import { type Server, serve } from '@tickmesh/server'
import { afterEach, expect, it } from 'vitest'
import { freePort } from '../../scripts/rigs/free-ports.ts'
import { rounds } from '../../scripts/rigs/rounds.ts'
import { type Walkers, walkerRules, walkers } from '../../server/test/test-game.ts'
import { RoundRobin } from '../proxies/round-robin.ts'

const KEYS = [Buffer.alloc(32, 7).toString('base64')]
const LIMITS = [64, 2]
const ends: (() => unknown)[] = []

afterEach(async () => {
  await Promise.all(ends.splice(0).map((end) => end()))
})

it.each((['redirect', 'proxy'] as const).slice(0, rounds(1, 2)))(
  'all players of one address stay in their match when it moves to such a shard, with ingress "%s"',
  async (ingress) => {
    const balancer = await new RoundRobin().open()
    ends.push(() => balancer.close())
    const url = `ws://127.0.0.1:${balancer.port}`
    const [clusterPort, port] = [await freePort(), await freePort()]
    const places = LIMITS.map((_, n) => ({ host: `127.0.0.${n + 2}`, port }))
    const start = (connectionsPerAddress: number, n: number): Promise<Server<Walkers>> => {
      const { host = '' } = places[n] ?? {}
      const own = { name: `shard-${n}`, host, port: clusterPort, ...(ingress === 'proxy' ? { url } : {}) }
      const others = { join: places.map((place) => `${place.host}:${clusterPort}`), found: ['shard-0', 'shard-1'] }
      const cluster = { cluster: 'moved', keys: KEYS, ingress, dashboard: false, ...own, ...others }
      const limits = { connectionsPerAddress }
      return serve(walkers, walkerRules, { host, port, limits, development: false, log: () => {}, cluster })
    }
    const shards = await Promise.all(LIMITS.map(start))
    ends.push(() => Promise.all(shards.map((shard) => shard.close())))
    const members = () => shards.map((shard) => shard.cluster?.status()?.views.view?.members.length)
    await expect.poll(members, { timeout: 20_000 }).toEqual([2, 2])
    balancer.places = places.slice(0, 1)
    const [first, second] = shards
    const players: Room<Walkers>[] = []
    for (let n = 0; n < 4; n++) players.push(await join(walkers, url, { timeoutMs: 20_000 }))
    ends.unshift(() => Promise.all(players.map((player) => player.leave())))
    if (second?.rooms.size === 1) throw new Error('the room began on the second shard, so nothing moves.')

    balancer.places = places
    await first?.drain({ timeoutMs: 10_000 })
    await expect.poll(() => second?.stats, { timeout: 20_000 }).toMatchObject({ players: 4, away: 0, connections: 4 })
    expect(players.map(({ open, seat }) => [open, seat])).toEqual([1, 2, 3, 4].map((seat) => [true, seat]))
    await expect(join(walkers, url, { room: 'other' })).rejects.toThrow(/your address already has 4 connections/)
  },
  90_000,
)

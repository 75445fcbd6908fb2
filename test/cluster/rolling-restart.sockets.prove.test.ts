/** Replaces all shards of a cluster, one after the other, while new players join all the time. */
import { setTimeout as wait } from 'node:timers/promises'
import { join, lobby, type Room } from '@tickmesh/client'
import { type Server, serve } from '@tickmesh/server'
import type { NetError } from '@tickmesh/shared'
import { afterEach, expect, it } from 'vitest'
import { freePort } from '../../scripts/rigs/free-ports.ts'
import { type Walkers, walkerRules, walkers } from '../../server/test/test-game.ts'
import { RoundRobin } from '../proxies/round-robin.ts'

/** So long may a join take on a busy machine. */
const PATIENT = { timeoutMs: 60_000 }
const KEYS = [Buffer.alloc(32, 7).toString('base64')]
const SHARDS = [0, 1, 2]
const ends: (() => unknown)[] = []

afterEach(async () => {
  await Promise.all(ends.splice(0).map((end) => end()))
})

/** Each shard has an address of its own. All of them are this machine. */
const addressOf = (n: number): string => `127.0.0.${n + 2}`

it.each(['proxy', 'redirect'] as const)(
  'while three shards are replaced one by one, with ingress "%s", no new player is refused',
  async (ingress) => {
    const balancer = await new RoundRobin().open()
    ends.push(() => balancer.close())
    const url = `ws://127.0.0.1:${balancer.port}`
    const [clusterPort, port] = [await freePort(), await freePort()]
    const start = (n: number): Promise<Server<Walkers>> => {
      const own = { name: `shard-${n}`, host: addressOf(n), port: clusterPort, ...(ingress === 'proxy' ? { url } : {}) }
      const others = {
        join: SHARDS.map((other) => `${addressOf(other)}:${clusterPort}`),
        found: ['shard-0', 'shard-1'],
      }
      const cluster = { cluster: 'rolling', keys: KEYS, ingress, dashboard: false, ...own, ...others }
      return serve(walkers, walkerRules, { host: addressOf(n), port, development: false, log: () => {}, cluster })
    }
    const shards = await Promise.all(SHARDS.map(start))
    ends.push(() => Promise.all(shards.map((shard) => shard.close())))
    balancer.places = SHARDS.map((n) => ({ host: addressOf(n), port }))
    const members = () => shards.map((shard) => shard.cluster?.status()?.views.view?.members.length)
    const whole = () => expect.poll(members, { timeout: 20_000 }).toEqual([3, 3, 3])
    await whole()

    let isOver = false
    const joined = new Map<string, number>()
    const refused: string[] = []
    const keepJoining = async (how: string, enter: (n: number) => Promise<Room<Walkers>>) => {
      for (let n = 0; !isOver; n++) {
        await enter(n).then(
          (player) => player.leave(),
          (error: NetError) => {
            // On a quick machine, one player alone reaches the limits of the lobby.
            if (error.code === 'TOO_FAST') return wait(1_000)
            refused.push(`${how}, time ${n}: ${error}`)
          },
        )
        joined.set(how, n + 1)
      }
    }
    const hall = await lobby(walkers, url, PATIENT)
    ends.push(() => hall.close())
    const coming = [
      keepJoining('a room that exists', () => join(walkers, url, { room: 'main', ...PATIENT })),
      keepJoining('a new room', (n) => join(walkers, url, { room: `new-${n}`, ...PATIENT })),
      keepJoining('by quick match', async () => join(walkers, await hall.quickMatch(), PATIENT)),
      keepJoining('by a lobby just opened', async () => {
        const visit = await lobby(walkers, url, PATIENT)
        const place = await visit.create()
        visit.close()
        return join(walkers, place, PATIENT)
      }),
    ]
    for (const n of SHARDS) {
      await shards[n]?.drain({ timeoutMs: 5_000 })
      shards[n] = await start(n)
      await whole()
    }
    isOver = true
    await Promise.all(coming)
    expect(refused).toEqual([])
    expect(joined.size).toBe(coming.length)
  },
  120_000,
)

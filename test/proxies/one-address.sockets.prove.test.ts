/** Tests shards that players reach only at one public address, that of a load balancer. */
import { join, lobby, type Room } from '@tickmesh/client'
import { type ServeOptions, type Server, serve } from '@tickmesh/server'
import { afterEach, expect, it } from 'vitest'
import { freePort } from '../../scripts/rigs/free-ports.ts'
import { endingsInBackground } from '../../scripts/rigs/in-background.ts'
import { makeWalkers, type Walkers, walkerRules, walkers } from '../../server/test/test-game.ts'
import { RoundRobin } from './round-robin.ts'

const KEYS = [Buffer.alloc(32, 7).toString('base64')]
const ends: (() => unknown)[] = []
const inBackground = endingsInBackground()

afterEach(() => inBackground(Promise.all(ends.splice(0).map((end) => end()))))

/** Starts a shard for each of these builds of the game, all behind one address. `optionsOf` gets the index and the URL. */
async function behindOneAddress(
  games: readonly (typeof walkers)[],
  optionsOf: (n: number, url: string) => ServeOptions,
): Promise<{ readonly url: string; readonly all: readonly Server<Walkers>[] }> {
  const balancer = await new RoundRobin().open()
  ends.push(() => balancer.close())
  const url = `ws://127.0.0.1:${balancer.port}`
  const all = await Promise.all(
    games.map(async (game, n) => {
      const options = { development: false, log: () => {}, ...optionsOf(n, url) }
      const shard = await serve(game, walkerRules, options)
      ends.push(() => shard.close())
      balancer.places = [...balancer.places, { host: options.host ?? '', port: shard.port }]
      return shard
    }),
  )
  const members = () => all.map((shard) => shard.cluster?.status()?.views.view?.members.length)
  await expect.poll(members, { timeout: 20_000 }).toEqual(games.map(() => games.length))
  return { url, all }
}

/** The options of shards on this machine, which found the cluster `one` together. */
async function localShards(ingress: 'proxy' | 'redirect'): Promise<(n: number, url: string) => ServeOptions> {
  const port = await freePort()
  return (n, url) => {
    const cluster = { cluster: 'one', name: `shard-${n}`, host: addressOf(n), port, url, ingress, keys: KEYS }
    const others = { join: [0, 1, 2].map((other) => `${addressOf(other)}:${port}`), found: ['shard-0', 'shard-1'] }
    return { host: addressOf(n), cluster: { ...cluster, ...others, dashboard: false } }
  }
}

/** Each shard has an address of its own, as each pod of Kubernetes has. All of them are this machine. */
const addressOf = (n: number): string => `127.0.0.${n + 2}`

it("shards that redirect players behind one address let them into each other's rooms", async () => {
  const { url, all } = await behindOneAddress([walkers, walkers, walkers], await localShards('redirect'))
  // Which shard runs a room depends on its name.
  for (let n = 0; all.some(({ rooms }) => rooms.size === 0); n++)
    await all[0]?.cluster?.create({ id: `room-${n}`, attributes: { mode: 'duel' } })
  for (const { rooms } of all) {
    const [room = ''] = rooms.keys()
    const players: Room<Walkers>[] = []
    for (let n = 0; n < 3; n++) players.push(await join(walkers, url, { room, sample: () => ({ move: 1 }) }))
    expect(players.map(({ seat }) => seat)).toEqual([1, 2, 3])
    const [any] = players
    const everybodyWalks = () => [...(any?.debug.server.walker ?? [])].filter(({ x }) => x > 0).length === 3
    await expect.poll(everybodyWalks, { timeout: 10_000 }).toBe(true)
  }
  const place = await (await lobby(walkers, url)).create()
  expect((await join(walkers, place)).seat).toBe(1)
})

it('during a deployment, pages of both builds create rooms and play, whichever shard they reach', async () => {
  const newer = makeWalkers(undefined, { tickRate: 30, snapshotRate: 10 })
  expect(newer.schemaHash).not.toBe(walkers.schemaHash)
  const { url } = await behindOneAddress([walkers, newer, newer], await localShards('proxy'))
  for (const game of [walkers, newer]) {
    const hall = await lobby(game, url)
    for (let n = 0; n < 3; n++) {
      expect((await join(game, url, { room: `${game.tickRate}-${n}` })).seat).toBe(1)
      expect((await join(game, await hall.create())).seat).toBe(1)
    }
    const match = await join(game, await hall.quickMatch())
    expect(match.open).toBe(true)
  }
})

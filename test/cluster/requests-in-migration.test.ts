/** Requests and other `async` functions of the rules, while their room moves to another shard or is taken over. */
import type { Rules } from '@tickmesh/server/host'
import type { NetError } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import { buy, makeShop, type Shop, shop, shopRules } from '../rooms/shop-game.ts'
import { SpectatedCluster } from './spectated-cluster.ts'

/** Buying takes as many ms as it costs coins. `next` is the version of the other shards. */
async function shopping(more: (sleep: (ms: number) => Promise<void>) => Rules<Shop> = () => ({}), next?: object) {
  const calls = { buy: 0, ring: 0 }
  const sleep = (ms: number) => cluster.sleep(ms)
  const handlers = shopRules({
    async buy(room, player, { price }) {
      calls.buy++
      await sleep(price)
      return () => buy(room, player, { price: 1 })
    },
    ring: () => void calls.ring++,
  })
  const version = { game: shop, rules: { ...handlers, upgrade: true, ...more(sleep) } }
  const other = { ...version, game: next ?? shop }
  const cluster: SpectatedCluster<Shop> = new SpectatedCluster(shop, [version, other, other])
  const room = await cluster.join()
  const ask = (price: number) => room.request('buy', { price }).catch(({ code }: NetError) => code)
  const coins = () => cluster.owner.server.host.rooms.get('main')?.world.buyer?.ownedBy(1)?.coins
  return { cluster, room, calls, ask, coins }
}

it('overlapping requests are all answered, and applied once, through three moves', { tags: ['long'] }, async () => {
  const { cluster, calls, ask, coins } = await shopping()
  const asked: Promise<unknown>[] = []
  let isAsking = true
  void (async () => {
    for (; isAsking; await cluster.sleep(30)) asked.push(ask(100))
  })()
  for (let n = 0; n < 3; n++) {
    await cluster.run(300)
    expect(await cluster.move()).toBe('moved')
  }
  isAsking = false
  const answers = await cluster.until(Promise.all(asked))
  expect(answers).toEqual(asked.map((_, n) => ({ coins: 999 - n })))
  expect([calls.buy, coins()]).toEqual([asked.length, 1_000 - asked.length])
})

it('a move waits for a slow request, while requests that need no waiting go on', { tags: ['long'] }, async () => {
  const { cluster, room, ask, coins } = await shopping()
  await cluster.until(room.request('ring'))
  const asked = ask(3_000)
  await cluster.run(100)
  const { owner } = cluster
  const moved = cluster.begin()
  await cluster.run(1_000)
  await cluster.until(room.request('ring'))
  expect([cluster.owner === owner, coins()]).toEqual([true, 1_000])
  expect(await cluster.until(Promise.all([moved, asked]))).toEqual(['moved', { coins: 999 }])
  expect([coins(), room.stats.moves]).toEqual([999, 1])
})

it('a move waits five seconds at most, and the page then learns at once that no answer comes', {
  tags: ['long'],
}, async () => {
  const { cluster, calls, ask, coins } = await shopping()
  const asked = ask(9_000)
  await cluster.run(100)
  const fromMs = cluster.nowMs
  const moved = cluster.begin()
  await cluster.run(1_000)
  const later = ask(500)
  expect(await cluster.until(Promise.all([moved, asked]))).toEqual(['moved', 'MOVED'])
  expect(cluster.nowMs - fromMs).toBeGreaterThan(4_500)
  expect(cluster.nowMs - fromMs).toBeLessThan(6_000)
  expect(await cluster.until(later)).toEqual({ coins: 999 })
  await cluster.run(4_000)
  expect([calls.buy, coins()]).toEqual([2, 999])
})

it('a drain that has little time does not wait for long', async () => {
  const { cluster, ask } = await shopping()
  const asked = ask(4_000)
  await cluster.run(100)
  const fromMs = cluster.nowMs
  cluster.drain(1_000)
  expect(await cluster.until(asked)).toBe('MOVED')
  expect(cluster.nowMs - fromMs).toBeLessThan(1_500)
})

it('requests that were left to the next shard run here if the move is called off', { tags: ['long'] }, async () => {
  const { cluster, ask } = await shopping()
  const asked = [ask(3_000)]
  await cluster.run(100)
  const moved = cluster.begin()
  await cluster.run(1_000)
  asked.push(ask(2_500))
  await cluster.run(200)
  cluster.kill(cluster.shard(1))
  expect(await cluster.until(Promise.all([moved, ...asked]))).toEqual(['aborted', { coins: 999 }, { coins: 998 }])
})

it('a move waits for an async timer, but not for an onTick that never leaves a gap', { tags: ['long'] }, async () => {
  const { cluster, coins } = await shopping((sleep) => ({
    onCreate: (room) => void room.schedule('tax', 1_000),
    onTick: ({ players }) => (players.size > 0 ? sleep(100) : undefined),
    timers: {
      async tax({ world }) {
        await sleep(2_000)
        return () => {
          for (const buyer of world.buyer) buyer.coins -= 100
        }
      },
    },
  }))
  await cluster.run(1_000)
  const fromMs = cluster.nowMs
  expect([await cluster.move(), coins()]).toEqual(['moved', 900])
  expect(cluster.nowMs - fromMs).toBeLessThan(2_500)
})

it('an upgrade waits for a request', { tags: ['long'] }, async () => {
  const { cluster, ask, coins } = await shopping(undefined, makeShop('next'))
  const asked = ask(3_000)
  await cluster.run(100)
  cluster.drain()
  expect(await cluster.until(asked)).toEqual({ coins: 999 })
  await cluster.run(500)
  expect([cluster.owner === cluster.shard(0), coins()]).toEqual([false, 999])
})

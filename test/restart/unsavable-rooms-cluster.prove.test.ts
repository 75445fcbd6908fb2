/** A persistent room's own state cannot be saved, and its shard dies or drains before the fallback is. In virtual time. */
import { defineCharacter, defineGame, int, request } from 'tickmesh'
import { assert, expect, it } from 'vitest'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import { SpectatedCluster } from '../cluster/spectated-cluster.ts'

const bag = defineCharacter({ initial: { gold: 100 } })

it.each([
  ['a failover', (cluster) => cluster.kill(cluster.owner)],
  ['a drain', (cluster) => cluster.drain()],
])('an answered trade survives %s during an outage of the database', async (_, change) => {
  const faults = { isCut: false, failsToSave: false }
  const [bank, saved] = [new Map(), []]
  const game = defineGame({
    id: 'vault',
    tickRate: 10,
    input: {},
    entities: {},
    opaque: {
      create: () => ({}),
      save: () => (faults.failsToSave ? assert.fail('a mistake') : new Uint8Array(1)),
      load() {},
    },
    messages: { toServer: { sell: request({ price: int(0, 99) }) } },
  })
  let cluster: SpectatedCluster<never> | undefined
  const memory = new MemoryStore(() => cluster?.nowMs ?? 0)
  function ask(name, asked, done) {
    if (faults.isCut && name === 'save') return done({ ok: false, problem: 'the connection broke' })
    memory.ask(name, asked, (answer) => {
      if (name === 'save' && answer.result === 'saved') saved.push(...asked.rows)
      done(answer)
    })
  }
  function sell(room, player, { price }) {
    bag.change(player, (own) => void Object.assign(own, { gold: own.gold - price }))
    room.effect('deposit', price)
  }
  function deposit({ id, data }) {
    if (faults.isCut) throw new Error('the bank is down')
    bank.set(id, data)
  }
  const rules = { lasting: true, character: bag, messages: { sell }, effects: { deposit } }
  const version = { game, rules, store: { ask } }
  cluster = new SpectatedCluster(game, [version, version, version])
  const ann = await cluster.join({ auth: 'ann' })
  await cluster.run(1_500)
  faults.isCut = true
  await cluster.until(ann.request('sell', { price: 10 }))
  faults.failsToSave = true
  const unanswered = ann.request('sell', { price: 20 }).catch(({ code }) => code)
  await cluster.run(1_000)
  change(cluster)
  await cluster.run(6_000)
  faults.isCut = false
  await cluster.run(10_000)
  const { content } = saved.findLast(({ key }) => key === 'player:main:ann')
  expect([content.data, [...bank.values()], typeof (await unanswered)]).toEqual(['{"gold":90}', [10], 'string'])
})

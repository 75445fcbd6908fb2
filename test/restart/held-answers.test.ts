/** An answer that waits for a save, while its persistent room changes shards. In virtual time. */
import { defineGame, request } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import { SpectatedCluster } from '../cluster/spectated-cluster.ts'

const LONG = { tags: ['long'] }

const game = defineGame({
  id: 'vault',
  tickRate: 10,
  input: {},
  entities: {},
  attributes: { room: { chest: 0 } },
  messages: { toServer: { stash: request({}) } },
})

/** Ann has asked, and no save reaches the database until `faults.isCut` is cleared. */
async function waiting(exit = (_room, _player) => {}) {
  const faults = { isCut: false }
  let cluster: SpectatedCluster<never> | undefined
  const memory = new MemoryStore(() => cluster?.nowMs ?? 0)
  const store = {
    ask: (name, asked, done) =>
      faults.isCut && name === 'save'
        ? done({ ok: false, problem: 'the connection broke' })
        : memory.ask(name, asked, done),
  }
  function stash(room, player) {
    room.setAttributes({ chest: room.attributes.chest + 1 })
    exit(room, player)
  }
  // With `upgrade.back`, each answer waits for a save.
  const version = { game, rules: { lasting: true, upgrade: { back: { to: 'zero' } }, messages: { stash } }, store }
  cluster = new SpectatedCluster(game, [version, version, version])
  const ann = await cluster.join({ auth: 'ann' })
  await cluster.run(1_500)
  faults.isCut = true
  const outcomes = []
  ann.request('stash', {}, { timeoutMs: 50_000 }).then(
    () => outcomes.push('answered'),
    ({ code }) => outcomes.push(code),
  )
  await cluster.run(500)
  return { cluster, faults, ann, outcomes }
}

describe.each([
  ['a live migration', (cluster) => cluster.move()],
  ['a drain', (cluster) => cluster.drain()],
  ['a failover', (cluster) => cluster.kill(cluster.owner)],
])('through %s', (_, change) => {
  it('an answer waits until the next shard has saved', LONG, async () => {
    const { cluster, faults, ann, outcomes } = await waiting()
    const { owner } = cluster
    await change(cluster)
    await cluster.run(6_000)
    expect([outcomes, cluster.owner === owner, ann.connection.state]).toEqual([[], false, 'connected'])
    faults.isCut = false
    await cluster.run(2_000)
    expect([outcomes, cluster.owner.server.host.rooms.get('main').attributes.chest]).toEqual([['answered'], 1])
  })

  it('a kick that waits behind an answer still ends the connection', LONG, async () => {
    const { cluster, outcomes } = await waiting((room, player) => room.kick(player, 'Bye.'))
    await change(cluster)
    await cluster.run(6_000)
    expect([outcomes, cluster.owner.server.host.rooms.get('main').players.size]).toEqual([['KICKED'], 0])
  })
})

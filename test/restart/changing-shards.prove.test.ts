/** A persistent room changes shards while no save reaches the database. In virtual time. */
import { assert, expect, it } from 'vitest'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import { SpectatedCluster } from '../cluster/spectated-cluster.ts'
import { stored } from '../saves/knights.ts'
import { goldGame } from './gold-game.ts'

const CHANGES = {
  'a live migration': (cluster) => cluster.move(),
  'a drain': (cluster) => cluster.drain(),
  'a failover': (cluster) => cluster.kill(cluster.owner),
}

/** Ann plays, and saves fail until `faults.isCut` is cleared. */
async function cutOff(game, rules, faults = {}) {
  let cluster: SpectatedCluster<never> | undefined
  const memory = new MemoryStore(() => cluster?.nowMs ?? 0)
  const ask = (name, asked, done) =>
    faults.isCut && name === 'save'
      ? done({ ok: false, problem: 'the connection broke' })
      : memory.ask(name, asked, done)
  cluster = new SpectatedCluster(game, Array(3).fill({ game, rules: { ...rules, lasting: true }, store: { ask } }))
  const ann = await cluster.join({ auth: 'ann' })
  await cluster.run(1_500)
  faults.isCut = true
  return { cluster, memory, faults, ann, room: () => cluster.owner.server.host.rooms.get('main') }
}

/** With `upgrade.back`, the answer to Ann's request waits for a save. Then the room changes shards. */
async function waiting(change, exit = (_room, _player) => {}) {
  const { game, rules } = goldGame({ upgrade: { back: { to: 'zero' } } })
  const { stash } = rules.messages
  rules.messages.stash = (...given) => stash(...given) ?? exit(...given)
  const match = await cutOff(game, rules)
  const { cluster, ann } = match
  const { owner } = cluster
  const outcomes = []
  const note = ({ code = 'answered' }) => outcomes.push(code)
  ann.request('stash', {}, { timeoutMs: 50_000 }).then(note, note)
  await cluster.run(500)
  await CHANGES[change](cluster)
  await cluster.run(6_000)
  expect(cluster.owner).not.toBe(owner)
  return { ...match, outcomes }
}

it.each(Object.keys(CHANGES))('through %s, an answer waits until the next shard has saved', async (change) => {
  const { cluster, faults, ann, outcomes, room } = await waiting(change)
  expect([outcomes, ann.connection.state]).toEqual([[], 'connected'])
  faults.isCut = false
  await cluster.run(2_000)
  expect([outcomes, room().attributes.chest]).toEqual([['answered'], 1])
})

it.each(Object.keys(CHANGES))(
  'through %s, a kick that waits behind an answer still ends the connection',
  async (change) => {
    const { outcomes, room } = await waiting(change, (room, player) => room.kick(player, 'Bye.'))
    expect([outcomes, room().players.size]).toEqual([['KICKED'], 0])
  },
)

it.each(['a failover', 'a drain'])('an answered sale survives %s after `opaque.save` has thrown', async (change) => {
  const { version, rules, bugs, booked } = goldGame()
  const faults = { failsToSave: false }
  const save = () => (faults.failsToSave ? assert.fail('a mistake') : new Uint8Array(1))
  const { cluster, memory, ann } = await cutOff(
    version({ opaque: { create: () => ({}), save, load() {} } }),
    rules,
    faults,
  )
  bugs.bankIsDown = true
  await cluster.until(ann.request('sell', {}))
  faults.failsToSave = true
  const unanswered = ann.request('sell', {}).catch(({ code }) => code)
  await cluster.run(1_000)
  CHANGES[change](cluster)
  await cluster.run(6_000)
  faults.isCut = bugs.bankIsDown = false
  await cluster.run(10_000)
  expect([stored(memory, 'ann'), booked(), typeof (await unanswered)]).toEqual([{ gold: 90 }, [10], 'string'])
})

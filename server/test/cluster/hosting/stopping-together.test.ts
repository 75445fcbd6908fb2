/** Shards store their matches and leave, and one is late. It must not tell any player that a match is over. */
import { expect, it } from 'vitest'
import { rounds } from '../../../../scripts/rigs/rounds.ts'
import type { LocateAnswer } from '../../../src/core/room-location.ts'
import { UPDATING } from '../../../src/host/quiesce-rooms.ts'
import { makeWalkers, walkerRules } from '../../test-game.ts'
import { type RestartedShard, RestartRig } from './restart-rig.ts'

const IDS = Array.from({ length: 18 }, (_, at) => `den-${at}`)

function playing(): RestartRig {
  const version = { game: makeWalkers(), rules: walkerRules, rebalance: false, returnMs: 20_000 }
  const rig = new RestartRig(0, [version, version, version])
  rig.run(5_000)
  for (const id of IDS) rig.ask(0, id, [])
  rig.run(1_000)
  return rig
}

function store({ rooms, server }: RestartedShard): string[] {
  rooms.closing()
  const ids = [...server.host.rooms.keys()]
  for (const id of ids) server.host.runner.dropRoom(id, UPDATING)
  return ids
}

it.each([0, 5, 20, 100, 1, 2, 10, 50, 300].slice(0, rounds(2, 9)))(
  'if two leave %i ms apart, the third knows that their rooms may return',
  { tags: ['long'] },
  (apartMs) => {
    const rig = playing()
    rig.weather.jitterMs = 5
    const leaving = rig.shards.slice(1)
    for (const shard of leaving) store(shard)
    for (const [at, shard] of leaving.entries())
      rig.after(at * apartMs, () => shard.call((node, nowMs) => node.leave(nowMs)))
    const kinds = new Set<LocateAnswer['kind']>()
    for (let look = 0; look < 30; look++) {
      for (const id of IDS) rig.at(0).call((node, nowMs) => node.rooms.locate(id, nowMs, ({ kind }) => kinds.add(kind)))
      rig.run(100)
    }
    expect([kinds.has('here'), kinds.has('none'), kinds.has('lost')]).toEqual([true, false, false])
  },
)

it('a shard that has stored a room no longer says that it runs there', () => {
  const shards = playing().shards
  expect(shards.flatMap((shard) => store(shard).map((id) => shard.rooms.epochOf(id)))).toEqual(IDS.map(() => undefined))
})

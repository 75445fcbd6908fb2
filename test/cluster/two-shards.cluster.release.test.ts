/** Two real shards with an authority, while SDK bots play arena matches on them. */
import { expect, it, onTestFinished } from 'vitest'
import { startEtcd } from '../../bench/src/failover/etcd-process.ts'
import { loseAuthority } from '../../bench/src/failover/kill-authority.ts'
import { loseShard } from '../../bench/src/failover/kill-shard.ts'
import { ArenaShards } from '../../bench/src/shards/arena-shards.ts'
import type { MatchPlayers } from '../../bench/src/shards/match-players.ts'
import { findServer } from '../../scripts/install/servers.mjs'
import { startPostgres } from '../stores/postgres-process.ts'

const ROOMS = ['den']
const BOTS = 2
const SLOW = 180_000

async function startMatch(authority: string) {
  const shards = new ArenaShards({ authority })
  onTestFinished(() => shards.end())
  const players = await shards.play(['a', 'b'], { rooms: ROOMS, bots: BOTS, processes: 1, seed: 1 })
  await shards.settled(ROOMS)
  return { shards, players }
}

/** Kills the shard of the match, and starts it again. */
async function expectFailover(shards: ArenaShards, players: MatchPlayers): Promise<void> {
  await shards.authorityReady()

  const victim = shards.owner('den')
  const { missing, rolledBack, gaps } = await loseShard(shards, players, victim, { fault: 'kill', withWord: false })
  expect({ missing, rolledBack, players: gaps.length }).toEqual({ missing: 0, rolledBack: 0, players: BOTS })

  await shards.add(victim.name)
  await shards.settled(ROOMS)
  const account = await players.account(shards)
  expect(account).toMatchObject({ inputsUnexplained: 0, inputsTwice: 0, unseated: 0 })
  expect(account.presses).toBeGreaterThan(0)
  expect(shards.logged('rules-created')).toHaveLength(1)
}

it.skipIf(findServer('etcd') === undefined)(
  'a match on two shards survives the death of etcd, and later that of its shard',
  async () => {
    const etcd = await startEtcd()
    onTestFinished(() => etcd.end())
    const { shards, players } = await startMatch(etcd.url)

    // A busy machine can pause rooms by itself. So the simulation checks that the store's death pauses none.
    await loseAuthority(shards, players, etcd, 500)
    await shards.settled(ROOMS)
    await expectFailover(shards, players)
  },
  SLOW,
)

it.skipIf(findServer('postgres') === undefined)(
  'a match on two shards survives the death of its shard, with PostgreSQL',
  async () => {
    const postgres = await startPostgres([])
    onTestFinished(() => postgres.end())
    const url = `postgres://admin@127.0.0.1:${postgres.port}/postgres`
    const { shards, players } = await startMatch(url)
    await expectFailover(shards, players)
  },
  SLOW,
)

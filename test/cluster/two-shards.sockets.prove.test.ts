/** Two real shards with an authority, while SDK bots play arena matches on them. */
import { expect, it, onTestFinished } from 'vitest'
import { startEtcd } from '../../bench/src/failover/etcd-process.ts'
import { loseAuthority } from '../../bench/src/failover/kill-authority.ts'
import { loseShard } from '../../bench/src/failover/kill-shard.ts'
import { MatchPlayers } from '../../bench/src/shards/match-players.ts'
import { Shards } from '../../bench/src/shards/shards.ts'
import { findServer } from '../../scripts/servers.mjs'
import { startPostgres } from '../stores/postgres-process.ts'

const ROOMS = ['den']
const BOTS = 2
const SLOW = 180_000

async function startMatch(authority: string) {
  const shards = new Shards()
  onTestFinished(() => shards.end())
  await shards.start(['a', 'b'], { authority })
  const urls = shards.all.flatMap(({ status }) => status?.url ?? [])
  const players = new MatchPlayers({ urls, rooms: ROOMS, bots: BOTS, processes: 1, seed: 1 })
  onTestFinished(() => players.end())
  await players.ready()
  await shards.settled(ROOMS)
  return { shards, players }
}

/** Kills the shard of the match, and starts it again. */
async function expectFailover(shards: Shards, players: MatchPlayers, authority: string): Promise<void> {
  await shards.authorityReady()

  const victim = shards.ownerOf('den')
  if (victim === undefined) throw new Error('no shard runs the match. Look for errors in the output of the shards.')
  const { missing, rolledBack, gaps } = await loseShard(shards, players, victim, { fault: 'kill', withWord: false })
  expect({ missing, rolledBack, players: gaps.length }).toEqual({ missing: 0, rolledBack: 0, players: BOTS })

  await shards.add(victim.name, { authority })
  await shards.settled(ROOMS)
  const account = await players.account(shards)
  expect(account).toMatchObject({ inputsLost: 0, inputsTwice: 0, unseated: 0 })
  expect(account.presses).toBeGreaterThan(0)
  expect(shards.allEvents.filter(({ event }) => event === 'rules-created')).toHaveLength(1)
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
    await expectFailover(shards, players, etcd.url)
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
    await expectFailover(shards, players, url)
  },
  SLOW,
)

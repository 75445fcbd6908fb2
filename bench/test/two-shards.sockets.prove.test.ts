/** Two real shards with a real etcd as their authority, while SDK bots play arena matches on them. */
import { expect, it, onTestFinished } from 'vitest'
import { startEtcd } from '../src/failover/etcd-process.ts'
import { loseAuthority } from '../src/failover/kill-authority.ts'
import { loseShard } from '../src/failover/kill-shard.ts'
import { MatchPlayers } from '../src/shards/match-players.ts'
import { Shards } from '../src/shards/shards.ts'

const ROOMS = ['den']
const BOTS = 2

it('a match on two shards survives the death of etcd, and later that of its shard', async () => {
  const etcd = await startEtcd()
  onTestFinished(() => etcd.end())
  const shards = new Shards()
  onTestFinished(() => shards.end())
  await shards.start(['a', 'b'], { authority: etcd.url })
  const urls = shards.all.flatMap(({ status }) => status?.url ?? [])
  const players = new MatchPlayers({ urls, rooms: ROOMS, bots: BOTS, processes: 1, seed: 1 })
  onTestFinished(() => players.end())
  await players.ready()
  await shards.settled(ROOMS)

  // A busy machine can pause rooms by itself. So the simulation checks that the store's death pauses none.
  await loseAuthority(shards, players, etcd, 500)
  await shards.settled(ROOMS)
  await shards.authorityReady()

  const victim = shards.ownerOf('den')
  if (victim === undefined) throw new Error('no shard runs the match. Look for errors in the output of the shards.')
  const { missing, rolledBack, gaps } = await loseShard(shards, players, victim, { fault: 'kill', withWord: false })
  expect({ missing, rolledBack, players: gaps.length }).toEqual({ missing: 0, rolledBack: 0, players: BOTS })

  await shards.add(victim.name, { authority: etcd.url })
  await shards.settled(ROOMS)
  const account = await players.account(shards)
  expect(account).toMatchObject({ inputsLost: 0, inputsTwice: 0, unseated: 0 })
  expect(account.presses).toBeGreaterThan(0)
  expect(shards.allEvents.filter(({ event }) => event === 'rules-created')).toHaveLength(1)
}, 180_000)

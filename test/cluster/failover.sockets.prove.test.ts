/** Drains, kills and freezes real shards while SDK bots play arena matches on them. */
import { expect, it } from 'vitest'
import { type Fault, loseShard } from '../../bench/src/failover/kill-shard.ts'
import type { Shard } from '../../bench/src/shards/shard.ts'
import {
  BOTS,
  expectInputsAccountedFor,
  expectUndisturbed,
  MATCHES,
  players,
  restart,
  SLOW,
  shards,
  shareMatches,
} from './arena-matches.ts'

shareMatches()

/**
 * Kills or freezes a shard that runs a match. All its players must continue the match on another shard, and no tick
 * that all standbys had may be lost.
 */
async function lose(fault: Fault): Promise<Shard> {
  const victim = shards.living.find(({ status }) => status.rooms.length > 0)
  if (victim === undefined) throw new Error('no shard runs a match. Look for errors in the output of the shards.')
  const { missing, rolledBack, gaps } = await loseShard(shards, players, victim, { fault, withWord: true })
  expect({ missing, rolledBack }).toEqual({ missing: 0, rolledBack: 0 })
  expect(gaps.length).toBeGreaterThanOrEqual(BOTS)
  return victim
}

/** Checks that every bot still plays the match that it joined, and that its inputs are accounted for. */
async function expectAllThere(): Promise<void> {
  const account = await expectInputsAccountedFor()
  expect(account.messages).toBeGreaterThan(0)
  const bots = await players.tallies()
  expect(bots.map(({ open, connected, why }) => ({ open, connected, why }))).toEqual(
    bots.map(() => ({ open: true, connected: true, why: '' })),
  )
  const created = shards.logged('rules-created').map(({ room }) => room)
  expect(created.sort()).toEqual(MATCHES)
  expect(shards.events.filter(({ event }) => /replay-/.test(event))).toEqual([])
}

// This test comes first, because it allows no lost connection since the matches began.
it(
  'a match moves to another shard, and away again when that shard drains, while its players play on',
  async () => {
    const owner = shards.owner('den')
    const target = shards.named(owner.name === 'a' ? 'b' : 'a')
    expect(await owner.move('den', target)).toMatchObject({ outcome: 'moved' })
    await shards.settled(MATCHES)
    expect(shards.owner('den').name).toBe(target.name)
    const links: boolean[] = []
    const goneOn = async (): Promise<boolean[]> => {
      for (const { room, afterLoss } of await players.gaps()) if (room === 'den') links.push(afterLoss)
      return links
    }
    await expect.poll(goneOn, { timeout: 10_000 }).toEqual(Array.from({ length: BOTS }, () => false))
    await restart(target)
    await expectUndisturbed()
  },
  SLOW,
)

it(
  'when a shard is killed, its matches continue elsewhere, and no input is applied twice or lost unreported',
  async () => {
    const victim = await lose('kill')
    await shards.add(victim.name)
    await expectAllThere()
  },
  SLOW,
)

it(
  'a shard that was frozen until others took over its matches sends nothing to players, and rejoins with a new shard id',
  async () => {
    const shardIds = new Map(shards.living.map((shard) => [shard, shard.status.shardId]))
    const victim = await lose('freeze')
    await shards.until('a new shard id', () => victim.status.shardId !== shardIds.get(victim) && victim.status.hasLease)
    await expectAllThere()
    expect((await players.tallies()).reduce((all, { staleFrames }) => all + staleFrames, 0)).toBe(0)
  },
  SLOW,
)

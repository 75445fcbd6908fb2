/** Drains, kills and freezes real shards while SDK bots play arena matches on them. */
import { expect, it } from 'vitest'
import { type Fault, loseShard } from '../../bench/src/failover/kill-shard.ts'
import { ArenaShards } from '../../bench/src/shards/arena-shards.ts'
import type { Account, MatchPlayers } from '../../bench/src/shards/match-players.ts'
import type { Shard } from '../../bench/src/shards/shard.ts'
import { shareUntilFailure } from '../../scripts/rigs/shared-set-up.ts'

const MATCHES = ['den', 'pit']
const BOTS = 3
const SLOW = 90_000

let shards: ArenaShards
let players: MatchPlayers

shareUntilFailure(
  async () => {
    shards = new ArenaShards()
    players = await shards.play(['a', 'b', 'c'], { rooms: MATCHES, bots: BOTS, processes: 1, seed: 1 })
    await shards.settled(MATCHES)
  },
  () => shards.end(),
  SLOW,
)

/**
 * Checks that every bot has its seat, and that no input was applied twice or lost unreported. In real time, a stall can
 * lose a press: the client drops it, or the server refuses it as late, and `room.stats` says so.
 */
async function expectInputsAccountedFor(): Promise<Account> {
  await shards.settled(MATCHES)
  const account = await players.account(shards)
  expect(account).toMatchObject({ inputsUnexplained: 0, inputsTwice: 0, unseated: 0 })
  expect(account.presses).toBeGreaterThan(BOTS)
  return account
}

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
    expect(await target.drain()).toEqual({ code: 0, signal: null })
    await shards.settled(MATCHES)
    await shards.add(target.name)
    await expectInputsAccountedFor()
    for (const bot of await players.tallies()) expect(bot).toMatchObject({ open: true, losses: [], why: '' })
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

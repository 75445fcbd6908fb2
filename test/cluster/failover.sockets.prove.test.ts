/** Kills and freezes real shards while SDK bots play arena matches on them. */
import { expect, it } from 'vitest'
import type { Fault } from '../../bench/src/failover/kill-result.ts'
import { loseShard } from '../../bench/src/failover/kill-shard.ts'
import type { MatchPlayers } from '../../bench/src/shards/match-players.ts'
import { type Shard, Shards } from '../../bench/src/shards/shards.ts'
import { eventually } from '../../scripts/eventually.ts'
import { shareUntilFailure } from '../../scripts/shared-set-up.ts'
import { BOTS, MATCHES, startMatches } from './arena-matches.ts'

const SLOW = 60_000

let shards: Shards
let players: MatchPlayers

shareUntilFailure(
  async () => {
    shards = new Shards()
    players = await startMatches(shards)
  },
  async () => {
    await players?.end()
    await shards.end()
  },
  SLOW,
)

/**
 * Kills or freezes a shard that runs a match. All its players must continue the match on another shard, and no tick
 * that all standbys had may be lost.
 */
async function lose(fault: Fault): Promise<Shard> {
  const victim = shards.living.find(({ rooms }) => rooms.length > 0)
  if (victim === undefined) throw new Error('no shard runs a match. Look for errors in the output of the shards.')
  const { missing, rolledBack, gaps } = await loseShard(shards, players, victim, { fault, withWord: true })
  expect({ missing, rolledBack }).toEqual({ missing: 0, rolledBack: 0 })
  expect(gaps.length).toBeGreaterThanOrEqual(BOTS)
  return victim
}

/**
 * Checks that every bot still plays the match that it joined, and that each of its presses and messages was counted
 * exactly once.
 */
async function expectAllThere(): Promise<void> {
  await shards.settled(MATCHES)
  const account = await players.account(shards)
  expect(account).toMatchObject({ inputsLost: 0, inputsTwice: 0, unseated: 0 })
  expect(account.presses).toBeGreaterThan(BOTS)
  expect(account.messages).toBeGreaterThan(0)
  const bots = await players.tallies()
  expect(bots.map(({ open, connected, why }) => ({ open, connected, why }))).toEqual(
    bots.map(() => ({ open: true, connected: true, why: '' })),
  )
  const events = shards.allEvents
  expect(
    events
      .filter(({ event }) => event === 'rules-created')
      .map(({ room }) => room)
      .sort(),
  ).toEqual(MATCHES)
  expect(events.filter(({ event }) => /replay-|not-deterministic/.test(event))).toEqual([])
}

it(
  'when a shard is killed, its matches continue elsewhere with every press and message counted once',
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
    const shardIds = new Map(shards.living.map((shard) => [shard, shard.status?.life]))
    const victim = await lose('freeze')
    await eventually(
      'a new life',
      () => victim.status?.life !== shardIds.get(victim) && victim.status?.hasLease === true,
      40_000,
    )
    await expectAllThere()
    expect((await players.tallies()).reduce((all, { staleFrames }) => all + staleFrames, 0)).toBe(0)
  },
  SLOW,
)

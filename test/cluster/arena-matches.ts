/** Two arena matches on three real shards, with SDK bots as players. */
import { expect } from 'vitest'
import { ArenaShards } from '../../bench/src/shards/arena-shards.ts'
import type { Account, MatchPlayers } from '../../bench/src/shards/match-players.ts'
import type { Shard } from '../../bench/src/shards/shard.ts'
import { shareUntilFailure } from '../../scripts/rigs/shared-set-up.ts'

export const MATCHES = ['den', 'pit']
export const BOTS = 3
export const SLOW = 90_000

export let shards: ArenaShards
export let players: MatchPlayers

/** Sets `shards` and `players` for all tests of the calling file. After a failed test, both start anew. */
export function shareMatches(): void {
  const start = async () => {
    shards = new ArenaShards()
    players = await shards.play(['a', 'b', 'c'], { rooms: MATCHES, bots: BOTS, processes: 1, seed: 1 })
    await shards.settled(MATCHES)
  }
  shareUntilFailure(start, () => shards.end(), SLOW)
}

/**
 * Checks that every bot has its seat, and that no input was applied twice or lost unreported. In real time, a stall can
 * lose a press: the client drops it, or the server refuses it as late, and `room.stats` says so.
 */
export async function expectInputsAccountedFor(): Promise<Account> {
  await shards.settled(MATCHES)
  const account = await players.account(shards)
  expect(account).toMatchObject({ inputsUnexplained: 0, inputsTwice: 0, unseated: 0 })
  expect(account.presses).toBeGreaterThan(BOTS)
  return account
}

/** Checks that all bots still play without a lost connection, and that their inputs are accounted for. */
export async function expectUndisturbed(): Promise<void> {
  await expectInputsAccountedFor()
  const bots = await players.tallies()
  expect(bots.map(({ open, losses, why }) => ({ open, losses, why }))).toEqual(
    bots.map(() => ({ open: true, losses: [], why: '' })),
  )
}

export async function restart(shard: Shard): Promise<void> {
  expect(await shard.drain()).toEqual({ code: 0, signal: null })
  await shards.settled(MATCHES)
  await shards.add(shard.name)
  await shards.settled(MATCHES)
}

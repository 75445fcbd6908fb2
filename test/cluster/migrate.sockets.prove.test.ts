/** Moves arena matches between real shards while SDK bots play. No player may lose its connection or an input. */
import { expect, it } from 'vitest'
import type { MatchPlayers } from '../../bench/src/shards/match-players.ts'
import { type Shard, type ShardOptions, Shards } from '../../bench/src/shards/shards.ts'
import { shareUntilFailure } from '../../scripts/shared-set-up.ts'
import { BOTS, MATCHES, NAMES, startMatches } from './arena-matches.ts'

const SLOW = 90_000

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
 * Checks that all bots still play without a lost connection, and that each of their inputs was counted exactly once.
 */
async function expectUndisturbed(): Promise<void> {
  await shards.settled(MATCHES)
  const account = await players.account(shards)
  expect(account).toMatchObject({ inputsLost: 0, inputsTwice: 0, unseated: 0 })
  expect(account.presses).toBeGreaterThan(BOTS)
  const bots = await players.tallies()
  expect(bots.map(({ open, losses, why }) => ({ open, losses, why }))).toEqual(
    bots.map(() => ({ open: true, losses: [], why: '' })),
  )
}

async function drain(shard: Shard): Promise<void> {
  shard.child.order({ order: 'drain' })
  await shard.gone()
  expect(shard.child.exit).toEqual({ code: 0, signal: null })
}

async function restart(shard: Shard, options: ShardOptions = {}): Promise<void> {
  await drain(shard)
  await shards.settled(MATCHES)
  await shards.add(shard.name, options)
  await shards.settled(MATCHES)
}

it(
  'a match moves to another shard, and away again when that shard drains, while its players play on',
  async () => {
    const owner = shards.ownerOf('den')
    const target = shards.living.find((shard) => shard !== owner)
    if (owner === undefined || target === undefined)
      throw new Error(
        'no shard runs the match "den", or there is no other shard. Look for errors in the output of the shards.',
      )
    expect(await owner.move('den', target)).toMatchObject({ outcome: 'moved' })
    await shards.settled(MATCHES)
    expect(shards.ownerOf('den')?.name).toBe(target.name)
    const links: boolean[] = []
    const goneOn = async (): Promise<boolean[]> => {
      for (const { room, afterLoss } of (await players.gaps()).gaps) if (room === 'den') links.push(afterLoss)
      return links
    }
    await expect.poll(goneOn, { timeout: 10_000 }).toEqual(Array.from({ length: BOTS }, () => false))
    await restart(target)
    await expectUndisturbed()
  },
  SLOW,
)

it(
  'players play on while all shards restart one after another, with the same build and with a new one',
  async () => {
    for (const [at, name] of NAMES.entries()) {
      const shard = shards.all.find((one) => one.name === name)
      if (shard !== undefined) await restart(shard, at === 0 ? {} : { standby: { build: 'new' } })
    }
    await expectUndisturbed()
  },
  SLOW,
)

// @module-tag long
/** Moves arena matches between real shards while SDK bots play. No player may lose its connection. */
import { expect, it } from 'vitest'
import type { Shard } from '../../bench/src/shards/shard.ts'
import type { ShardOptions } from '../../bench/src/shards/shard-messages.ts'
import { rounds } from '../../scripts/rigs/rounds.ts'
import { BOTS, expectInputsAccountedFor, MATCHES, players, SLOW, shards, shareMatches } from './arena-matches.ts'

shareMatches()

/** Checks that all bots still play without a lost connection, and that their inputs are accounted for. */
async function expectUndisturbed(): Promise<void> {
  await expectInputsAccountedFor()
  const bots = await players.tallies()
  expect(bots.map(({ open, losses, why }) => ({ open, losses, why }))).toEqual(
    bots.map(() => ({ open: true, losses: [], why: '' })),
  )
}

async function restart(shard: Shard, options: ShardOptions = {}): Promise<void> {
  expect(await shard.drain()).toEqual({ code: 0, signal: null })
  await shards.settled(MATCHES)
  await shards.add(shard.name, options)
  await shards.settled(MATCHES)
}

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

// The restart of the test above for each shard, so only `npm run prove` runs it.
if (rounds(0, 1) > 0)
  it(
    'players play on while all shards restart one after another, with the same build and with a new one',
    async () => {
      for (const [at, shard] of shards.all.entries())
        await restart(shard, at === 0 ? {} : { cluster: { standby: { build: 'new' } } })
      await expectUndisturbed()
    },
    SLOW,
  )

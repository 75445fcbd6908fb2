/** Starts two arena matches on three real shards, with SDK bots as players. */
import { MatchPlayers } from '../../bench/src/shards/match-players.ts'
import type { Shards } from '../../bench/src/shards/shards.ts'

export const NAMES = ['a', 'b', 'c']
export const MATCHES = ['den', 'pit']
export const BOTS = 3

/** Starts the shards, and returns the bots once all of them play. */
export async function startMatches(shards: Shards): Promise<MatchPlayers> {
  await shards.start(NAMES)
  const urls = shards.all.flatMap(({ status }) => status?.url ?? [])
  const players = new MatchPlayers({ urls, rooms: MATCHES, bots: BOTS, processes: 1, seed: 1 })
  try {
    await players.ready()
    await shards.settled(MATCHES)
    return players
  } catch (error) {
    await players.end()
    throw error
  }
}

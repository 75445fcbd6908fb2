/** Kills the cluster's authority while matches are played, starts it again, and records what the players noticed. */
import { setTimeout as wait } from 'node:timers/promises'
import { eventually } from '../../../scripts/rigs/eventually.ts'
import { round } from '../figures.ts'
import type { ArenaShards } from '../shards/arena-shards.ts'
import { machineMs } from '../shards/machine-ms.ts'
import type { MatchPlayers } from '../shards/match-players.ts'
import type { EtcdProcess } from './etcd-process.ts'

export type AuthorityLoss = Awaited<ReturnType<typeof loseAuthority>>

/** The authority stays away for `minMs`, and at least until all shards have noticed it. */
export async function loseAuthority(
  shards: ArenaShards,
  players: MatchPlayers,
  authority: Pick<EtcdProcess, 'kill' | 'start'>,
  minMs: number,
) {
  await shards.authorityReady()
  const before = await players.account(shards)
  await players.longestSilenceMs()
  await wait(minMs)
  const calmSilenceMs = await players.longestSilenceMs()
  await players.gaps()
  const killedMs = machineMs()
  const logged = (name: string) =>
    shards.living.map(({ events }) => events.filter(({ event, atMs }) => event.endsWith(name) && atMs >= killedMs))
  await authority.kill()
  await wait(minMs)
  await eventually('the shards to miss the authority', () => logged('authority-away').every(({ length }) => length > 0))
  const startedMs = machineMs()
  await authority.start()
  await shards.authorityReady()
  const readyAfterMs = machineMs() - startedMs
  const silenceMs = await players.longestSilenceMs()
  const gaps = await players.gaps()
  const after = await players.account(shards)
  return {
    awayMs: round(startedMs - killedMs),
    /** The longest time for which any player got no snapshot, from the kill until the authority could vote again. */
    silenceMs: round(silenceMs),
    /** The same, during `awayMs` before the kill. */
    calmSilenceMs: round(calmSilenceMs),
    /** How often a shard paused its rooms, because it had no lease. */
    pauses: logged('frozen').flat().length,
    reconnects: gaps.length,
    inputsLost: Math.max(0, after.inputsLost - before.inputsLost),
    /** The time from the new start of the authority until all shards could use its vote. */
    readyAfterMs: round(readyAfterMs),
  }
}

/** Stops one shard while its matches are played, and records how the other shards continue them. */

import { setTimeout as wait } from 'node:timers/promises'
import { median, round, sum } from '../figures.ts'
import { rolledBackTicks } from '../players/snapshot-monitor.ts'
import { machineMs } from '../shards/machine-ms.ts'
import type { BotGap, MatchPlayers } from '../shards/match-players.ts'
import type { Shard } from '../shards/shard.ts'
import type { Shards } from '../shards/shards.ts'

/** How long to wait until all matches continue. Clients whose match needs longer count as `missing`. */
const PATIENCE_MS = 12_000
const LOOK_MS = 100
/** Gives a frozen shard time to wake up and send outdated snapshots, which the bots count. */
const AFTER_MS = 500

export type Fault = 'kill' | 'freeze' | 'vanish'

interface FaultPlan {
  readonly fault: Fault
  readonly withWord: boolean
}

export type KillResult = Awaited<ReturnType<typeof loseShard>>

export async function loseShard(shards: Shards, players: MatchPlayers, victim: Shard, plan: FaultPlan) {
  const rooms = new Set(victim.status.rooms.map(({ id }) => id))
  const bots = (await players.tallies()).filter(({ room }) => rooms.has(room))
  await players.gaps()
  const survivors = shards.living.filter((shard) => shard !== victim)
  const seen = new Map(survivors.map((shard) => [shard, shard.events.length]))
  let wordMs = Number.NaN
  const kill = async () => {
    await victim.kill()
    wordMs = machineMs() - atMs
    if (plan.withWord && plan.fault === 'kill') shards.reportEnded(victim)
  }
  const atMs = machineMs()
  if (plan.fault === 'kill') await kill()
  else victim.freeze()
  const gaps: BotGap[] = []
  while (gaps.length < bots.length && machineMs() < atMs + PATIENCE_MS) {
    await wait(LOOK_MS)
    for (const gap of await players.gaps())
      if (rooms.has(gap.room) && !gaps.some(({ bot }) => bot === gap.bot)) gaps.push(gap)
  }
  if (plan.fault === 'freeze') victim.wake()
  else if (plan.fault === 'vanish') await kill()
  await wait(AFTER_MS)
  const events = survivors.flatMap((shard) => shard.events.slice(seen.get(shard)))
  const timesOf = (name: string) => events.filter(({ event }) => event === name).map((event) => event.atMs - atMs)
  const restoreOf = (id: string) => events.find(({ event, room }) => event === 'rules-restored' && room === id)
  const restoresMs = [...rooms].flatMap((room) => restoreOf(room) ?? []).map((event) => event.atMs - atMs)
  return {
    ...plan,
    rooms: rooms.size,
    gaps,
    killed: plan.fault === 'freeze' ? undefined : victim.name,
    /** Clients that received no snapshot from their match's new shard. */
    missing: bots.length - gaps.length,
    rolledBack: sum(gaps.map((gap) => rolledBackTicks(gap, restoreOf(gap.room)?.value))),
    replaysMs: survivors.map(({ status }) => status.replayMs),
    /** In ms since the fault. */
    times: {
      /** The process ended. With `withWord`, the bench reports that to the other shards now. */
      wordMs: round(wordMs),
      /** Another shard knew that the victim is no longer a member. */
      viewMs: round(timesOf('cluster-view')[0] ?? Number.NaN),
      takenOverMs: round(Math.min(...timesOf('cluster-room-taken-over'))),
      /** The first match ran again. */
      restoredMs: round(Math.min(...restoresMs)),
      allRestoredMs: round(Math.max(...restoresMs)),
      /** A duration: from a match's first tick on its new shard until a client had a snapshot from there, as a median. */
      frameMs: round(median(gaps.map(({ room, toMs }) => toMs - (restoreOf(room)?.atMs ?? Number.NaN)))),
    },
  }
}

/** Stops one shard while its matches are played, and records how the other shards continue them. */
import { loadavg } from 'node:os'
import { setTimeout as wait } from 'node:timers/promises'
import { median } from '../figures.ts'
import { machineMs } from '../shards/machine-ms.ts'
import type { Gap } from '../shards/match-bot.ts'
import type { MatchPlayers } from '../shards/match-players.ts'
import type { Shard } from '../shards/shard.ts'
import type { ShardEvent } from '../shards/shard-messages.ts'
import type { Shards } from '../shards/shards.ts'
import type { Fault, KillResult } from './kill-result.ts'

/** How long to wait until all matches continue. Clients whose match needs longer count as `missing`. */
const PATIENCE_MS = 12_000
const LOOK_MS = 100
/** Gives a frozen shard time to wake up and send outdated snapshots, which the bots count. */
const AFTER_MS = 500

export interface FaultPlan {
  readonly fault: Fault
  readonly withWord: boolean
}

export async function loseShard(
  shards: Shards,
  players: MatchPlayers,
  victim: Shard,
  plan: FaultPlan,
): Promise<KillResult> {
  const rooms = new Set(victim.status.rooms.map(({ id }) => id))
  const bots = (await players.tallies()).filter(({ room }) => rooms.has(room))
  await players.gaps()
  const survivors = shards.living.filter((shard) => shard !== victim)
  const seen = new Map(survivors.map((shard) => [shard, shard.events.length]))
  const load = loadavg()[0] ?? 0
  let wordMs = Number.NaN
  const kill = async () => {
    await victim.kill()
    wordMs = machineMs() - atMs
    if (plan.withWord && plan.fault === 'kill') shards.reportEnded(victim)
  }
  const atMs = machineMs()
  if (plan.fault === 'kill') await kill()
  else victim.freeze()
  const gaps: Gap[] = []
  while (gaps.length < bots.length && machineMs() < atMs + PATIENCE_MS) {
    await wait(LOOK_MS)
    const heard = await players.gaps()
    for (const gap of heard.gaps)
      if (rooms.has(gap.room) && !gaps.some(({ bot, room }) => bot === gap.bot && room === gap.room)) gaps.push(gap)
  }
  if (plan.fault === 'freeze') victim.wake()
  else if (plan.fault === 'vanish') await kill()
  await wait(AFTER_MS)
  const events = survivors.flatMap((shard) => shard.events.slice(seen.get(shard)))
  return {
    ...plan,
    rooms: rooms.size,
    wordMs,
    gaps,
    missing: bots.length - gaps.length,
    load,
    ...whatSurvivorsDid(events, rooms, gaps, atMs),
    replaysMs: survivors.map(({ status }) => status.replayMs),
  }
}

function whatSurvivorsDid(
  events: readonly ShardEvent[],
  rooms: ReadonlySet<string>,
  gaps: readonly Gap[],
  atMs: number,
): Pick<KillResult, 'viewMs' | 'takenOverMs' | 'restoredMs' | 'allRestoredMs' | 'frameMs' | 'rolledBack'> {
  const restored = new Map<string, ShardEvent>()
  for (const event of events)
    if (event.event === 'rules-restored' && rooms.has(event.room) && !restored.has(event.room))
      restored.set(event.room, event)
  const times = [...restored.values()].map((event) => event.atMs - atMs)
  const takenOver = events.filter(({ event }) => event === 'cluster-room-taken-over').map((event) => event.atMs - atMs)
  const view = events.find(({ event }) => event === 'cluster-view')
  let rolledBack = 0
  // The new shard continues at the tick in the event's `value`. So the ticks from there to `finalTick` were lost.
  for (const { room, finalTick } of gaps)
    rolledBack += Math.max(0, finalTick - ((restored.get(room)?.value ?? finalTick + 1) - 1))
  return {
    viewMs: (view?.atMs ?? Number.NaN) - atMs,
    takenOverMs: Math.min(...takenOver),
    restoredMs: Math.min(...times),
    allRestoredMs: Math.max(...times),
    frameMs: median(gaps.map(({ room, toMs }) => toMs - (restored.get(room)?.atMs ?? Number.NaN))),
    rolledBack,
  }
}

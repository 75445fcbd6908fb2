/** One measurement of one server under a workload, in fresh processes. */
import { setTimeout as wait } from 'node:timers/promises'
import { Child } from '../../child.ts'
import { grown } from '../../figures.ts'
import { type Cost, costOf } from './cost.ts'
import { type PlayersSetup, roomId } from './players.ts'
import type { PlayersProcess } from './players-process.ts'
import type { Served, Servers } from './servers.ts'
import type { Builds, Entry, Workload } from './workload.ts'

export interface Pace {
  readonly rooms: number
  readonly rollMs: number
  readonly warmUpMs: number
  readonly measureMs: number
}

const JOIN_TIMEOUT_MS = 120_000

/** Throws if the server cannot start, or if the players cannot join. */
export async function measureEntry(workload: Workload, entry: Entry, pace: Pace, builds: Builds): Promise<Cost> {
  const script = new URL('players-process.js', await builds.ours())
  const { servers, client } = await entry.start(builds)
  let players: Child<PlayersProcess> | undefined
  try {
    const idle = servers.isCluster ? await withoutPlayers(servers, pace) : undefined
    const { rooms, rollMs } = pace
    const { ports } = servers
    const { hz, link } = entry
    const setup: PlayersSetup = { workload: workload.id, client: client.href, ports, rooms, hz, link, rollMs }
    players = new Child('players', script, setup)
    await players.ask('joined', undefined, JOIN_TIMEOUT_MS)
    const ids = Array.from({ length: rooms }, (_, number) => roomId(number))
    await servers.settled(ids)
    await wait(pace.warmUpMs / 3)
    await players.ask('calmDown')
    await wait((2 * pace.warmUpMs) / 3)

    const before = await servers.spent()
    await players.ask('start')
    await wait(pace.measureMs)
    const [after, figures] = await Promise.all([servers.spent(), players.ask('figures')])
    await servers.settled(ids)
    return costOf(workload, pace, { ...grown(before, after), rssMb: after.rssMb }, figures, idle)
  } finally {
    await players?.stop()
    await servers.stop()
  }
}

async function withoutPlayers(servers: Servers, { warmUpMs, measureMs }: Pace): Promise<Served> {
  await wait((2 * warmUpMs) / 3)
  const before = await servers.spent()
  await wait(measureMs / 3)
  return grown(before, await servers.spent())
}

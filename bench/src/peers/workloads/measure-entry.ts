/** One measurement of one server under a workload, in fresh processes. */
import { setTimeout as wait } from 'node:timers/promises'
import { Child } from '../../child.ts'
import { grown } from '../../figures.ts'
import { type Cost, combinedCost, costOf } from './cost.ts'
import { type Pass, type PlayersSetup, roomId } from './players.ts'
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
  const { hz, link } = entry
  const common = { workload: workload.id, client: client.href, ports: servers.ports, hz, link, rollMs: pace.rollMs }
  try {
    const idle = servers.isCluster ? await withoutPlayers(servers, pace) : undefined
    const measure = async (pass: Pass, rooms: number) => {
      const setup: PlayersSetup = { ...common, pass, rooms }
      const { served, played } = await play(script, setup, servers, pace)
      return costOf(workload, setup, served, played, idle)
    }
    if (workload.clientRooms === undefined) return await measure('both', pace.rooms)
    const ofServer = await measure('server', pace.rooms)
    return combinedCost(ofServer, await measure('clients', Math.min(pace.rooms, workload.clientRooms)))
  } finally {
    await servers.stop()
  }
}

async function play(script: URL, setup: PlayersSetup, servers: Servers, pace: Pace) {
  const players = new Child<PlayersProcess>('players', script, setup)
  try {
    await players.ask('joined', undefined, JOIN_TIMEOUT_MS)
    const ids = Array.from({ length: setup.rooms }, (_, number) => roomId(number, setup.pass))
    await servers.settled(ids)
    await wait(pace.warmUpMs / 3)
    await players.ask('calmDown')
    await wait((2 * pace.warmUpMs) / 3)

    const before = await servers.spent()
    await players.ask('start')
    await wait(pace.measureMs)
    const [after, played] = await Promise.all([servers.spent(), players.ask('figures')])
    await servers.settled(ids)
    // A server would notice only after seconds that the players on WebRTC have gone.
    await players.ask('leave')
    return { served: { ...grown(before, after), rssMb: after.rssMb }, played }
  } finally {
    await players.stop()
  }
}

async function withoutPlayers(servers: Servers, { warmUpMs, measureMs }: Pace): Promise<Served> {
  await wait((2 * warmUpMs) / 3)
  const before = await servers.spent()
  await wait(measureMs / 3)
  return grown(before, await servers.spent())
}

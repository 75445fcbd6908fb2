/** One server of a workload, which stays up for all rounds, and the processes of players who come and go. */
import { setTimeout as wait } from 'node:timers/promises'
import { Child } from '../../child.ts'
import { grown } from '../../figures.ts'
import type { CorePlacement } from '../../load/core-placement.ts'
import { settle, type WarmUp, warmUp } from '../../load/warm-up.ts'
import { type Cost, costOf } from './cost.ts'
import { type Pass, type PlayersSetup, roomId } from './players.ts'
import type { PlayersProcess } from './players-process.ts'
import type { Served, Servers } from './servers.ts'
import type { Builds, Entry, Workload } from './workload.ts'

export interface Pace {
  readonly rooms: number
  readonly rollMs: number
  /** Undefined means: until the compiler rests. */
  readonly warmUpSeconds: number | undefined
  /** The least time that players play on a warm server before they are measured. */
  readonly settleMs: number
  readonly measureMs: number
}

/** Players who have joined. Each function throws if a process has ended. */
export interface Party {
  /** Warms up what the pass measures: the clients in their own pass, and otherwise the server. */
  warmUp(): Promise<WarmUp>
  settle(): Promise<void>
  measure(): Promise<Cost>
  leave(): Promise<void>
}

export interface RunningEntry {
  /** Throws if the players cannot join. */
  join(pass: Pass, rooms: number): Promise<Party>
  stop(): Promise<void>
}

const JOIN_TIMEOUT_MS = 120_000

/** Throws if the server cannot start. */
export async function startEntry(
  workload: Workload,
  { start, hz, link }: Entry,
  pace: Pace,
  builds: Builds,
  placement: CorePlacement,
): Promise<RunningEntry> {
  const script = new URL('players-process.js', await builds.ours())
  const { servers, client } = await start(builds)
  const common = { workload: workload.id, client: client.href, ports: servers.ports, hz, link, rollMs: pace.rollMs }
  let idle: Served | undefined
  let usedRooms = 0

  async function join(pass: Pass, rooms: number): Promise<Party> {
    if (servers.isCluster) idle ??= await withoutPlayers(servers, pace)
    const setup: PlayersSetup = { ...common, pass, rooms, firstRoom: usedRooms }
    usedRooms += rooms
    const ids = Array.from({ length: rooms }, (_, number) => roomId(setup, number))
    const players = new Child<PlayersProcess>('players', script, setup)
    try {
      await players.ask('joined', undefined, JOIN_TIMEOUT_MS)
      await servers.settled(ids)
    } catch (error) {
      await players.stop()
      throw error
    }
    const codeBytes = pass === 'clients' ? () => players.ask('codeBytes') : servers.codeBytes
    return {
      warmUp: () => warmUp(codeBytes, pace.warmUpSeconds),
      async settle() {
        if (pass === 'server') {
          servers.place(placement)
          placement.placePlayers(players.pid)
        }
        await players.ask('calmDown')
        await settle(codeBytes, pace.settleMs)
      },
      async measure() {
        const before = await servers.spent()
        await players.ask('start')
        await wait(pace.measureMs)
        const [after, played] = await Promise.all([servers.spent(), players.ask('figures')])
        await servers.settled(ids)
        return costOf(workload, setup, { ...grown(before, after), rssMb: after.rssMb }, played, idle)
      },
      // A server would notice only after seconds that the players on WebRTC have gone.
      leave: () => players.ask('leave').finally(() => players.stop()),
    }
  }

  return { join, stop: () => servers.stop() }
}

async function withoutPlayers(servers: Servers, { settleMs, measureMs }: Pace): Promise<Served> {
  await wait(settleMs)
  const before = await servers.spent()
  await wait(measureMs / 3)
  return grown(before, await servers.spent())
}

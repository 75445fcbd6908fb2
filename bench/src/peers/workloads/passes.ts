/** How the servers of a workload get their players. */
import type { BenchServer } from '../../harness/bench-server.ts'
import { ClientCrowd } from '../../harness/client-crowd.ts'
import type { CorePlacement } from '../../harness/core-placement.ts'
import { inTurns, type Rounds, sideBySide } from '../../harness/rounds.ts'
import { settle, warmUp } from '../../harness/warm-up.ts'
import { type Cost, costOf } from './cost.ts'
import type { Pass, PlayersPlan } from './players.ts'
import type { PlayersProcess } from './players-process.ts'
import type { Entry, Workload } from './workloads.ts'

export interface Pace {
  readonly rooms: number
  readonly rounds: number
  readonly rollMs: number
  /** Undefined means: until the compiler rests. */
  readonly warmUpSeconds: number | undefined
  /** The least time that players play on a warm server before they are measured. */
  readonly settleMs: number
  readonly measureMs: number
}

export type Started = Entry & { readonly running: Promise<BenchServer> }

/** More would fill over half of two slow cores, and delay each other's messages. */
const MAX_SIDE_BY_SIDE = 4

let usedRooms = 0

/** Starts a crowd in new rooms. */
async function crowdAt({ running, link }: Started, workload: Workload, pace: Pace, pass: Pass) {
  const server = await running
  const { rooms, rollMs } = pace
  const plan: PlayersPlan = {
    workload: workload.id,
    pass,
    rooms,
    firstRoom: usedRooms,
    hz: workload.game.hz,
    link,
    rollMs,
  }
  usedRooms += rooms
  const crowd = new ClientCrowd<PlayersProcess>(server, plan)
  const codeBytes = pass === 'clients' ? () => crowd.child.ask('codeBytes') : server.codeBytes
  return {
    server,
    crowd,
    warmUp: () => warmUp(codeBytes, pace.warmUpSeconds),
    settle: () => crowd.child.ask('calmDown').then(() => settle(codeBytes, pace.settleMs)),
    async measure(): Promise<Cost> {
      const { served, played } = await server.measure(crowd, pace.measureMs)
      return costOf(workload, plan, served, played)
    },
  }
}

type Party = Awaited<ReturnType<typeof crowdAt>>

/** For the full load: one server plays at a time, and gets new players in each round. */
export function fullLoad(all: readonly Started[], workload: Workload, pace: Pace, placement: CorePlacement) {
  async function play<Result>(started: Started, use: (party: Party) => Promise<Result>): Promise<Result> {
    const party = await crowdAt(started, workload, pace, 'server')
    return party.server.play(party.crowd, () => use(party))
  }
  const entrants = all.map((started) => ({
    id: started.id,
    describe,
    warmUp: () => play(started, (party) => party.warmUp()),
    measure: () =>
      play(started, (party) => {
        placement.placeServer(party.server.pid)
        placement.placePlayers(party.crowd.child.pid)
        return party.settle().then(party.measure)
      }),
  }))
  return inTurns(entrants, pace.rounds)
}

/** For a light load: the servers of a group play at the same time, and keep their players for all rounds. */
export async function lightLoad(all: readonly Started[], workload: Workload, pace: Pace, pass: Pass) {
  const groups = Math.ceil(all.length / MAX_SIDE_BY_SIDE)
  const passed: Rounds<Cost>[] = []
  for (let group = 0; group < groups; group++) {
    const members = []
    for (const started of all.filter((_, at) => at % groups === group)) {
      const party = crowdAt(started, workload, pace, pass)
      const joined = party.then(({ crowd }) => crowd.join()).then(() => party)
      await Promise.allSettled([joined])
      members.push({
        id: started.id,
        describe,
        warmUp: () => joined.then((own) => own.warmUp().finally(own.settle)),
        measure: () => joined.then((own) => own.measure()),
        leave: () => party.then(({ crowd }) => crowd.leave()),
      })
    }
    for (const [at, one] of (await sideBySide(members, pace.rounds)).entries()) passed[group + at * groups] = one
    await Promise.allSettled(members.map(({ leave }) => leave()))
  }
  return passed
}

function describe(cost: Cost): string {
  return `server ${cost.serverMicros.toFixed(0)} µs  client ${cost.clientMicros.toFixed(0)} µs  age ${cost.ageP50Ms.toFixed(0)} and ${cost.ageP99Ms.toFixed(0)} ms  clients busy ${cost.clientsBusyPct.toFixed(0)} %  ${cost.problem ?? ''}`
}

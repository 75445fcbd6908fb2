/** Finds out how many players the servers hold, offers them more, and counts what those inside lose. */
import { setTimeout as wait } from 'node:timers/promises'
import type { Child } from '../child.ts'
import { round, sumEach } from '../figures.ts'
import { ROOM_SIZE } from './costly-game.ts'
import type { CrowdCalls } from './crowd-process.ts'
import type { Servers } from './servers.ts'

export interface Rush {
  /** How many times the players that the servers hold want to play. */
  readonly times: number
  /** The next three are shares of `--seconds`. */
  readonly length: number
  readonly arrivesWithin: number
  readonly coreTakenFrom: number
}

export interface Stage {
  readonly servers: Servers
  /** They are inside before a rush, and stay after it. */
  readonly residents: Child<CrowdCalls>
  /** They have a process of their own, so that their attempts do not stall the residents. */
  readonly newcomers: Child<CrowdCalls>
}

const FIRST_GUESS = 48
const STEPS = 3
const MEASURED_AT = 0.7
const WARM_UP_MS = 3_000
const MEASURE_MS = 2_000
const ENTER_MS = 60_000
const CUT_EVERY_MS = 5_000
const FIRST_CUT_MS = 500
const LOOK_MS = 100
/** Play is normal from the moment after which it is good for this long. */
const GOOD_MS = 1_500
const MAX_RECOVERY_MS = 20_000

/** Returns how many players would fill the core. Each step comes nearer to it, because a player costs less then. */
export async function measureHeld({ servers, residents }: Stage): Promise<number> {
  let held = FIRST_GUESS
  for (let step = 0, offered = 0; step < STEPS; step++) {
    const count = Math.max(0, Math.round(MEASURED_AT * held) - offered)
    offered += count
    await residents.ask('offer', { urls: servers.urls, name: 'first', count, withinMs: 0 })
    await wait(WARM_UP_MS)
    const read = async () => ({ cpuS: (await servers.metrics())('process_cpu_seconds_total'), atMs: performance.now() })
    const before = await read()
    await wait(MEASURE_MS)
    const after = await read()
    held = ((await residents.ask('inside')) * (after.atMs - before.atMs)) / (1000 * (after.cpuS - before.cpuS))
  }
  await residents.ask('leave')
  return Math.round(held)
}

function halfOf(held: number): number {
  return ROOM_SIZE * Math.max(1, Math.round(held / 2 / ROOM_SIZE))
}

export async function playRush(stage: Stage, name: string, rush: Rush, held: number, seconds: number) {
  const { servers, residents, newcomers } = stage
  const { urls } = servers
  const [ms, staying, offered] = [1000 * seconds, halfOf(held), rush.times * held]
  await residents.ask('enter', { urls, name: `${name}-stay`, count: staying, withinMs: 0 }, ENTER_MS)
  await wait(GOOD_MS)
  const before = await servers.metrics()
  await Promise.all([residents.ask('begin'), newcomers.ask('begin')])

  const taken = wait(rush.coreTakenFrom * ms).then(() => servers.takeCore())
  const untilMs = performance.now() + rush.length * ms
  await newcomers.ask('offer', { urls, name, count: offered - staying, withinMs: rush.arrivesWithin * ms })
  const returns = cutUntil(residents, untilMs)
  await wait(Math.max(0, untilMs - performance.now()))
  const freeCore = await taken
  freeCore()

  const left = newcomers.ask('count').finally(() => newcomers.ask('leave'))
  const normalMs = await timeUntilNormal(stage, name, left)
  const returnMs = Math.max(0, ...(await returns))
  const crowds = [await residents.ask('count'), await left]
  const after = await servers.metrics()
  await residents.ask('leave')
  const grown = (metric: string) => after(metric) - before(metric)
  const counts = sumEach(crowds.map((crowd) => crowd.counts))
  const figures = {
    offered,
    inside: counts.inside,
    refusalsWithTime: counts.turnedAway,
    seatsLost: counts.seatsLost,
    pressesMade: counts.made,
    pressesLost: counts.lost,
    ofThemDroppedByClients: counts.dropped,
    ofThemRefusedAsLate: counts.refused,
    pressesAppliedTwice: counts.twice,
    falseFailovers: grown('tickmesh_cluster_takeovers_total'),
    leasesLost: grown('tickmesh_cluster_pauses_total'),
    percentReconnected: round((100 * counts.reconnected) / counts.inside, 1),
    secondsUntilNormal: round(normalMs / 1000, 1),
    msOfLongestReturn: round(returnMs),
    percentOfCoreForClients: round(100 * crowds.reduce((all, { cpuShare }) => all + cpuShare, 0)),
    msOfLongestClientStall: round(Math.max(...crowds.map(({ stallMs }) => stallMs))),
  }
  const reasons = [...new Set(crowds.flatMap(({ lost }) => lost))]
  return { figures, reasons, otherFailedJoins: sumEach(crowds.map(({ failures }) => failures)) }
}

/** Cuts the link of one player again and again. Returns how long it took to come back each time. */
async function cutUntil(residents: Child<CrowdCalls>, untilMs: number): Promise<number[]> {
  const returns: number[] = []
  for (let waitMs = FIRST_CUT_MS; performance.now() + waitMs + GOOD_MS < untilMs; waitMs = CUT_EVERY_MS) {
    await wait(waitMs)
    returns.push(await residents.ask('cut', undefined, ENTER_MS))
  }
  return returns
}

/** Play is normal when all residents get all snapshots in time, and a new player gets in. */
async function timeUntilNormal({ servers, residents, newcomers }: Stage, name: string, left: Promise<unknown>) {
  const fromMs = performance.now()
  const visit = left.then(async () => {
    await newcomers.ask('visit', { urls: servers.urls, name: `${name}-late` }, ENTER_MS)
    return performance.now()
  })
  let badMs = fromMs
  while (performance.now() - badMs < GOOD_MS && badMs - fromMs < MAX_RECOVERY_MS) {
    await wait(LOOK_MS)
    if (!(await residents.ask('havePlayedWell'))) badMs = performance.now()
  }
  return Math.max(badMs, await visit) - fromMs
}

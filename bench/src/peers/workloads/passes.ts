/** The two schedules by which servers get their players. An error of one server is its result, and stops no other. */
import { turnOrder } from '../../load/turn-order.ts'
import { type WarmUp, warmSeveral } from '../../load/warm-up.ts'
import { problemText } from '../../problem-text.ts'
import { progress } from '../../report.ts'
import type { Cost } from './cost.ts'
import type { Pass } from './players.ts'
import type { Party, RunningEntry } from './running-entry.ts'

/** More would fill over half of two slow cores, and delay each other's messages. */
const MAX_SIDE_BY_SIDE = 4

export interface Entrant {
  readonly id: string
  /** Rejected if the server could not start. */
  readonly running: Promise<RunningEntry>
}

export interface Passed {
  warmUp?: WarmUp
  /** Each round has a measurement, or the reason why there is none. */
  readonly rounds: (Cost | string)[]
}

/** For the full load: one server plays at a time, and gets new players and rooms in each round. */
export async function inTurns(entrants: readonly Entrant[], rooms: number, rounds: number): Promise<Passed[]> {
  const all = entrants.map((entrant) => ({ ...entrant, passed: { rounds: [] } as Passed }))
  async function withParty<Result>({ running }: Entrant, use: (party: Party) => Promise<Result>): Promise<Result> {
    const party = await (await running).join('server', rooms)
    return use(party).finally(party.leave)
  }
  const failures = new Map<string, string>()
  await warmSeveral(all, async (one) => {
    const warmed = await withParty(one, (party) => party.warmUp()).catch(problemText)
    if (typeof warmed === 'string') failures.set(one.id, warmed)
    else one.passed.warmUp = warmed
    reportWarmUp(one.id, warmed)
  })
  for (let round = 0; round < rounds; round++) {
    progress(`round ${round + 1} of ${rounds}`)
    for (const one of turnOrder(all, round)) {
      const cost =
        failures.get(one.id) ?? (await withParty(one, (party) => party.settle().then(party.measure)).catch(problemText))
      one.passed.rounds.push(cost)
      reportCost(one.id, cost)
    }
  }
  return all.map(({ passed }) => passed)
}

/** For light loads: the servers of a group play at the same time, and keep their players for all rounds. */
export async function inGroups(
  entrants: readonly Entrant[],
  pass: Pass,
  rooms: number,
  rounds: number,
): Promise<Passed[]> {
  const groups = Math.ceil(entrants.length / MAX_SIDE_BY_SIDE)
  const passed: Passed[] = []
  for (let group = 0; group < groups; group++) {
    const members = entrants.filter((_, at) => at % groups === group)
    for (const [at, one] of (await sideBySide(members, pass, rooms, rounds)).entries())
      passed[group + at * groups] = one
  }
  return passed
}

async function sideBySide(entrants: readonly Entrant[], pass: Pass, rooms: number, rounds: number): Promise<Passed[]> {
  const all: { id: string; party: Promise<Party>; passed: Passed }[] = []
  try {
    for (const { id, running } of entrants) {
      const party = running.then((entry) => entry.join(pass, rooms))
      await Promise.allSettled([party])
      all.push({ id, party, passed: { rounds: [] } })
    }
    const failures = new Map<string, string>()
    const warming = all.map(async ({ id, party, passed }) => {
      const warmed = await party.then((joined) => joined.warmUp().finally(joined.settle)).catch(problemText)
      if (typeof warmed === 'string') failures.set(id, warmed)
      else passed.warmUp = warmed
      reportWarmUp(id, warmed)
    })
    await Promise.all(warming)
    for (let round = 0; round < rounds; round++) {
      progress(`round ${round + 1} of ${rounds}, side by side`)
      const measuring = all.map(async ({ id, party, passed }) => {
        const cost = failures.get(id) ?? (await party.then((joined) => joined.measure()).catch(problemText))
        passed.rounds.push(cost)
        reportCost(id, cost)
      })
      await Promise.all(measuring)
    }
    return all.map(({ passed }) => passed)
  } finally {
    await Promise.allSettled(all.map(async ({ party }) => (await party).leave()))
  }
}

function reportWarmUp(id: string, warmed: WarmUp | string): void {
  progress(`${id.padEnd(18)} ${typeof warmed === 'string' ? warmed : `warm-up ${warmed.seconds} s, ${warmed.end}`}`)
}

function reportCost(id: string, cost: Cost | string): void {
  const line =
    typeof cost === 'string'
      ? cost
      : `server ${cost.serverMicros.toFixed(0)} µs  client ${cost.clientMicros.toFixed(0)} µs  age ${cost.ageP50Ms.toFixed(0)} and ${cost.ageP99Ms.toFixed(0)} ms  clients busy ${cost.clientsBusyPct.toFixed(0)} %  ${cost.problem ?? ''}`
  progress(`${id.padEnd(18)} ${line}`)
}

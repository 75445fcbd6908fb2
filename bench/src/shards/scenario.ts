/** Drives the benches that disturb a real cluster again and again while bots play arena matches on it. */
import { cpus, loadavg } from 'node:os'
import { setTimeout as wait } from 'node:timers/promises'
import type { ServeClusterOptions } from '@tickmesh/server'
import { SeededRandom } from '@tickmesh/shared'
import { ProgressMeter } from '../../../tickmesh/src/commands/bench/progress-meter.ts'
import { median, round, sum } from '../figures.ts'
import { type Options, option, SEED } from '../options.ts'
import { judged, table } from '../report.ts'
import { ArenaShards } from './arena-shards.ts'
import type { MatchPlayers } from './match-players.ts'

const BOT_PROCESSES = 2
const MAX_PROBLEMS = 10

export const STAGE_OPTIONS = {
  matches: option.number(10, 1, 100),
  bots: option.number(8, 1, 16),
  shards: option.number(3, 2, 9),
  seed: SEED,
}

export interface Stage {
  readonly shards: ArenaShards
  readonly players: MatchPlayers
  readonly rooms: readonly string[]
  readonly random: SeededRandom
}

interface Scenario<Outcome> {
  readonly name: string
  readonly times: number
  readonly cluster: Partial<ServeClusterOptions>
  readonly warmUpMs: number
  /** Disturbs the cluster once. The driver then restarts the shards that were killed, and waits until all have settled. */
  disturb(stage: Stage, at: number): Promise<Outcome>
}

interface Disturbance {
  /** Ticks that were lost after the server had reported them as committed. Each counts as a lost input. */
  readonly rolledBack: number
  readonly killed?: string | undefined
}

/** If the cluster does not recover from a disturbance, this stops there and returns the results so far. */
export async function playScenario<Outcome extends Disturbance>(
  plan: Options<typeof STAGE_OPTIONS>,
  scenario: Scenario<Outcome>,
) {
  const names = Array.from({ length: plan.shards }, (_, at) => `shard-${at + 1}`)
  const rooms = Array.from({ length: plan.matches }, (_, at) => `match-${at + 1}`)
  const shards = new ArenaShards(scenario.cluster)
  const meter = new ProgressMeter(scenario.times)
  try {
    meter.begin('starting the cluster and its players')
    const players = await shards.play(names, { rooms, bots: plan.bots, processes: BOT_PROCESSES, seed: plan.seed })
    await wait(scenario.warmUpMs)
    await shards.settled(rooms)
    const stage = { shards, players, rooms, random: new SeededRandom(plan.seed) }
    const outcomes: (Outcome & { readonly load: number })[] = []
    const problems: string[] = []
    for (let at = 0; at < scenario.times && problems.length === 0; at++) {
      meter.begin(`${scenario.name} ${at + 1} of ${scenario.times}`)
      const outcome = { load: round(loadavg()[0] ?? 0, 1), ...(await scenario.disturb(stage, at)) }
      outcomes.push(outcome)
      try {
        if (outcome.killed !== undefined) await shards.add(outcome.killed)
        await shards.settled(rooms)
      } catch (error) {
        problems.push(String(error))
      }
      meter.advance()
    }
    const account = await players.account(shards)
    const bots = await players.tallies()
    const desyncs = shards.events.filter(({ event }) => /replay-differs|replay-failed/.test(event))
    problems.push(...bots.flatMap(({ why }) => why || []), ...desyncs.map(({ message }) => message))
    const figures = {
      clients: bots.length,
      ...account,
      inputsLost: account.inputsLost + sum(outcomes.map(({ rolledBack }) => rolledBack)),
      stateHashMismatches: desyncs.length,
      problems: [...new Set(problems)].slice(0, MAX_PROBLEMS),
      loadAverage: median(outcomes.map(({ load }) => load)),
      cores: cpus().length,
    }
    return { outcomes, bots, figures, createdRooms: shards.logged('rules-created').map(({ room }) => room) }
  } finally {
    meter.end()
    await shards.end()
  }
}

/** Prints a scenario's own `rows`, and then the figures that all scenarios have. */
export function showScenario(figures: Awaited<ReturnType<typeof playScenario>>['figures'], rows: string[][]): void {
  table([
    ...rows,
    ['inputs made', `${figures.presses + figures.messages}`],
    ['inputs lost', judged(figures.inputsLost, 0)],
    ['  dropped by the client', `${figures.pressesDropped}`],
    ['  refused as late', `${figures.pressesRefused}`],
    ['inputs applied twice', judged(figures.inputsTwice, 0)],
    ['replayed ticks that differ', judged(figures.stateHashMismatches, 0)],
    ['load average', `${figures.loadAverage} on ${figures.cores} cores`],
  ])
  for (const problem of figures.problems) console.log(`  ${problem}`)
}

/** The schedules by which several servers are compared. An error of one server is its result, and stops no other. */
import { problemText } from '../problem-text.ts'
import { progress } from '../report.ts'
import { BenchServer } from './bench-server.ts'
import type { BenchGame } from './server-setup.ts'
import type { ServerId } from './servers.ts'
import { type WarmUp, warmSeveral } from './warm-up.ts'

export interface Entrant<Figures> {
  readonly id: string
  warmUp(): Promise<WarmUp>
  measure(): Promise<Figures>
  /** One line, for the terminal. */
  describe(figures: Figures): string
}

export interface Rounds<Figures> {
  warmUp?: WarmUp | undefined
  /** Each round has a measurement, or the reason why there is none. */
  readonly rounds: (Figures | string)[]
}

/** Starts one server after the other, and stops all after `use`. One that cannot start is a rejected promise. */
export async function withServers<Choice extends { readonly server: ServerId }, Result>(
  game: BenchGame,
  choices: readonly Choice[],
  use: (started: readonly (Choice & { readonly running: Promise<BenchServer> })[]) => Promise<Result>,
): Promise<Result> {
  const started = []
  for (const choice of choices) {
    const running = BenchServer.start(game, choice.server)
    await Promise.allSettled([running])
    started.push({ ...choice, running })
  }
  try {
    return await use(started)
  } finally {
    await Promise.allSettled(started.map(async ({ running }) => (await running).stop()))
  }
}

/** Every second round runs backwards, so that a machine that gets slower or faster favours no server. */
export function turnOrder<Server>(servers: readonly Server[], round: number): readonly Server[] {
  return round % 2 === 0 ? servers : servers.toReversed()
}

/** For a full load: one server is measured at a time. */
export async function inTurns<Figures>(
  entrants: readonly Entrant<Figures>[],
  rounds: number,
): Promise<Rounds<Figures>[]> {
  const all = entrants.map((entrant) => new Recorder(entrant))
  await warmSeveral(all, (one) => one.warm())
  for (let round = 0; round < rounds; round++) {
    progress(`round ${round + 1} of ${rounds}`)
    for (const one of turnOrder(all, round)) await one.measure()
  }
  return all
}

/** For a light load: all servers are measured at the same time. */
export async function sideBySide<Figures>(
  entrants: readonly Entrant<Figures>[],
  rounds: number,
): Promise<Rounds<Figures>[]> {
  const all = entrants.map((entrant) => new Recorder(entrant))
  await Promise.all(all.map((one) => one.warm()))
  for (let round = 0; round < rounds; round++) {
    progress(`round ${round + 1} of ${rounds}, side by side`)
    await Promise.all(all.map((one) => one.measure()))
  }
  return all
}

class Recorder<Figures> implements Rounds<Figures> {
  warmUp: WarmUp | undefined
  readonly rounds: (Figures | string)[] = []
  readonly #entrant: Entrant<Figures>
  #failure: string | undefined

  constructor(entrant: Entrant<Figures>) {
    this.#entrant = entrant
  }

  async warm(): Promise<void> {
    const warmed = await this.#entrant.warmUp().catch(problemText)
    if (typeof warmed === 'string') this.#failure = warmed
    else this.warmUp = warmed
    this.#show(typeof warmed === 'string' ? warmed : `warm-up ${warmed.seconds} s, ${warmed.end}`)
  }

  async measure(): Promise<void> {
    const figures = this.#failure ?? (await this.#entrant.measure().catch(problemText))
    this.rounds.push(figures)
    this.#show(typeof figures === 'string' ? figures : this.#entrant.describe(figures))
  }

  #show(line: string): void {
    progress(`${this.#entrant.id.padEnd(18)} ${line}`)
  }
}

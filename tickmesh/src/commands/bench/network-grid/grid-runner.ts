/** Plays the matches of a grid in worker processes, and shows the progress. Every bench with a grid of networks uses it. */
import type { ProgressMeter } from '../progress-meter.ts'
import { shareOut } from '../workers.ts'

interface Matches<Worker, Match, Result> {
  /** What the progress meter shows while the match runs. */
  nameOf(match: Match): string
  play(worker: Worker, match: Match): Promise<Result>
  /** Asked when a worker is free for the match. If it returns false, the match is left out. */
  fits?(match: Match): boolean
}

export class GridRunner<Worker extends { end(): void }> {
  readonly workers: readonly Worker[]
  readonly #meter: ProgressMeter | undefined

  constructor(workers: readonly Worker[], meter: ProgressMeter | undefined) {
    this.workers = workers
    this.#meter = meter
  }

  /** Resolves with the results of the played matches, in the order of `matches`. Rejects if one match fails. */
  async playEach<Match, Result>(
    matches: readonly Match[],
    { nameOf, play, fits = () => true }: Matches<Worker, Match, Result>,
  ): Promise<Result[]> {
    const results = await shareOut(this.workers, matches, async (worker, match) => {
      if (!fits(match)) return []
      this.#meter?.begin(nameOf(match))
      const result = await play(worker, match)
      this.#meter?.advance()
      return [result]
    })
    return results.flat()
  }

  /** Clears the progress meter, and kills the workers. */
  end(): void {
    this.#meter?.end()
    for (const worker of this.workers) worker.end()
  }
}

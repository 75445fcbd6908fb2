/** The players of a load test, in one process for each core that the server leaves. */

import { randomBytes } from 'node:crypto'
import { sum } from '../../../testing/statistics.ts'
import type { GameFacts, PlayChoices } from '../bench-player.ts'
import { gameWorker } from '../game-worker.ts'
import type { Worker } from '../workers.ts'
import type { Fill, Filled, PlayerFigures, PlayersTasks } from './players-process.ts'

/** A process that is full answers late, and a join may wait for its time limit. */
const PATIENCE_MS = 30_000

export class ClientPool {
  readonly #workers: readonly Worker<PlayersTasks>[]
  readonly #choices: PlayChoices
  readonly #link: Fill['link']
  /** Keeps the rooms of this run apart from those of people, and of other runs. */
  readonly #prefix = `bench-${randomBytes(4).toString('hex')}`

  constructor(processes: number, choices: PlayChoices, link: Fill['link']) {
    this.#workers = Array.from({ length: processes }, () => gameWorker('players', import.meta.url))
    this.#choices = choices
    this.#link = link
  }

  async facts(): Promise<GameFacts> {
    const [facts] = await Promise.all(this.#workers.map((worker) => worker.ask('facts', this.#choices, PATIENCE_MS)))
    if (facts === undefined) throw new Error('A crowd needs at least one process.')
    return facts
  }

  /** Lets players join and leave until there are `players`, but for `maxMs` at most. The last room may be smaller. */
  async resize(url: string, players: number, roomSize: number, maxMs: number): Promise<Filled> {
    const all = Array.from({ length: Math.ceil(players / roomSize) }, (_, index) => ({
      id: `${this.#prefix}-${index}`,
      players: Math.min(roomSize, players - index * roomSize),
    }))
    const filled = await Promise.all(
      this.#workers.map((worker, number) => {
        const rooms = all.filter((_, index) => index % this.#workers.length === number)
        return worker.ask('fill', { choices: this.#choices, link: this.#link, url, rooms, maxMs }, maxMs + PATIENCE_MS)
      }),
    )
    return { ...filled.find(({ refusal }) => refusal), players: sum(filled.map((one) => one.players)) }
  }

  async measure(ms: number): Promise<PlayerFigures> {
    const all = await Promise.all(this.#workers.map((worker) => worker.ask('measure', ms, ms + PATIENCE_MS)))
    const each = (name: keyof PlayerFigures) => all.map((figures) => figures[name])
    return {
      playerSeconds: sum(each('playerSeconds')),
      bytesIn: sum(each('bytesIn')),
      lateInputs: sum(each('lateInputs')),
      onWebRtc: sum(each('onWebRtc')),
      dropped: sum(each('dropped')),
      tickLatenessP99Ms: Math.max(...each('tickLatenessP99Ms')),
      overloadShare: Math.max(...each('overloadShare')),
      busyShare: Math.max(...each('busyShare')),
    }
  }

  end(): void {
    for (const worker of this.#workers) worker.end()
  }
}

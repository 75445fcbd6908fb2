/**
 * Takes the row of a world for a running match that a deploy has made persistent. The match goes on meanwhile. It gets
 * only an empty row, so it never replaces a saved world.
 */
import type { SaveRowLoader } from '../saves/save-row-loader.ts'
import type { SaveSession } from '../saves/save-session.ts'
import { WORLD_ROW } from '../saves/save-session-api.ts'

interface ClaimedRow {
  readonly key: string
  /** This server's region, and the home that the rules name for the room. */
  readonly region: string | undefined
  readonly home: string | undefined
}

interface ClaimOutcomes {
  /** The save session now holds the row. */
  granted(): void
  /** `cause` completes a sentence for the log. */
  failed(cause: string): void
}

const OCCUPIED =
  'the database has a saved world with this id. That world stays as it is, and wakes when this match has ended.'

export class WorldClaim {
  readonly #row: ClaimedRow
  readonly #run: SaveSession
  readonly #loads: SaveRowLoader
  readonly #outcomes: ClaimOutcomes

  constructor(row: ClaimedRow, run: SaveSession, loads: SaveRowLoader, outcomes: ClaimOutcomes) {
    this.#row = row
    this.#run = run
    this.#loads = loads
    this.#outcomes = outcomes
  }

  /** Asks until the database has answered, or the room has ended. */
  start(): void {
    const { key, region, home } = this.#row
    const elsewhere = (other: string) => this.#outcomes.failed(`its world belongs to the region "${other}".`)
    if (region !== undefined && home !== undefined && home !== region) return elsewhere(home)
    this.#loads.start({
      key,
      region,
      movesHome: home !== undefined,
      mayCut: true,
      elsewhere,
      taken: ({ hold, data }) => {
        // Without content, the save session frees the row again.
        this.#run.add({ key, hold }, data === null ? WORLD_ROW : undefined)
        if (data === null) this.#outcomes.granted()
        else this.#outcomes.failed(OCCUPIED)
      },
      failed: () => this.start(),
    })
  }

  /** An abandoned room goes on at another server, which makes its own claim. */
  cancel(how: 'closed' | 'abandoned'): void {
    this.#loads.cancel(this.#row.key)
    if (how === 'closed') this.#outcomes.failed('it has ended before the database gave it a row.')
  }
}

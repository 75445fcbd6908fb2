/** The only events after which a match may break a promise. Nothing excuses a second id for a payout, a doubled coin or lost gold. */

/**
 * - `ticks`: the match resumes from before a confirmed tick. It may then play differently, so a mid-match effect may get a
 *   second id, and an ended match may run again.
 * - `match`: a match with a journal does not resume.
 * - `saves`: an answered action is not in the database.
 * - `payouts`: a payout never reaches the backend.
 */
type Loss = 'ticks' | 'match' | 'saves' | 'payouts'

const EXCUSES = {
  /** Journals are not synced, so the disk may have any earlier state of each file. */
  'power cut': ['ticks', 'match', 'saves', 'payouts'],
  /** Nothing on an older disk shows that a newer one has existed. */
  'restored volume': ['ticks', 'payouts'],
  /** The match's only other copy is its last handover. */
  'lost volume': ['ticks', 'payouts'],
  /** Shards without `keepMatches`: the room ran without a standby, or all its standbys died with it. */
  'no current copy': ['ticks', 'payouts'],
  /** Before a room's first tick, a throw closes the room, which goes back to its last save. */
  'throw without a retry': ['saves'],
  /** Two crashes in a row in the room's own code end its match. */
  'refused after crashes': ['match', 'payouts'],
  /** No server can run the match's hooks. Other invariants say when a match may be lost. */
  'lost match': ['payouts'],
  /** The match's saves are undone, so it must not pay. The feature `saves` says when the database may refuse. */
  'refused by the database': ['payouts'],
  /** Shards without `keepMatches`: the standbys have let go of unfinished payouts, as a new match needed the room's id. */
  'room id reused': ['payouts'],
} as const satisfies Record<string, readonly Loss[]>

export type Excuse = keyof typeof EXCUSES

/** Names a match through all its resumes. The ids of its effects begin with this text. */
export function matchKey(room: string, publicSeed: number): string {
  return `${room}/${(publicSeed >>> 0).toString(16).padStart(8, '0')}/`
}

export class Excuses {
  readonly #all: { readonly match: string; readonly excuse: Excuse; readonly atMs: number }[] = []
  readonly #nowMs: () => number

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  add(match: string, excuse: Excuse): void {
    this.#all.push({ match, excuse, atMs: this.#nowMs() })
  }

  for(match: string, loss: Loss): Excuse | undefined {
    return this.#matching(match, loss)[0]?.excuse
  }

  /** When each event that excuses this loss has happened. */
  timesOf(match: string, loss: Loss): number[] {
    return this.#matching(match, loss).map(({ atMs }) => atMs)
  }

  #matching(match: string, loss: Loss) {
    return this.#all.filter((one) => one.match === match && EXCUSES[one.excuse].some((other) => other === loss))
  }
}

/**
 * A server's part in waking worlds for their timers: it claims those of its games and its region that are due, and opens
 * their rooms as a join would. The room's lock on its row makes a timer run once. The claim only spares needless attempts.
 *
 * It looks when a world that it knows of is due, in the minutes after its start or a change of its cluster, and while the
 * server uses the database anyway. Otherwise it sends nothing, so that a serverless database can sleep.
 */
import { type CompiledGame, messageOf } from '@tickmesh/shared/internal'
import type { Log } from '../../log/log-line.ts'
import { isPersistent } from '../../room/api/check-rules.ts'
import type { Database } from '../../store/database.ts'
import { splitKey } from '../../store/row-key.ts'
import type { ClaimedWakes } from '../../store/wake-api.ts'
import type { SavingGame } from '../characters/saved-fields.ts'
import type { SaveSessionHost } from '../saves/save-session-api.ts'
import { namedHome } from './home-region.ts'

/** What the waker needs of the server's rooms. */
export interface WakingRooms {
  /** How many worlds the server may wake now. */
  places(): number
  /** Opens the room on some shard, unless it runs already. */
  open(game: CompiledGame, id: string): Promise<void>
}

interface WakerParts extends Pick<SaveSessionHost, 'nowMs' | 'after' | 'mayAct' | 'region'> {
  /** Its failures are no outage, and its requests are no use of the database. */
  readonly database: Pick<Database, 'request'>
  /** The rooms' requests to the same store. */
  readonly counts: Database['counts']
  readonly log: Log
}

const POLL_MS = 5_000
/** Between two claims while worlds wait, and before the first one. */
const BATCH_MS = 100
const BATCH_WORLDS = 16
/** In a rolling deploy, the old server stops after the new one has started. So that looks again, at doubling intervals. */
const LATE_LOOKS_MS = 300_000
/** A crashed server's lock, or a deploy, can cost this many attempts. */
const USUAL_ATTEMPTS = 3
const NEVER = Number.POSITIVE_INFINITY

export class WorldWaker {
  readonly #parts: WakerParts
  readonly #games: readonly SavingGame[]
  readonly #rooms: WakingRooms
  #dueMs = NEVER
  #lateLookMs = NEVER
  #lateLooksFromMs = 0
  #seenRequests = 0

  /** `games` are those with `lasting`. */
  constructor(parts: WakerParts, games: readonly SavingGame[], rooms: WakingRooms) {
    this.#parts = parts
    this.#games = games
    this.#rooms = rooms
    this.lookAgain()
    parts.after(BATCH_MS, () => void this.#work())
  }

  /** Call this when another server may have left worlds that this one does not know of. */
  lookAgain(): void {
    this.#dueMs = this.#lateLooksFromMs = this.#parts.nowMs()
    this.#lateLookMs = this.#dueMs + POLL_MS
  }

  async #work(): Promise<void> {
    const { nowMs, after, mayAct } = this.#parts
    const limit = this.#isDue(nowMs()) && mayAct() ? Math.min(BATCH_WORLDS, this.#rooms.places()) : 0
    let waitMs = POLL_MS
    if (limit > 0) {
      this.#dueMs = NEVER
      const nextMs = await this.#claimAll(limit).catch(() => nowMs() + POLL_MS)
      this.#dueMs = Math.min(this.#dueMs, nextMs)
    }
    if (limit > 0 || this.#dueMs > nowMs()) waitMs = Math.max(BATCH_MS, Math.min(POLL_MS, this.#dueMs - nowMs()))
    after(waitMs, () => void this.#work())
  }

  #isDue(nowMs: number): boolean {
    const { requests } = this.#parts.counts
    // A room of this server may have saved a wake time.
    if (requests > this.#seenRequests) this.#dueMs = Math.min(this.#dueMs, nowMs)
    this.#seenRequests = requests
    if (nowMs < this.#lateLookMs) return nowMs >= this.#dueMs
    const sinceMs = nowMs - this.#lateLooksFromMs
    this.#lateLookMs = sinceMs < LATE_LOOKS_MS ? nowMs + sinceMs : NEVER
    this.#dueMs = Math.min(this.#dueMs, nowMs)
    return true
  }

  /** Returns when to look next. Each game may get `limit` worlds, so that none waits for another's backlog. */
  async #claimAll(limit: number): Promise<number> {
    const { database, region: own, nowMs } = this.#parts
    let nextMs = NEVER
    for (const saving of this.#games) {
      // A world that was saved before its server had a region belongs to the first region that wakes it.
      for (const region of own === undefined ? [''] : [own, '']) {
        const { worlds, nextInMs } = await database.request('claimWakes', { game: saving.game.id, region, limit })
        // An overdue world that a claim has left is awake. Its server may still crash.
        const inMs = nextInMs !== null && nextInMs <= 0 && worlds.length < limit ? POLL_MS : (nextInMs ?? NEVER)
        nextMs = Math.min(nextMs, nowMs() + inMs)
        await Promise.all(worlds.map((world) => this.#wake(saving, world)))
      }
    }
    return nextMs
  }

  async #wake({ game, rules }: SavingGame, { key, attempts }: ClaimedWakes['worlds'][number]): Promise<void> {
    const { database, region, log } = this.#parts
    const { id } = splitKey(key)
    let cause = 'Look for other lines about this room, such as "world-refused".'
    try {
      if (!isPersistent(rules, id)) throw new Error('the rules no longer have `lasting` for it.')
      const home = namedHome(rules, id)
      if (region === undefined || home === undefined || home === region) await this.#rooms.open(game, id)
      else await database.request('moveWake', { key, region: home })
    } catch (error) {
      cause = `The cause: ${messageOf(error)}`
    }
    if (attempts <= USUAL_ATTEMPTS) return
    const message = `the world's timers are overdue, because ${attempts - 1} attempts to wake it have failed. The server goes on trying, ever more rarely. ${cause}`
    log({ level: 'error', event: 'world-not-woken', message, room: id })
  }
}

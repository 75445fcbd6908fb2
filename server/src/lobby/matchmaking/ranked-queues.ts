/**
 * The ranked queues of a whole cluster, on the shard that makes the matches. They are only in memory: all shards repeat
 * their searches each second, so the next shard that makes the matches soon knows them, too.
 */
import { ARRIVAL_MS, type Roster } from '../../features/ranked/roster.ts'
import type { LobbyApi } from '../state/lobby-api.ts'
import type { Pool, Search, SearchState, StoodUp } from './queue-messages.ts'
import { fairMatches } from './team-balancing.ts'

export interface QueuesHost {
  readonly lobby: Pick<LobbyApi, 'room'>
  drawId(): string
  /** Opens a room that has the roster's id. */
  open(roster: Roster, pool: Pool, done: (isOpen: boolean) => void): void
}

interface Entry extends Search {
  readonly poolKey: string
  /** When the search has begun. */
  readonly beganMs: number
  /** `beganMs` minus `keptMs`, the waiting time that the player has kept from a match that was called off. */
  sinceMs: number
  keptMs?: number
  heardMs: number
}

/** A match that waits for its players. */
interface Call {
  readonly room: string
  readonly poolKey: string
  readonly atMs: number
  readonly accounts: readonly string[]
  state: 'opening' | 'open' | 'listed' | 'failed'
}

const MATCH_EVERY_MS = 500
/** A search that was not repeated for this long is dropped, because its shard may be dead. */
const SILENT_MS = 2_500
/** A new room appears in the list of rooms within this time. */
const LISTED_MS = 10_000
/** Further players get in when others have their match. */
const MAX_ENTRIES = 10_000
/** Further matches open as soon as these have opened. */
const MAX_OPENING = 64
/** After a match was called off, its players keep their waiting time if they queue again within this time. */
const KEPT_MS = 120_000

export class RankedQueues {
  readonly #host: QueuesHost
  /**
   * Both are by account. An account with a call gets no other match, so a player who never comes spoils only one match
   * at a time.
   */
  readonly #entries = new Map<string, Entry>()
  readonly #calls = new Map<string, Call>()
  /** The values of `#calls`, each once. */
  readonly #awaited = new Set<Call>()
  /** Players whose opponent did not come, and who keep their waiting time. The key is the account, the oldest first. */
  readonly #stoodUp = new Map<string, StoodUp & { readonly untilMs: number }>()
  #pools = new Map<string, Entry[]>()
  #dueMs = Number.NEGATIVE_INFINITY
  /** The matches of the last round that have no room yet. Their teams are formed only when it is their turn. */
  #unopened = matchesOf([], 0)
  #opening = 0
  #isOpeningMore = false
  #nowMs = 0

  constructor(host: QueuesHost) {
    this.#host = host
  }

  keepWaits(players: readonly StoodUp[], nowMs: number): void {
    for (const player of players) {
      this.#stoodUp.delete(player.account)
      this.#stoodUp.set(player.account, { ...player, untilMs: nowMs + KEPT_MS })
    }
    for (const [account, { untilMs }] of this.#stoodUp) {
      if (untilMs > nowMs && this.#stoodUp.size <= MAX_ENTRIES) break
      this.#stoodUp.delete(account)
    }
  }

  report(searches: readonly Search[], nowMs: number): SearchState[] {
    this.#nowMs = nowMs
    for (const search of searches) this.#note(search, nowMs)
    for (const { account } of searches) this.#addKeptWait(account, nowMs)
    if (nowMs >= this.#dueMs) this.#match(nowMs)
    return searches.map(({ id, account }) => {
      const entry = this.#entries.get(account)
      if (entry?.id !== id) return { waiting: 1, isReplaced: entry !== undefined }
      const call = this.#callOf(account, nowMs)
      const kept = entry.keptMs === undefined ? {} : { keptMs: entry.keptMs }
      if (call?.poolKey !== entry.poolKey) return { waiting: this.#pools.get(entry.poolKey)?.length ?? 1, ...kept }
      const waiting = entry.pool.teams * entry.pool.size
      if (call.state === 'opening') return { waiting, ...kept }
      // If this reply gets lost, the next report makes a new entry, which finds the call.
      this.#entries.delete(account)
      return { waiting, room: call.room }
    })
  }

  #note(search: Search, nowMs: number): void {
    const { id, account, pool, isCancelled } = search
    const known = this.#entries.get(account)
    const sinceMs = nowMs - search.waitedMs
    if (known?.id === id) {
      known.heardMs = nowMs
      if (isCancelled) this.#entries.delete(account)
    } else if (!isCancelled && (known === undefined ? this.#entries.size < MAX_ENTRIES : sinceMs >= known.beganMs)) {
      const poolKey = JSON.stringify([pool.queue, pool.version, pool.teams, pool.size])
      this.#entries.set(account, { ...search, poolKey, beganMs: sinceMs, sinceMs, heardMs: nowMs })
    }
  }

  #addKeptWait(account: string, nowMs: number): void {
    const entry = this.#entries.get(account)
    const kept = this.#stoodUp.get(account)
    if (entry === undefined || kept?.queue !== entry.pool.queue || kept.untilMs <= nowMs) return
    entry.keptMs = kept.waitedMs
    entry.sinceMs = entry.beganMs - kept.waitedMs
  }

  #callOf(account: string, nowMs: number): Call | undefined {
    const call = this.#calls.get(account)
    if (call !== undefined) this.#forgetIfOver(call, nowMs)
    return this.#calls.get(account)
  }

  /** Forgets the call if its match has begun or ended. */
  #forgetIfOver(call: Call, nowMs: number): void {
    if (call.state === 'opening') return
    const listed = this.#host.lobby.room(call.room)
    if (listed !== undefined && call.state === 'open') call.state = 'listed'
    const isAwaited = listed?.attributes.ranked === 'waiting' && listed.state !== 'lost'
    const lastsMs = call.state === 'open' ? LISTED_MS : call.state === 'listed' && isAwaited ? ARRIVAL_MS : 0
    if (nowMs < call.atMs + lastsMs) return
    this.#awaited.delete(call)
    for (const account of call.accounts) this.#calls.delete(account)
  }

  #match(nowMs: number): void {
    this.#dueMs = nowMs + MATCH_EVERY_MS
    this.#pools = new Map()
    for (const call of this.#awaited) this.#forgetIfOver(call, nowMs)
    for (const [account, entry] of this.#entries) {
      if (nowMs - entry.heardMs > SILENT_MS) this.#entries.delete(account)
      else if (!this.#calls.has(account)) this.#pools.getOrInsert(entry.poolKey, []).push(entry)
    }
    this.#unopened = matchesOf(this.#pools.values(), nowMs)
    this.#openMore()
  }

  #openMore(): void {
    // A room may open during `open`. The loop below then opens the next one.
    if (this.#isOpeningMore) return
    this.#isOpeningMore = true
    while (this.#opening < MAX_OPENING) {
      const match = this.#unopened.next()
      if (match.done === true) break
      this.#open(match.value)
    }
    this.#isOpeningMore = false
  }

  #open(players: readonly Entry[][]): void {
    const all = players.flat()
    // If a player has left the queue since the round, the others wait for the next round.
    if (all[0] === undefined || all.some((entry) => this.#entries.get(entry.account) !== entry)) return
    const { pool, poolKey } = all[0]
    const atMs = this.#nowMs
    const accounts = all.map(({ account }) => account)
    const call: Call = { room: this.#host.drawId(), poolKey, atMs, accounts, state: 'opening' }
    const member = ({ account, name, sinceMs }: Entry) => ({ account, name, waitedMs: Math.round(atMs - sinceMs) })
    const teams = players.map((team) => team.map(member))
    this.#awaited.add(call)
    for (const account of accounts) {
      this.#calls.set(account, call)
      this.#stoodUp.delete(account)
    }
    this.#opening++
    this.#host.open({ id: call.room, queue: pool.queue, teams }, pool, (isOpen) => {
      this.#opening--
      call.state = isOpen ? 'open' : 'failed'
      this.#openMore()
    })
  }
}

function* matchesOf(pools: Iterable<readonly Entry[]>, nowMs: number): Generator<Entry[][], void> {
  for (const waiting of pools) if (waiting[0] !== undefined) yield* fairMatches(waiting, waiting[0].pool, nowMs)
}

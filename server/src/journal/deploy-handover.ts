/**
 * Lets one server of a deployment run all its rooms, while a host runs two side by side. A record in the database names
 * that server, the holder, and changes only by compare and swap.
 *
 * The rooms follow the clients. A server asks for them when a client reaches it, and not when it starts, because the
 * host may not route to it yet, or ever. The holder acknowledges at once, stops its rooms, stores them in parts, and
 * makes the asker the holder. A holder that does not acknowledge counts as dead.
 */

import { pause } from '../host/quiesce-rooms.ts'
import type { Requests } from '../store/database.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { HandoverRows, type Persists, type StoredText, type Versioned } from './handover-rows.ts'

export interface ServerName {
  /** Stays the same across restarts on one volume. The volume's lock proves that the earlier process has ended. */
  readonly volume: string
  readonly startedMs: number
  /** Only in a built game. */
  readonly code?: string | undefined
}

interface HandoverRecord {
  readonly holder: ServerName
  readonly wantedBy?: ServerName | undefined
  /** A holder that is `leaving` stores its rooms now. Once it is `free`, any server may take them. */
  readonly state?: 'leaving' | 'free' | undefined
  /** The id of the latest stored rooms. Their server learns from it that a swap without an answer has worked. */
  readonly stored?: string | undefined
  /** How many parts wait for the holder. It is set, if only to 0, whenever the holder's own journals are out of date. */
  readonly parts?: number | undefined
  /** Parts that the holder has fetched. They stay until it has proved itself, in case it dies together with its disk. */
  readonly spare?: { readonly parts: number; readonly startedMs: number } | undefined
  /** Ended matches with unfinished work, and the volume that has fetched them. */
  readonly ended?: (StoredText & { readonly fetchedBy?: string }) | undefined
}

type Read = Versioned<HandoverRecord>

/** The holder looks at the record four times a second, so it has this long to acknowledge on a quick database. */
const ACKNOWLEDGE_MS = 2_000
/** On a slow one, it also gets this many times the asker's slowest request. */
const ROUND_TRIPS = 6
/** The most that an asker waits for a sign of life, such as after an acknowledgement. */
const SILENT_MS = 8_000
const HEARTBEAT_MS = 2_000
const ASK_MS = 50

/** All methods reject with NOT_READY while the database is away, and may then be called again. */
export class DeployHandover {
  /** When this server started, if it has found a holder with other code. */
  deployedMs: number | undefined
  readonly #rows: HandoverRows<HandoverRecord>
  /** Holds the parts of `ended`. Its own record only guards their deletion. */
  readonly #endedRows: HandoverRows<object>
  readonly #timer: TickTimer
  readonly #own: ServerName

  #releases = 0
  /** Whether a server on this volume was the last to run the rooms. */
  #wasLast = false
  #acknowledgedMs = Number.NEGATIVE_INFINITY

  constructor(database: Requests, timer: TickTimer, name: string, own: ServerName) {
    this.#rows = new HandoverRows(database, timer, name)
    this.#endedRows = new HandoverRows(database, timer, `${name}\nended`)
    this.#timer = timer
    this.#own = own
  }

  /**
   * Makes this server the holder. It waits for the present holder only while it `mayAsk`. The rooms are `seized` if that
   * holder counts as dead, and has stored none.
   */
  async acquire(mayAsk: () => boolean): Promise<'acquired' | 'seized' | 'refused'> {
    const timer = this.#timer
    let asked: { readonly text: string; readonly ms: number } | undefined
    let slowestMs = 0
    const timed = async (request: Promise<Read>): Promise<Read> => {
      const fromMs = timer.nowMs()
      const answer = await request
      slowestMs = Math.max(slowestMs, timer.nowMs() - fromMs)
      return answer
    }
    for (let read = await timed(this.#rows.read()); ;) {
      const { holder = this.#own, wantedBy, state, text } = read
      if (this.#holds(read) && wantedBy === undefined && state === undefined) return 'acquired'
      if (holder.code !== this.#own.code) this.deployedMs = this.#own.startedMs
      const isOwn = holder.volume === this.#own.volume
      const isSilent = asked?.text === text && timer.nowMs() >= this.#deadline(read, asked.ms, slowestMs)
      if (isOwn || isSilent || state === 'free') {
        // A record of an earlier release may have the `spare` of a former holder, which does not count.
        const spare = read.spare?.startedMs === holder.startedMs ? read.spare.parts : 0
        const parts = read.parts ?? (isOwn ? undefined : spare)
        this.#wasLast = isOwn && state === 'free'
        const next = await this.#rows.swap(read, { holder: this.#own, wantedBy: undefined, state: undefined, parts })
        if (this.#holds(next)) return isSilent && read.parts === undefined && spare === 0 ? 'seized' : 'acquired'
        read = next
      } else if (!mayAsk() || (asked !== undefined && wantedBy === undefined)) return 'refused'
      else if (wantedBy === undefined) {
        read = await timed(this.#rows.swap(read, { wantedBy: this.#own }))
        if (read.wantedBy !== undefined) asked = { text: read.text, ms: timer.nowMs() }
      } else {
        if (asked?.text !== text) asked = { text, ms: timer.nowMs() }
        await pause(timer, ASK_MS)
        read = await timed(this.#rows.read())
      }
    }
  }

  /** When a holder counts as dead that has not changed the record since `sinceMs`. */
  #deadline({ holder = this.#own, state }: Read, sinceMs: number, slowestMs: number): number {
    // A newer holder may be busy with the rooms that it has just got, and a stray client is no reason to end them.
    const isBusy = state === 'leaving' || holder.startedMs > this.#own.startedMs
    const quickMs = isBusy ? SILENT_MS : ACKNOWLEDGE_MS + ROUND_TRIPS * slowestMs
    // After an outage, the holder may find its way back later than this server.
    return Math.max(sinceMs + Math.min(quickMs, SILENT_MS), this.#rows.failedMs + SILENT_MS)
  }

  /**
   * For a new holder: passes the packed rooms to `keep`, which must store them. It is not called if no other server came in
   * between, so that the journals on this volume are current. Returns whether this server is still the holder.
   */
  async fetch(
    persists: Persists,
    keep: (rooms: string, isOwn: boolean) => void,
    keepEnded: (rooms: string) => void,
  ): Promise<boolean> {
    const { volume, startedMs } = this.#own
    let read = await this.#rows.read(persists)
    const hasEnded = () => read.ended !== undefined && read.ended.fetchedBy !== volume
    if (!this.#holds(read)) return false
    if (read.parts !== undefined) keep(await this.#rows.readText(read, persists), this.#wasLast)
    if (hasEnded()) keepEnded(await this.#endedRows.readText(read.ended ?? {}, persists))
    while (this.#holds(read) && (read.parts !== undefined || hasEnded())) {
      const spare = { parts: read.parts ?? 0, startedMs }
      const ended = read.ended && { ...read.ended, fetchedBy: volume }
      read = await this.#rows.swap(read, { parts: undefined, spare, ended }, { persists })
    }
    return this.#holds(read)
  }

  /** For a shard: passes the rooms that a single server has left to `keep`. If that stores them, no server is the holder. */
  async collect(persists: Persists, keep: (rooms: string, ended: string) => boolean): Promise<void> {
    const read = await this.#rows.read(persists)
    if (read.parts === undefined) return
    const rooms = await this.#rows.readText(read, persists)
    const ended = await this.#endedRows.readText(read.ended ?? {}, persists)
    // Another shard may have deleted some of the parts meanwhile.
    if ((await this.#rows.read(persists)).text !== read.text || !keep(rooms, ended)) return
    await this.#dropParts({ text: read.text, serial: read.serial ?? 0, ended: read.ended }, persists)
  }

  async #dropParts(read: Read, persists: Persists = () => false): Promise<void> {
    const how = { persists, dropsParts: true }
    // The guard is read first, so that it no longer matches once a release has begun.
    const guard = read.ended && (await this.#endedRows.read(persists))
    const { ended } = await this.#rows.swap(read, { spare: undefined, ended: undefined }, how)
    if (guard !== undefined && ended === undefined) await this.#endedRows.swap(guard, {}, how)
  }

  /**
   * For the holder, which must call this all the time. While it `hasClients`, it refuses an older server, so the rooms
   * never go back and forth. If it `isLeaving`, it says so before any server asks, because storing may stall the process.
   * Once it `isProved`, the rooms that it has fetched are deleted from the database.
   */
  async look(
    hasClients: () => boolean,
    isLeaving: boolean,
    isProved: () => boolean,
  ): Promise<'held' | 'wanted' | 'lost'> {
    const read = await this.#rows.read()
    const { wantedBy, state } = read
    if (!this.#holds(read)) return 'lost'
    if (state === undefined && !isLeaving) {
      if (wantedBy === undefined && read.spare !== undefined && isProved()) await this.#dropParts(read)
      if (wantedBy === undefined) return 'held'
      if (wantedBy.startedMs <= this.#own.startedMs && hasClients()) {
        await this.#rows.swap(read, { wantedBy: undefined })
        return 'held'
      }
    }
    if (state === 'leaving' && this.#timer.nowMs() < this.#acknowledgedMs + HEARTBEAT_MS) return 'wanted'
    this.#acknowledgedMs = this.#timer.nowMs()
    return this.#holds(await this.#rows.swap(read, { state: 'leaving' })) ? 'wanted' : 'lost'
  }

  /** Stores the stopped rooms for the server that has asked, or else for any. False if another server has seized them. */
  async release(rooms: string, endedRooms: string, persists: Persists): Promise<boolean> {
    this.#wasLast = false
    const stored = `${this.#own.volume} ${this.#own.startedMs} ${++this.#releases}`
    let read = await this.#rows.read(persists)
    // A late request to delete the spare parts would also delete the new ones. After any swap, it no longer matches.
    while (this.#holds(read) && read.spare !== undefined && read.state === undefined)
      read = await this.#rows.swap(read, { state: 'leaving' }, { persists })
    const { parts } = await this.#rows.writeText(stored, rooms, persists)
    // An empty entry makes the next holder delete the earlier parts.
    const ended = endedRooms === '' ? read.ended && {} : await this.#writeEnded(stored, endedRooms, persists)
    while (read.stored !== stored && this.#holds(read)) {
      const { wantedBy } = read
      const state = wantedBy === undefined ? 'free' : undefined
      const change = { holder: wantedBy ?? this.#own, wantedBy: undefined, state, stored, parts, ended } as const
      read = await this.#rows.swap(read, change, { persists })
    }
    return read.stored === stored
  }

  async #writeEnded(stored: string, rooms: string, persists: Persists): Promise<StoredText> {
    await this.#endedRows.swap(await this.#endedRows.read(persists), {}, { persists })
    return this.#endedRows.writeText(stored, rooms, persists)
  }

  #holds({ holder, state }: Read): boolean {
    return holder?.volume === this.#own.volume && holder.startedMs === this.#own.startedMs && state !== 'free'
  }
}

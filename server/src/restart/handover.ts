/**
 * Lets one server of a deployment run all its rooms, while a host runs two side by side. A record in the database names
 * that server, the holder, and changes only by compare and swap.
 *
 * The rooms follow the clients. A server asks for them when a client reaches it, and not when it starts, because the
 * host may not route to it yet, or ever. The holder then stops its rooms, and stores them with the asker's name.
 */
import { isRecord, parseJson } from '@tickmesh/shared/internal'
import { pause } from '../host/settle-rooms.ts'
import type { Requests } from '../store/database.ts'
import type { TickTimer } from '../tick/tick-timer.ts'

export interface ServerName {
  /** Stays the same across restarts on one volume. The volume's lock proves that the earlier process has ended. */
  readonly volume: string
  readonly startedMs: number
}

interface HandoverRecord {
  /** Grows with each change, so that a late request never matches. */
  readonly serial: number
  readonly holder: ServerName
  readonly isFree?: boolean
  readonly hasRooms?: boolean
  readonly wantedBy?: ServerName | undefined
}

type Read = Partial<HandoverRecord> & { readonly text: string; readonly rooms: string }

/** A holder that ignores a request for this long counts as dead. A living one may need 3 s to save, and 3 s to store. */
const SILENT_MS = 8_000
const ASK_MS = 50

/** All methods reject with NOT_READY while the database is away, and may then be called again. */
export class Handover {
  readonly #database: Requests
  readonly #timer: TickTimer
  readonly #name: string
  readonly #own: ServerName
  /** What `acquire` has read. It stays until the swap is confirmed, because that swap deletes it from the database. */
  #arrived: string | undefined

  constructor(database: Requests, timer: TickTimer, name: string, own: ServerName) {
    this.#database = database
    this.#timer = timer
    this.#name = name
    this.#own = own
  }

  /**
   * Makes this server the holder, unless the present one refuses. `rooms` are the packed rooms, and empty if there are
   * none. They are undefined if no other server came in between, so that the journals on this volume are current.
   */
  async acquire(mayAsk: boolean): Promise<{ readonly rooms: string | undefined } | 'refused'> {
    let asked: { readonly text: string; readonly ms: number } | undefined
    for (;;) {
      const read = await this.#read(true)
      const { holder = this.#own, wantedBy, text, hasRooms = false } = read
      const isOwn = holder.volume === this.#own.volume
      const isSilent = asked?.text === text && this.#timer.nowMs() - asked.ms >= SILENT_MS
      if (isOwn || isSilent || read.isFree === true) {
        if (hasRooms || !isOwn) this.#arrived = read.rooms
        if (!(await this.#swap(read, { holder: this.#own }, ''))) continue
        const rooms = this.#arrived
        this.#arrived = undefined
        return { rooms }
      }
      if (!mayAsk || (asked !== undefined && wantedBy === undefined)) return 'refused'
      if (wantedBy === undefined && !(await this.#swap(read, { holder, hasRooms, wantedBy: this.#own }))) continue
      if (asked?.text !== text) asked = { text, ms: this.#timer.nowMs() }
      await pause(this.#timer, ASK_MS)
    }
  }

  /** For the holder. While it `hasClients`, it refuses an older server, so the rooms never go back and forth. */
  async look(hasClients: () => boolean): Promise<'held' | 'wanted' | 'lost'> {
    const read = await this.#read(false)
    if (!this.#holds(read)) return 'lost'
    if (read.wantedBy === undefined) return 'held'
    if (read.wantedBy.startedMs > this.#own.startedMs || !hasClients()) return 'wanted'
    await this.#swap(read, { holder: this.#own })
    return 'held'
  }

  /** Stores the stopped rooms for the server that has asked, or else for any. */
  async release(rooms: string): Promise<void> {
    for (;;) {
      const read = await this.#read(false)
      const { wantedBy } = read
      const next = { holder: wantedBy ?? this.#own, isFree: wantedBy === undefined, hasRooms: true }
      if (!this.#holds(read) || (await this.#swap(read, next, rooms))) return
    }
  }

  #holds({ holder, hasRooms }: Read): boolean {
    return holder?.volume === this.#own.volume && holder.startedMs === this.#own.startedMs && hasRooms !== true
  }

  async #read(withRooms: boolean): Promise<Read> {
    const { record: text, rooms } = await this.#database.request('readHandover', { name: this.#name, withRooms })
    const record = parseJson(text)
    return { ...(isRecord(record) && record), text, rooms }
  }

  #swap({ text: before, serial = 0 }: Read, next: Omit<HandoverRecord, 'serial'>, rooms?: string): Promise<boolean> {
    const record = JSON.stringify({ serial: serial + 1, ...next })
    return this.#database.request('swapHandover', { name: this.#name, before, record, rooms })
  }
}

/**
 * Keeps a player's resume token in the tab's storage, from when the page is left until the next page takes it. It is not
 * stored while the page is open, because a duplicate of the tab would then take over the player.
 * If a page has joined one room several times, the sessions queue up in the order of its calls of `join`.
 */
import { type EpochTriple, isEpochTriple, type PlainObject } from '@tickmesh/shared/internal'
import type { ClientPage } from '../platform/client-host.ts'
import { type LocalPlayer, playerSuffix } from './local-player.ts'

export interface Taken {
  readonly secret: string
  readonly room: string | undefined
  readonly epoch: EpochTriple | undefined
  readonly heard: number
  /** URL of the room's server, then those of its standbys. */
  readonly urls: readonly string[]
}

export interface Kept extends Taken {
  readonly graceMs: number
  /** The attributes with which the lobby made the room. */
  readonly created?: object | undefined
}

/** The `joinOrder` of each session that this page has stored. Sessions that an earlier page has left have none. */
const joinOrders = new Map<string | undefined, number>()

export class SavedSession {
  readonly #page: ClientPage
  readonly #key: string
  readonly #refusedKey: string
  readonly #joinOrder: number
  /** True if what `take` removed is from a page that was refused for its version. Its player did not want to leave. */
  wasRefused = false
  /** The attributes of the room of what `take` removed. If the room is gone, it is made anew with them. */
  created: PlainObject | undefined
  /** What `take` removed. */
  #taken: string | undefined

  /**
   * `key` identifies the address, game and room that a session belongs to. `refusedKey` lacks the address, because a
   * match that moves on to a new version gets another address.
   */
  constructor(page: ClientPage, key: string, refusedKey = key, joinOrder = 0) {
    this.#joinOrder = joinOrder
    this.#page = page
    this.#key = `tickmesh ${key}`
    this.#refusedKey = `tickmesh refused ${refusedKey}`
  }

  /** Returns false if the page has no storage, as in some frames. */
  keep({ secret, graceMs, room, epoch, heard, urls, created }: Kept, isRefused = false): boolean {
    const key = isRefused ? this.#refusedKey : this.#key
    const untilMs = this.#page.wallMs() + graceMs
    const player = [untilMs, secret, room, `${epoch ?? ''}`, heard, ...urls].join(' ')
    this.#store(key, created === undefined ? player : `${player}\n${JSON.stringify(created)}`)
    return this.#page.read(key) !== undefined
  }

  remove(): void {
    this.#write(this.#key, [])
    this.#write(this.#refusedKey, [])
  }

  /** Reads and removes the session, so that it is used only once. Undefined if its grace time is over. */
  take(): Taken | undefined {
    this.wasRefused = this.#page.read(this.#refusedKey) !== undefined
    const key = this.wasRefused ? this.#refusedKey : this.#key
    const sessions = this.#read(key)
    // Retries come in any order, so a join first looks for the session that it has given back.
    this.#taken = sessions.find((session) => joinOrders.get(session) === this.#joinOrder) ?? sessions[0]
    joinOrders.delete(this.#taken)
    this.#write(
      key,
      sessions.filter((session) => session !== this.#taken),
    )
    const [player = '', created] = (this.#taken ?? '').split('\n')
    const [untilMs = '', secret = '', room, parts = '', heard, ...urls] = player.split(' ')
    this.created = created === undefined ? undefined : JSON.parse(created)
    if (secret === '' || !(Number(untilMs) > this.#page.wallMs())) return undefined
    const epoch = parts === '' ? undefined : parts.split(',').map(Number)
    const known = isEpochTriple(epoch) ? epoch : undefined
    return { secret, room, epoch: known, heard: Math.floor(Number(heard)) || 0, urls }
  }

  /** Stores again what `take` returned, because the player is not back yet. A cancelled join gives up its turn. */
  giveBack(isCancelled?: boolean): void {
    if (this.#taken) this.#store(this.wasRefused ? this.#refusedKey : this.#key, this.#taken)
    if (isCancelled) joinOrders.delete(this.#taken)
  }

  /** Replaces the session that this join has stored before. */
  #store(key: string, session: string): void {
    const orderOf = (session: string) => joinOrders.get(session) ?? Number.POSITIVE_INFINITY
    const sessions = this.#read(key)
    joinOrders.set(session, this.#joinOrder)
    this.#write(key, [
      ...sessions.filter((session) => orderOf(session) < this.#joinOrder),
      session,
      ...sessions.filter((session) => orderOf(session) > this.#joinOrder),
    ])
  }

  #read(key: string): string[] {
    return [key, `${key} more`].flatMap((key) => this.#page.read(key)?.split('\t') ?? [])
  }

  /** The first session has a key of its own, as in what earlier releases have stored. */
  #write(key: string, [first, ...more]: readonly string[]): void {
    this.#page.write(key, first)
    this.#page.write(`${key} more`, more.join('\t') || undefined)
  }
}

/** True if the tab has a session with which `join` would continue as a player in this room. */
export function isSeatKept(
  page: ClientPage,
  url: string,
  gameId: string,
  room: string,
  player: LocalPlayer = {},
): boolean {
  return Number(page.read(`tickmesh ${url} ${gameId} ${room}${playerSuffix(player)}`)?.split(' ')[0]) > page.wallMs()
}

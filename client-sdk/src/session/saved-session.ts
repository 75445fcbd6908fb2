/**
 * Keeps a player's resume token in the tab's storage, from when the page is left until the next page takes it. It is not
 * stored while the page is open, because a duplicate of the tab would then take over the player.
 */
import { type EpochTriple, isEpochTriple, type PlainObject } from '@tickmesh/shared/internal'
import type { ClientPage } from '../platform/client-host.ts'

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

export class SavedSession {
  readonly #page: ClientPage
  readonly #key: string
  readonly #refusedKey: string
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
  constructor(page: ClientPage, key: string, refusedKey = key) {
    this.#page = page
    this.#key = `tickmesh ${key}`
    this.#refusedKey = `tickmesh refused ${refusedKey}`
  }

  /** Returns false if the page has no storage, as in some frames. */
  keep({ secret, graceMs, room, epoch, heard, urls, created }: Kept, isRefused = false): boolean {
    const key = isRefused ? this.#refusedKey : this.#key
    const untilMs = this.#page.wallMs() + graceMs
    const player = [untilMs, secret, room, `${epoch ?? ''}`, heard, ...urls].join(' ')
    this.#page.write(key, created === undefined ? player : `${player}\n${JSON.stringify(created)}`)
    return this.#page.read(key) !== undefined
  }

  remove(): void {
    this.#page.write(this.#key, undefined)
    this.#page.write(this.#refusedKey, undefined)
  }

  /** Reads and removes the session, so that it is used only once. Undefined if its grace time is over. */
  take(): Taken | undefined {
    const refused = this.#page.read(this.#refusedKey)
    this.wasRefused = refused !== undefined
    this.#taken = refused ?? this.#page.read(this.#key)
    const [player = '', created] = (this.#taken ?? '').split('\n')
    const [untilMs = '', secret = '', room, parts = '', heard, ...urls] = player.split(' ')
    this.remove()
    this.created = created === undefined ? undefined : JSON.parse(created)
    if (secret === '' || !(Number(untilMs) > this.#page.wallMs())) return undefined
    const epoch = parts === '' ? undefined : parts.split(',').map(Number)
    const known = isEpochTriple(epoch) ? epoch : undefined
    return { secret, room, epoch: known, heard: Math.floor(Number(heard)) || 0, urls }
  }

  /** Stores again what `take` returned, because the player is not back yet. */
  giveBack(): void {
    this.#page.write(this.wasRefused ? this.#refusedKey : this.#key, this.#taken)
  }
}

/** True if the tab has a session with which `join` would continue as a player in this room. */
export function isSeatKept(page: ClientPage, url: string, gameId: string, room: string): boolean {
  return Number(page.read(`tickmesh ${url} ${gameId} ${room}`)?.split(' ')[0]) > page.wallMs()
}

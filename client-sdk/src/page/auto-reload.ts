/** `autoReload`: loads a new version of the page at a good moment, and never in a loop. */

import { type CloseReason, type LobbyPlace, NetError, type Shape } from '@tickmesh/shared'
import { checkOptions } from '@tickmesh/shared/internal'
import { Listeners } from '../api/listeners.ts'
import type { Room, Unsubscribe } from '../api/room.ts'
import { realHost } from '../browser/system-host.ts'
import type { Lobby } from '../lobby/lobby-api.ts'
import type { ClientHost } from '../platform/client-host.ts'
import { isVersionMismatch } from '../session/version-mismatch.ts'
import { canCountReloads, countReload, failedReloads, forgetReloads, saveReservation } from './reload-storage.ts'

/** What `autoReload` uses of a room of any game. */
export type ReloadedRoom = Pick<Room<Shape>, 'id' | 'url' | 'outdated' | 'onAttributes' | 'onClose' | 'leave'>
type ReloadedLobby = Pick<Lobby, 'outdated' | 'onOutdated' | 'onClose'>

/**
 * When a client leaves a match that runs an outdated version, to load the new version:
 * - `'now'`: at once
 * - a function: as soon as it returns true, such as `(room) => room.attributes.phase === 'over'`
 * - `'ended'`: when the room ends
 * - `'asked'`: only when the player asks for it
 *
 * Except with `'asked'`, a client that is not in a room reloads immediately. So does a client whose match is upgraded
 * to the new version.
 */
export type ReloadWhen<Joined> = 'now' | 'ended' | 'asked' | ((room: Joined) => boolean)

export interface AutoReloadOptions<Joined> {
  /** `'ended'` by default. */
  readonly reloadWhen?: ReloadWhen<Joined>
  /** @internal For tests: the clock, and the page with its storage. */
  readonly host?: ClientHost
  /**
   * Reloads the page; `location.reload()` by default. A replacement for tests must call the listeners of `page.onHide`.
   */
  readonly reload?: () => void
}

/**
 * `current`: no new version is known. `waiting`: the client is waiting for `reloadWhen`. `reloading`: the page is about
 * to reload. `asking`: automatic reloading is off or has failed, so show the player a button that calls `reload`.
 */
export type ReloadState = 'current' | 'waiting' | 'reloading' | 'asking'

export interface AutoReload<Joined extends ReloadedRoom = ReloadedRoom> {
  readonly state: ReloadState
  /**
   * Watches a room or a pending `join`, and settles with the same result. Also pass the lobby's reservation (`place`):
   * if its room rejects this version, the reloaded client gets the reservation from `placeBeforeReload`.
   */
  room<Own extends Joined>(joining: Own | Promise<Own>, place?: LobbyPlace): Promise<Own>
  /** Watches a lobby or a pending `lobby` call, and settles with the same result. */
  lobby<Own extends ReloadedLobby>(opening: Own | Promise<Own>): Promise<Own>
  /** Reports a rejection that neither `room` nor `lobby` has seen. Only a version mismatch triggers a reload. */
  refused(reason: Pick<CloseReason, 'code'>): void
  /** Reloads now. For the player's button. */
  reload(): void
  onChange(listener: (state: ReloadState) => void): Unsubscribe
  /** Stops watching, and cancels a reload that has not begun. */
  stop(): void
}

/**
 * The waits before the reloads in a row, in ms. A cache or a shard of the old version may serve the old page again. After
 * the last one, the player decides.
 */
const WAITS_MS = [0, 500, 2_000, 5_000]
/** A page that a server has accepted for this long, without word of a new version, has the right version. */
const SETTLED_MS = 5_000
const POLL_MS = 250

/**
 * Reloads the page when there is a new version of the game. The player stays in the party, and keeps the seat if the
 * match is upgraded to the new version. `keepPlaying`, `statusLine` and `useStatusLine` do this according to their
 * `reloadWhen` option.
 *
 *     const reloads = autoReload()
 *     const visit = await reloads.lobby(lobby(game, '/tickmesh'))
 *     const place = placeBeforeReload() ?? (await visit.quickMatch())
 *     const room = await reloads.room(join(game, place), place)
 */
export function autoReload<Joined extends ReloadedRoom = ReloadedRoom>(
  options: AutoReloadOptions<Joined> = {},
): AutoReload<Joined> {
  checkOptions('autoReload', options)
  return new NewVersionReloader(options)
}

class NewVersionReloader<Joined extends ReloadedRoom> implements AutoReload<Joined> {
  state: ReloadState = 'current'
  readonly #when: ReloadWhen<Joined>
  readonly #host: ClientHost
  readonly #load: () => void
  readonly #rooms = new Set<Joined>()
  readonly #lobbies = new Set<ReloadedLobby>()
  readonly #listeners = new Listeners<[ReloadState]>()
  /** How many joins are under way. A reload would leave their seats empty. */
  #joins = 0
  /** A server has refused this page, or a room that has ended was outdated. */
  #isOutdated = false
  #isStopped = false
  #isLoading = false
  #cancelPoll = () => {}
  #cancelSettling = () => {}
  #cancelReload = () => {}

  constructor({
    reloadWhen = 'ended',
    host = realHost(),
    reload = () => location.reload(),
  }: AutoReloadOptions<Joined>) {
    this.#when = reloadWhen
    this.#host = host
    this.#load = reload
  }

  async room<Own extends Joined>(joining: Own | Promise<Own>, place?: LobbyPlace): Promise<Own> {
    this.#joins++
    this.#putOffReload()
    try {
      const room = joining instanceof Promise ? await joining : joining
      this.#watch(room, place)
      return room
    } catch (error) {
      if (error instanceof NetError) this.#ended(error, place)
      throw error
    } finally {
      this.#joins--
      this.#look()
    }
  }

  async lobby<Own extends ReloadedLobby>(opening: Own | Promise<Own>): Promise<Own> {
    try {
      const lobby = await opening
      this.#lobbies.add(lobby)
      lobby.onOutdated(this.#look)
      lobby.onClose((reason) => {
        this.#lobbies.delete(lobby)
        this.refused(reason)
      })
      this.#accepted()
      this.#look()
      return lobby
    } catch (error) {
      if (error instanceof NetError) this.refused(error)
      throw error
    }
  }

  refused({ code }: Pick<CloseReason, 'code'>): void {
    this.#isOutdated ||= isVersionMismatch(code)
    this.#look()
  }

  reload = (): void => {
    this.#cancelReload()
    this.#isLoading = true
    this.#enter('reloading')
    // The matches of outdated rooms end on the old version, so the next page cannot return to them. Others may need the
    // seats.
    for (const room of [...this.#rooms]) if (room.outdated) void room.leave()
    this.#load()
  }

  onChange = (listener: (state: ReloadState) => void): Unsubscribe => this.#listeners.add(listener)

  stop(): void {
    this.#isStopped = true
    this.#cancelPoll()
    this.#cancelSettling()
    this.#cancelReload()
  }

  /** A join cancels a planned reload. The party may be going into an old match, which a reloaded page cannot enter. */
  #putOffReload(): void {
    if (this.state !== 'reloading' || this.#isOutdated || this.#isLoading) return
    this.#cancelReload()
    this.#enter('waiting')
  }

  #watch(room: Joined, place: LobbyPlace | undefined): void {
    if (this.#rooms.has(room)) return
    this.#rooms.add(room)
    saveReservation(this.#host.page, undefined)
    room.onAttributes(this.#look)
    room.onClose((reason) => {
      this.#rooms.delete(room)
      this.#isOutdated ||= room.outdated
      // The ticket is used up.
      const lobby = place?.lobby === undefined ? {} : { lobby: place.lobby }
      this.#ended(reason, { room: room.id, url: room.url, ...lobby })
      this.#look()
    })
    this.#accepted()
  }

  #ended({ code }: Pick<CloseReason, 'code'>, place: LobbyPlace | undefined): void {
    const isRefused = isVersionMismatch(code)
    this.#isOutdated ||= isRefused
    if (place !== undefined) saveReservation(this.#host.page, isRefused ? place : undefined)
  }

  #accepted(): void {
    const host = this.#host
    this.#cancelSettling()
    if (this.#isStopped || failedReloads(host.page) === 0) return
    this.#cancelSettling = host.at(host.now() + SETTLED_MS, () => {
      if (this.state === 'current') forgetReloads(host.page)
    })
  }

  readonly #look = (): void => {
    const host = this.#host
    this.#cancelPoll()
    if (this.#isStopped || this.state === 'reloading') return
    // A listener for notices would take the notices that wait for the page's own listener. And `reloadWhen` may read
    // anything.
    if (this.#rooms.size > 0) this.#cancelPoll = host.at(host.now() + POLL_MS, this.#look)
    const isOutdated = this.#isOutdated || [...this.#rooms, ...this.#lobbies].some(({ outdated }) => outdated)
    if (!isOutdated) return this.#enter('current')
    const waitMs = WAITS_MS[failedReloads(host.page)]
    if (this.#when === 'asked' || waitMs === undefined) return this.#enter('asking')
    if (!this.#isGoodMoment()) return this.#enter('waiting')
    if (!canCountReloads(host.page)) return this.#enter('asking')
    // Always by a timer: a page that the player is just leaving ends its rooms, too, and must not reload then.
    this.#cancelReload = host.at(host.now() + waitMs, () => {
      countReload(host.page)
      this.reload()
    })
    this.#enter('reloading')
  }

  /** Only a room itself knows whether its match ends on the old version, or will move on. */
  #isGoodMoment(): boolean {
    const when = this.#when
    const mayLeave = (room: Joined) => room.outdated && (typeof when === 'function' ? when(room) : when === 'now')
    return this.#joins === 0 && [...this.#rooms].every(mayLeave)
  }

  #enter(state: ReloadState): void {
    if (state === this.state) return
    this.state = state
    this.#listeners.call(state)
  }
}

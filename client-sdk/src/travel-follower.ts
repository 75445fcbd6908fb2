/** Leads a player from room to room: follows each travel, goes back if it fails, and knows the room after a reload. */

import { type Game, type LobbyPlace, NetError, type NetErrorCode, type Shape } from '@tickmesh/shared'
import { checkOptions, IN_DEVELOPMENT, type Travel } from '@tickmesh/shared/internal'
import type { GameOptions, JoinAgainOptions, JoinOptions } from './api/join-options.ts'
import { isPlace, type Regions } from './api/regions-api.ts'
import type { Room } from './api/room.ts'
import { realHost } from './browser/system-host.ts'
import { join } from './join/join.ts'
import { waitUntil } from './platform/abortable-timer.ts'
import type { ClientHost } from './platform/client-host.ts'
import { joinOverride } from './room/join-dev-override.ts'
import { newJoinCall, type WithJoinCall } from './session/join-call.ts'
import { playerSuffix } from './session/local-player.ts'
import { retryJoin } from './session/rejoin.ts'
import { isVersionMismatch } from './session/version-mismatch.ts'

/**
 * The URL of a server, a list of regions, a seat reservation from the lobby, or a function that joins, such as
 * `(options) => playLocally(game, rules, options)`.
 */
export type PlayTarget<S extends Shape> =
  string | Regions | LobbyPlace | ((options: JoinOptions<S>) => Promise<Room<S>>)

/** A game into which the player may travel: see `otherGame`. */
export interface OtherGame {
  readonly game: Game
  readonly options: GameOptions<Shape>
  readonly play?: (room: Room<Shape>) => void
}

/**
 * Describes another game that the client can travel to, for the option `games`. `play` gets each room of that game.
 *
 *     keepPlaying(town, '/tickmesh', { sample, games: [otherGame(cave, { sample }, drawCave)] }, drawTown)
 */
export function otherGame<S extends Shape>(
  game: Game<S>,
  options: GameOptions<S> = {},
  play?: (room: Room<S>) => void,
): OtherGame {
  checkOptions('otherGame', options)
  const { sample, inputDelayTicks, maxRollbackTicks } = options
  return { game, options: { sample, inputDelayTicks, maxRollbackTicks }, play } as unknown as OtherGame
}

/** How long a destination may be out of reach. If the earlier room has died, its characters are free after 15 s. */
const TRAVEL_MS = 30_000
/** Keeps rules that send the player off again at once from causing a fast loop. */
const TURN_BACK_MS = 500

/** What `keepPlaying`, React's hooks and `testMatch` share. Pages need not use it. */
export class TravelFollower {
  /** The game of the newest room. */
  now: OtherGame
  readonly #games: readonly OtherGame[]
  readonly #host: ClientHost
  /** Where the tab's storage has the last destination. Undefined if it gets none. */
  #key: string | undefined
  #hasTravelled = false

  constructor(first: OtherGame, others: readonly OtherGame[] = [], host: ClientHost = realHost()) {
    this.now = first
    this.#games = [first, ...others]
    this.#host = host
  }

  /** Joins the first room. If this tab has travelled from that room before a reload, tries its last room first. */
  async start<S extends Shape>(target: PlayTarget<S>, given: JoinOptions<S>): Promise<Room<Shape>> {
    const [where, asked] = [target, given] as unknown as [PlayTarget<Shape>, JoinOptions<Shape>]
    const [first = this.now] = this.#games
    this.now = first
    if (typeof where === 'function') return where(asked)
    const {
      url,
      room = 'main',
      ticket,
      region,
    } = isPlace(where) ? { ...where, url: where.regions ?? where.lobby ?? where.url } : { ...asked, url: where }
    if (IN_DEVELOPMENT && joinOverride.choose && this.#games.length > 1) {
      this.now = (await joinOverride.choose(this.#games)) ?? first
      return join(this.now.game, url, asked)
    }
    this.#key = `tickmesh travel ${first.game.id} ${room}${playerSuffix(asked)}`
    // A ticket is for this very room.
    if (ticket !== undefined) this.#store(undefined)
    const stored = this.#host.page?.read(this.#key)
    if (stored !== undefined) {
      const to: Travel = JSON.parse(stored)
      const there = { ...asked, region, room: to.room, carried: to.options, overflow: false, retryMs: 0, create: true }
      const last = await this.#reach(
        to,
        ({ game, options }, call) => join(game, url, { ...there, ...options, ...call }),
        asked,
        undefined,
      )
      if (last !== undefined) return last
    }
    return isPlace(where) ? join(first.game, where, asked) : join(first.game, where, asked)
  }

  /** Joins the room that follows an ended room: its destination, or else the same room again. */
  async next(ended: Room<Shape>, asked: JoinAgainOptions = {}): Promise<Room<Shape>> {
    const destination = (ended as { readonly wholeDestination?: Travel }).wholeDestination ?? ended.destination
    const { signal } = asked
    if (destination !== undefined) {
      const before = this.#key && this.#host.page?.read(this.#key)
      const follow = ({ game, options }: OtherGame, call: WithJoinCall) =>
        ended.joinDestination(game, { ...options, ...call, ...(signal && { signal }) })
      const room = await this.#reach(destination, follow, asked, before)
      if (room !== undefined) return room
      await waitUntil(this.#host, this.#host.now() + TURN_BACK_MS, signal)
    }
    return ended.joinAgain(asked)
  }

  /** Call this when a room or a join has ended for good. Returns true if the player must begin in the first room again. */
  isOver(code: NetErrorCode): boolean {
    // The player is still in that room after a reload, or has left it for another tab.
    if (!this.#hasTravelled || code === 'LEFT' || code === 'REPLACED' || isVersionMismatch(code)) return false
    this.#store(undefined)
    return true
  }

  #store(place: string | undefined): void {
    if (this.#key !== undefined) this.#host.page?.write(this.#key, place)
  }

  /** If the room cannot be joined, stores the place `before` again, and resolves to undefined. */
  async #reach(
    { game, room, options }: Travel,
    join: (next: OtherGame, call: WithJoinCall) => Promise<Room<Shape>>,
    asked: JoinAgainOptions,
    before: string | undefined,
  ): Promise<Room<Shape> | undefined> {
    const next = this.#games.find((one) => one.game.id === game)
    const onRetry = (error: NetError): void => {
      if (error.code === 'ROOM_FULL' || error.code === 'INTERNAL') throw error
      asked.onRetry?.(error)
    }
    this.#store(JSON.stringify({ game, room, options }))
    try {
      if (next === undefined) throw new NetError('GAME_MISMATCH', `the option \`games\` lacks "${game}".`)
      const call = newJoinCall()
      const joined = await retryJoin(this.#host, () => join(next, call), { ...asked, timeoutMs: TRAVEL_MS, onRetry })
      this.now = next
      this.#hasTravelled = true
      return joined
    } catch (error) {
      // A page of an old version reloads, and the next one goes on to the destination.
      if (!(error instanceof NetError) || error.code === 'LEFT' || isVersionMismatch(error.code)) throw error
      this.#host.warn?.(`cannot travel to "${room}". ${error.message}`)
      this.#store(before)
      return undefined
    }
  }
}

/**
 * Reserves the seat of a traveller at its destination. The page proves the reservation by a pass among the options of its
 * travel. Unlike a ticket, a pass needs no keys, and does not replace `authenticate`. Clients of all releases with travel
 * bring it along, also after a reload.
 */
import { NetError } from '@tickmesh/shared'
import { describeThrown, isRecord, type Travel } from '@tickmesh/shared/internal'
import type { Newcomer } from '../room/players/resume-token.ts'
import type { HostOptions } from './host-options.ts'
import type { HostedGames } from './hosted-games.ts'
import type { SeatReservations } from './seat-reservations.ts'

const PASS = 'tickmesh:seat'
const PASS_ID = /^[0-9a-f]{32}$/

/** `isBare`: without the pass, the player would have no options. */
type Pass = [id: string, isBare: boolean]

export class TravelSeatReservations {
  readonly #games: HostedGames
  readonly #options: HostOptions
  readonly #reservations: () => SeatReservations
  /** Seats that are not asked for yet, by room. The seats of one tick go together, so that no stranger comes between. */
  readonly #wanted = new Map<string, Set<string>>()

  constructor(games: HostedGames, options: HostOptions, reservations: () => SeatReservations) {
    this.#games = games
    this.#options = options
    this.#reservations = reservations
  }

  /** Returns the travel with a pass, but reserves nothing yet. `id` must be unpredictable. */
  book(who: Newcomer, to: Travel, id: string): Travel {
    const pass: Pass = [id, who.options === undefined && to.options === undefined]
    return { ...to, options: { ...to.options, [PASS]: pass } }
  }

  /** Does nothing if the seat is reserved or taken already. So a shard that takes a departure over can ask again. */
  reserve({ game, room, options }: Travel): void {
    const [id] = passIn(options) ?? []
    const version = this.#games.named(game)?.version
    if (id === undefined || version === undefined) return
    if (this.#reservations().hold(room, version, [id])) return
    const wanted = this.#wanted.get(room)
    if (wanted !== undefined) return void wanted.add(id)
    const ids = new Set([id])
    const { timer } = this.#options
    this.#wanted.set(room, ids)
    // A room's `onCreate` must not run within the tick of another room.
    timer.wakeAt(timer.nowMs(), () => void this.#ask(room, version, [...ids]))
  }

  async #ask(room: string, version: string, ids: readonly string[]): Promise<void> {
    const { directory, holdSeats, log } = this.#options
    this.#wanted.delete(room)
    try {
      if (directory === undefined) this.#reservations().openAndHold(room, version, ids)
      else await holdSeats?.(room, version, ids)
    } catch (error) {
      const cause = error instanceof NetError ? error.text : describeThrown(error)
      const message = `no seat is reserved for ${ids.length} travellers, who try to get in all the same: ${cause}`
      log?.({ level: 'info', event: 'travel-not-reserved', message, room })
    }
  }
}

/** Takes the pass out of the options of a hello. */
export function withPass(options: unknown): Pick<Newcomer, 'options' | 'travelId'> {
  const [travelId, isBare] = passIn(options) ?? []
  if (travelId === undefined || !isRecord(options)) return { options }
  const rest = Object.entries(options).filter(([name]) => name !== PASS)
  return { travelId, options: isBare === true && rest.length === 0 ? undefined : Object.fromEntries(rest) }
}

function passIn(options: unknown): Pass | undefined {
  const pass = isRecord(options) ? options[PASS] : undefined
  const [id, isBare]: unknown[] = Array.isArray(pass) ? pass : []
  return typeof id === 'string' && PASS_ID.test(id) ? [id, isBare === true] : undefined
}

/**
 * What travel needs of the whole server: checks destinations, signs tickets, and remembers where players went. A client that
 * lost its link before it heard its destination tries to resume, and gets its destination then, also if its room has ended.
 */

import { NetError } from '@tickmesh/shared'
import { copyPlain, isPlainObject, type Travel } from '@tickmesh/shared/internal'
import { signTicket } from '#tickets'
import { checkRoomId } from '../connections/check-room-id.ts'
import { assertFits } from '../room/api/assert-fits.ts'
import { packedBytes } from '../room/api/check-timer-and-effect-data.ts'
import type { Destination } from '../room/api/rules-api.ts'
import type { Newcomer } from '../room/players/resume-token.ts'
import type { Departure, TravelService } from '../room/seats/outgoing-player-transfers.ts'
import { randomId } from '../store/random-id.ts'
import type { HostOptions } from './host-options.ts'
import type { HostedGames } from './hosted-games.ts'
import { playerOf, ResumeTokens } from './resume-tokens.ts'
import type { TravelSeatReservations } from './travel-seat-reservations.ts'

const MAX_OPTIONS_BYTES = 1_024
/** Beyond this, the oldest departures are forgotten. */
const MAX_REMEMBERED = 10_000
/** A client may need this long to reconnect, to try the destination, and to come back. */
const TICKET_MS = 180_000

export class CrossRoomTravel implements TravelService {
  readonly #games: HostedGames
  readonly #seats: TravelSeatReservations
  readonly #options: HostOptions
  readonly #entropy: () => number
  /** The keys are the ids of players. The oldest entry comes first. */
  readonly #gone = new Map<string, { readonly departure: Departure; readonly untilMs: number }>()

  constructor(games: HostedGames, seats: TravelSeatReservations, options: HostOptions, entropy: () => number) {
    this.#seats = seats
    this.#games = games
    this.#options = options
    this.#entropy = entropy
  }

  book(who: Newcomer, from: Travel, { game = from.game, room: name, options }: Destination): Travel | undefined {
    checkRoomId(name)
    const { keepsPlayers = false, games } = this.#options
    if (keepsPlayers && games === undefined) return undefined
    this.#games.need(game)
    const room = this.#games.roomFor(game, name)
    const to = { game, room, ...(options !== undefined && { options: checkedOptions(options) }) }
    const { saves, tickets, timer, wallMs = () => timer.nowMs() } = this.#options
    if (keepsPlayers || who.isBot === true || saves?.database.problem !== undefined) return undefined
    const travel = this.#seats.book(who, to, randomId(this.#entropy))
    if (who.ticketId === undefined || tickets === undefined) return travel
    // Both tickets have one id, so a server accepts only one of them.
    const id = randomId(this.#entropy)
    const sign = (room: string, needsCheck: boolean) =>
      signTicket({ id, room, identity: who.identity, ms: TICKET_MS, needsCheck }, tickets, wallMs())
    // The room of departure has admitted this player already, so a refusal at the destination never strands it.
    return { ...travel, ticket: sign(room, true), back: sign(from.room, false) }
  }

  reserve(to: Travel): void {
    this.#seats.reserve(to)
  }

  remember(departure: Departure, untilMs: number, isNew: boolean): void {
    for (const [id, earlier] of this.#gone) {
      if (this.#gone.size < MAX_REMEMBERED && earlier.untilMs > this.#options.timer.nowMs()) break
      this.#gone.delete(id)
    }
    if (isNew) this.#seats.reserve(departure.to)
    this.#gone.set(departure.player, { departure, untilMs })
  }

  /** Where the player with this resume token went; undefined if it did not travel. */
  destinationOf(resume: string): Travel | undefined {
    const known = this.#gone.get(playerOf(resume))
    if (known === undefined || known.untilMs <= this.#options.timer.nowMs()) return undefined
    const { departure } = known
    return ResumeTokens.fits(resume, departure.player, departure) ? departure.to : undefined
  }
}

function checkedOptions(options: unknown): NonNullable<Travel['options']> {
  const remedy = 'Keep the rest in the character.'
  assertFits(options, 'the `options` of room.travel', MAX_OPTIONS_BYTES, remedy)
  const copy = copyPlain(options)
  if (isPlainObject(copy) && packedBytes(copy) <= MAX_OPTIONS_BYTES) return copy
  const problem = `the \`options\` of room.travel must be an object of at most ${MAX_OPTIONS_BYTES} bytes.`
  throw wrong(problem, remedy)
}

function wrong(problem: string, remedy: string): NetError {
  return new NetError('BAD_ARGUMENT', problem, remedy)
}

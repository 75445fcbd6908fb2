/** Reserves seats, and issues the tickets with which players take them. */

import { NetError } from '@tickmesh/shared'
import { versionsCompatible, versionText } from '@tickmesh/shared/internal'
import { MAX_TICKET_MS } from '#tickets'
import { checkRoomId } from '../connections/check-room-id.ts'
import type { TicketToSign } from '../connections/tickets.ts'
import type { ServerRoom } from '../features/server-room.ts'
import { isLocked } from '../room/api/room-listing.ts'
import { noSeat } from '../room/seats/seat-allocator.ts'
import { accountOf } from '../store/account.ts'
import { randomId } from '../store/random-id.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import { takeSeatOfBot } from './bot-seats.ts'
import type { JoinQueue } from './join-queue.ts'
import type { RoomRunner } from './room-runner.ts'

export interface Reserve {
  readonly room: string
  /** Plain data that the game's server code gets as `player.identity`. */
  readonly identity?: unknown
  /** How long the seat is kept and the ticket is valid, in ms; 60,000 by default, 300,000 at most. */
  readonly ms?: number
}

export interface ReservedSeats {
  /** One ticket for each player, in the same order. */
  readonly tickets: readonly string[]
  /** How many players the room takes. Left out while its `onCreate` may still set that. */
  readonly seats?: number
}

interface Terms {
  readonly ms: number | undefined
  readonly skipsLine?: boolean
  /** True if the game's own code has chosen these players for this room. Only then do they skip `authenticate`. */
  readonly isAdmitted?: boolean
  /** The identities for which a lock is checked, if no seats are reserved for them. */
  readonly askers?: readonly unknown[] | undefined
}

interface ReservationParts {
  /** Finds or creates the room, or throws a NetError. */
  open(id: string, version?: string, isForTravel?: boolean): ServerRoom
  readonly rooms: Pick<RoomRunner, 'roomNamed' | 'refuseIfStopping' | 'lease'>
  /** Undefined if the server accepts no tickets. */
  readonly sign: ((ticket: TicketToSign) => string) | undefined
}

interface ReservationOptions {
  readonly timer: TickTimer
  readonly entropy: () => number
  readonly joinQueue: Pick<JoinQueue, 'turn'>
}

/** As long as a client tries to reach its destination. */
const TRAVEL_SEAT_MS = 30_000
const USUAL_RESERVATION_MS = 60_000
/**
 * How long a reservation waits for an `async` `onCreate` to set the number of seats. Other shards wait 5 s for the
 * answer, and quick match may have to ask a second room.
 */
const AWAIT_SEATS_MS = 3_000
const POLL_EVERY_MS = 20

export class SeatReservations {
  private readonly parts: ReservationParts
  private readonly options: ReservationOptions

  constructor(parts: ReservationParts, options: ReservationOptions) {
    this.parts = parts
    this.options = options
  }

  /** Reserves a seat for each identity, or for none. Without identities, it only tells the number of seats. */
  async reserve(
    id: string,
    identities: readonly unknown[],
    { ms = USUAL_RESERVATION_MS, skipsLine = false, isAdmitted = false, askers = identities }: Terms,
  ): Promise<ReservedSeats> {
    const { sign } = this.parts
    if (sign === undefined && identities.length > 0) {
      throw new NetError(
        'BAD_STATE',
        'a seat cannot be reserved, because this server accepts no tickets.',
        'Set the server option "tickets" with an audience and keys.',
      )
    }
    checkRoomId(id)
    if (!(ms > 0 && ms <= MAX_TICKET_MS)) {
      throw new NetError('BAD_ARGUMENT', `a seat cannot be reserved for ${ms} ms.`, `Use 1 to ${MAX_TICKET_MS} ms.`)
    }
    this.refuseIfClosed()
    // The players of a ranked match were promised their seats, and would lose rating without them.
    const areNew = identities.length > 0 && this.parts.rooms.roomNamed(id)?.ranked === undefined
    const turn = areNew ? this.options.joinQueue.turn({ count: identities.length, skipsLine }) : undefined
    if (turn !== undefined) await turn
    this.refuseIfClosed()
    const room = this.parts.open(id)
    const { ranked } = room
    for (const identity of identities) ranked?.refuseStranger(identity)
    for (const identity of askers) room.kicks.refuse(accountOf(identity))
    const hasSeat = (identity: unknown) => room.seats.free.heldBy(accountOf(identity)) !== undefined
    // Every room has a first seat.
    const isFirst = identities.length === 1 && room.seats.free.taken === 0
    if (room.lifecycle.awaitsSeats && !isFirst) await this.awaitSeats(room)
    // A cluster without keys asks for no tickets, and must hear of the lock all the same.
    const areSeated = askers.length > 0 && askers.every(hasSeat)
    if (isLocked(room.match) && !areSeated && room.seats.free.freeForPeople(askers) === 0) throw noSeat(id, room.match)
    const known = room.lifecycle.awaitsSeats ? {} : { seats: room.match.seats }
    if (sign === undefined || identities.length === 0) return { tickets: [], ...known }
    const ticketIds = identities.map(() => randomId(this.options.entropy))
    try {
      // A roster keeps its seats by itself. With reservations, a player who asks twice would take another's seat.
      const unseated = ranked === undefined ? ticketIds.filter((_id, at) => !hasSeat(identities[at])) : []
      const seats = this.take(room, unseated, ms, identities).map((seat) => ({ seat }))
      const tickets = ticketIds.map((ticketId, at) => {
        const seat = seats[unseated.indexOf(ticketId)]
        return sign({ room: id, identity: identities[at], ms, ...seat, id: ticketId, needsCheck: !isAdmitted })
      })
      return { tickets, ...known }
    } catch (error) {
      room.time.handle.wake()
      for (const ticketId of ticketIds) room.seats.free.release(ticketId)
      throw error
    }
  }

  /**
   * Reserves a seat for each of these travellers who has none yet, as far as seats are free. Returns false if the room
   * does not run here.
   */
  hold(id: string, version: string, travelIds: readonly string[]): boolean {
    const room = this.parts.rooms.roomNamed(id)
    // The next shard of a room that has stopped for a migration would not learn of the seats.
    if (room === undefined || room.time.state === 'stopped') return false
    const { seats, match } = room
    if (room.ranked !== undefined || !versionsCompatible(versionText(match.game.schemaHash), version)) return true
    for (const travelId of travelIds) {
      const hasSeat = seats.free.has(travelId) || seats.players.some(({ who }) => who.travelId === travelId)
      if (!hasSeat && takeSeatOfBot(seats)) this.take(room, [travelId], TRAVEL_SEAT_MS)
    }
    return true
  }

  /** Like `hold`, but creates the room if needed. Throws a NetError. */
  openAndHold(id: string, version: string, travelIds: readonly string[]): void {
    this.refuseIfClosed()
    this.parts.open(id, version, true)
    if (!this.hold(id, version, travelIds))
      throw new NetError('NOT_READY', `the room "${id}" moves.`, 'Try again in a second.')
  }

  /** `ids` are those of tickets or travels. */
  release(id: string, ids: readonly (string | undefined)[]): void {
    const room = this.parts.rooms.roomNamed(id)
    for (const one of ids) {
      if (one === undefined || room?.seats.free.has(one) !== true) continue
      room.time.handle.wake()
      room.seats.free.release(one)
    }
  }

  private refuseIfClosed(): void {
    this.parts.rooms.refuseIfStopping(true)
    this.parts.rooms.lease.refuseIfFrozen()
  }

  private async awaitSeats(room: ServerRoom): Promise<void> {
    const { timer } = this.options
    const untilMs = timer.nowMs() + AWAIT_SEATS_MS
    while (room.lifecycle.awaitsSeats && !room.match.isOver && timer.nowMs() < untilMs)
      await new Promise<void>((resolve) => timer.wakeAt(timer.nowMs() + POLL_EVERY_MS, resolve))
    this.refuseIfClosed()
    if (this.parts.rooms.roomNamed(room.id) === room) return
    throw new NetError(
      'NOT_READY',
      `the room "${room.id}" ended or moved while it was created.`,
      'Try again in a second.',
    )
  }

  /** Returns the number of a seat for each ticket. */
  private take(
    { id, seats, match, time }: ServerRoom,
    ticketIds: readonly string[],
    ms: number,
    identities?: readonly unknown[],
  ): number[] {
    const free = seats.free.freeForPeople(identities)
    if (free > 0 && free < ticketIds.length) {
      const problem = `${ticketIds.length} players want to stay together, but the room "${id}" has ${free} free seats.`
      throw new NetError('ROOM_FULL', problem, 'Split the group, or choose a larger room.')
    }
    const untilMs = this.options.timer.nowMs() + ms
    return ticketIds.map((ticketId) => {
      if (!takeSeatOfBot(seats, identities)) throw noSeat(id, match)
      time.handle.wake()
      return seats.free.reserve(ticketId, untilMs)
    })
  }
}

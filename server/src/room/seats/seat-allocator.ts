/** Chooses the seats of newcomers. Some seats are reserved for tickets or travellers. */
import { NetError } from '@tickmesh/shared'
import { isLocked, type SeatedMatch } from '../api/room-listing.ts'
import { personOf } from '../players/joiner.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { Newcomer, Reservation } from '../players/resume-token.ts'
import { isRejoinId, REJOIN_MS, ReturningPlayers, rejoinIdOf } from './returning-players.ts'

export class SeatAllocator {
  readonly reservations = new Map<number, Reservation>()
  readonly returning: ReturningPlayers
  private readonly room: SeatedMatch
  private readonly players: readonly ServerPlayer[]
  private readonly clock: { nowMs(): number }

  constructor(room: SeatedMatch, players: readonly ServerPlayer[], clock: { nowMs(): number }) {
    this.room = room
    this.players = players
    this.clock = clock
    this.returning = new ReturningPlayers(players, clock)
  }

  /** The player of this person, unless it leaves in the next tick. */
  heldBy(person: string | undefined): ServerPlayer | undefined {
    if (person === undefined) return undefined
    return this.players.find(({ who, leaveReason }) => leaveReason === undefined && personOf(who) === person)
  }

  get taken(): number {
    this.forgetExpired()
    let taken = this.players.length + this.reservations.size
    // A reservation stays until its player is in, so that it is not lost if the room moves before that.
    for (const { seat, reservation } of this.players)
      if (reservation !== undefined && this.reservations.get(seat) === reservation) taken--
    return taken
  }

  /** How many seats are in use or reserved, without those of bots, which leave when people need them. */
  get takenByPeople(): number {
    return this.players.reduce((count, { who }) => (who.isBot === true ? count - 1 : count), this.taken)
  }

  /** How many more people the room takes, if bots give their seats up. `identities` are theirs, if they are known. */
  freeForPeople(identities: readonly unknown[] = []): number {
    const areReturning = () => identities.length > 0 && identities.every((one) => this.returning.hasAccountOf(one))
    return isLocked(this.room) && !areReturning() ? 0 : Math.max(0, this.room.seats - this.countInUse(isPerson))
  }

  /** Counts the reserved seats, and those of the players that `counts` selects, unless they leave in the next tick. */
  private countInUse(counts: (player: ServerPlayer) => boolean): number {
    this.forgetExpired()
    const used = new Set(this.reservations.keys())
    for (const player of this.players) if (player.leaveReason === undefined && counts(player)) used.add(player.seat)
    return used.size
  }

  /**
   * Whether a newcomer may keep the seat that it got. The rules may have lowered the number of seats or locked the room
   * since then, as in `onCreate` or in the `onJoin` of another player. `behind` are the newcomers who came later.
   */
  mayKeep(player: ServerPlayer, behind: readonly ServerPlayer[]): boolean {
    const { seats } = this.room
    if (player.reservation !== undefined) return true
    if (this.locksOut(player.who)) return false
    if (player.seat <= seats && this.taken <= seats) return true
    const isAhead = (other: ServerPlayer) =>
      other.presence.state !== 'gone' && !behind.includes(other) && (isPerson(other) || !isPerson(player))
    return player.seat <= seats && this.countInUse(isAhead) <= seats
  }

  /** A lock does not apply to returning players, nor to bots, which have their own rule, `mayChange`. */
  locksOut(who: Newcomer): boolean {
    return who.isBot !== true && !this.returning.recognize(who) && isLocked(this.room)
  }

  /**
   * In a locked room, reserves the seats of the players whose `async` `onJoin` still runs. If a throw, a crash or a
   * migration interrupts the hook, their clients join again, and only reservations resume with the match.
   */
  followLock(joining: readonly ServerPlayer[]): void {
    if (!isLocked(this.room)) {
      for (const { seat, ticketId } of this.reservations.values())
        if (isRejoinId(ticketId)) this.reservations.delete(seat)
      for (const player of this.players)
        if (isRejoinId(player.reservation?.ticketId ?? '')) player.reservation = undefined
      return
    }
    for (const player of joining) {
      const { seat, who, reservation, leaveReason } = player
      const ticketId = rejoinIdOf(who)
      if (who.isBot === true || leaveReason !== undefined || ticketId === undefined) continue
      if (reservation !== undefined && !isRejoinId(reservation.ticketId)) continue
      // The hook itself may take 10 s of this time.
      player.reservation = { ticketId, seat, untilMs: this.clock.nowMs() + 2 * REJOIN_MS }
      this.reservations.set(seat, player.reservation)
    }
  }

  /** Reserves a seat for a ticket until `untilMs`. Returns the seat's number, or 0 if no seat is free. */
  reserve(ticketId: string, untilMs: number): number {
    const seat = this.freeSeat()
    if (seat !== 0) this.reservations.set(seat, { ticketId, seat, untilMs })
    return seat
  }

  release(ticketId: string): void {
    for (const { seat, ticketId: known } of this.reservations.values())
      if (known === ticketId) this.reservations.delete(seat)
  }

  releaseAbove(lastSeat: number): void {
    for (const seat of this.reservations.keys()) if (seat > lastSeat) this.reservations.delete(seat)
    for (const player of this.players) if (player.seat > lastSeat) player.reservation = undefined
  }

  /** Frees the seat that was reserved for this player, if any. */
  releaseFor(player: ServerPlayer): void {
    if (this.reservations.get(player.seat) === player.reservation) this.reservations.delete(player.seat)
    player.reservation = undefined
  }

  has(ticketId: string): boolean {
    return this.find(ticketId) !== undefined
  }

  reservedFor(who: Newcomer): Reservation | undefined {
    const reservation = this.find(who.travelId) ?? this.find(who.ticketId)
    if (reservation !== undefined) return this.isUnused(reservation.seat) ? reservation : undefined
    if (who.isBot === true || !isLocked(this.room)) return undefined
    this.forgetExpired()
    const id = rejoinIdOf(who)
    return [...this.reservations.values()].find(({ ticketId, seat }) => ticketId === id && this.isUnused(seat))
  }

  private find(id: string | undefined): Reservation | undefined {
    return [...this.reservations.values()].find(({ ticketId }) => ticketId === id)
  }

  /** Returns `wanted` or the first free seat, or 0. A seat counts as free if its player leaves in the next tick. */
  freeSeat(wanted = 0): number {
    const { seats } = this.room
    // After the rules have lowered the number of seats, players may still have seats above it.
    if (this.countInUse(() => true) >= seats) return 0
    if (wanted >= 1 && wanted <= seats && this.isFree(wanted)) return wanted
    for (let seat = 1; seat <= seats; seat++) if (this.isFree(seat)) return seat
    return 0
  }

  private isFree(seat: number): boolean {
    return !this.reservations.has(seat) && this.isUnused(seat)
  }

  private isUnused(seat: number): boolean {
    return !this.players.some((player) => player.seat === seat && player.leaveReason === undefined)
  }

  private forgetExpired(): void {
    const nowMs = this.clock.nowMs()
    for (const { seat, untilMs } of this.reservations.values()) if (untilMs <= nowMs) this.reservations.delete(seat)
  }
}

/** A locked room has the code of a full one, so that clients and shards try another room. */
export function noSeat(room: string, match: SeatedMatch): NetError {
  const problem = isLocked(match)
    ? `the room "${room}" is closed to new players.`
    : `all ${match.seats} seats of the room "${room}" are taken.`
  return new NetError('ROOM_FULL', problem, 'Choose another room, or try again later.')
}

function isPerson({ who }: ServerPlayer): boolean {
  return who.isBot !== true
}

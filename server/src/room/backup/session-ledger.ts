/**
 * Combines a room's session notes (see session-notes.ts) into its current state: players, timers, effects and so on.
 * Together with the world, this is what another shard needs to continue the room. Notes that exceed the limits of a
 * room count as damaged.
 */

import type { RoomListing } from '../attributes/room-listing.ts'
import type { SecretHashes } from '../players/resume-token.ts'
import { SaveLedger } from './save-notes.ts'
import {
  type AwayNote,
  type Departure,
  effectNote,
  MAX_DEPARTURES,
  type NamedTimer,
  type PendingEffect,
  type SessionNote,
  timerNote,
  type WhoNote,
} from './session-notes.ts'

export interface LedgerSeat {
  readonly who: WhoNote
  secrets: SecretHashes
  away: AwayNote | null
  played: boolean
  /** How many of this client's messages the game has handled. */
  heard: number
  /** How many messages the game has sent to this client in total. */
  saidCount: number
  /** The newest messages from the game to this client, and their size. */
  readonly said: Uint8Array[]
  saidBytes: number
}

export interface LedgerReservation {
  readonly ticketId: string
  /** Until when the seat is reserved, in ms of cluster time. */
  readonly untilMs: number
}

const MAX_TIMERS = 10_000
const MAX_EFFECTS = 4_096
const MAX_SAID = 4_096
/** Fewer than the room itself keeps: only messages that were on their way when a shard died are sent again from here. */
export const MAX_SAID_BYTES = 65_536
const NO_SECRETS: SecretHashes = { known: null, newest: null }

export class SessionLedger {
  readonly seats = new Map<number, LedgerSeat>()
  /** The room's named timers, by id. Timers that are due in the same tick run in the order of this map. */
  readonly timers = new Map<number, NamedTimer>()
  readonly effects = new Map<string, PendingEffect>()
  readonly reservations = new Map<number, LedgerReservation>()
  /** The keys are the ids of players. The oldest entry comes first. */
  readonly departures = new Map<string, Departure>()
  saves = new SaveLedger()
  random: readonly [number, number, number, number] | undefined
  listing: RoomListing | undefined
  /** The message for the players if the room has ended. Undefined while the room runs. */
  closing: string | undefined
  private readonly maxSeat: number

  constructor(maxSeat: number) {
    this.maxSeat = maxSeat
  }

  clear(): void {
    this.seats.clear()
    this.timers.clear()
    this.effects.clear()
    this.departures.clear()
    this.reservations.clear()
    this.saves = new SaveLedger()
    this.random = undefined
    this.listing = undefined
    this.closing = undefined
  }

  /** Returns false if a note is impossible in this room. After that, the ledger must not be used any more. */
  apply(notes: readonly SessionNote[]): boolean {
    for (const note of notes) if (!this.applyOne(note)) return false
    return true
  }

  private applyOne(note: SessionNote): boolean {
    switch (note[0]) {
      case 'timer':
        return this.applyTimer(note[1], note[2], note[3], note[4], note[5])
      case 'timer-off':
        this.timers.delete(note[1])
        return true
      case 'effect':
        this.effects.set(note[1], { id: note[1], tick: note[2], name: note[3], data: note[4], key: note[5] })
        return this.effects.size <= MAX_EFFECTS
      case 'effect-done':
        this.effects.delete(note[1])
        return true
      case 'run':
      case 'row':
      case 'row-off':
        return this.saves.apply(note)
      case 'travel':
        this.departures.set(note[1].player, note[1])
        if (this.departures.size > MAX_DEPARTURES) this.departures.delete(this.departures.keys().next().value ?? '')
        return true
      case 'random':
        this.random = [note[1], note[2], note[3], note[4]]
        return true
      case 'listing':
        this.listing = note[1] ?? undefined
        return true
      case 'closing':
        this.closing = note[1]
        return true
      default:
        return note[1] <= this.maxSeat && this.applyToSeat(note)
    }
  }

  /** A replaced timer moves to the end: timers that are due in the same tick run in the order of the map. */
  private applyTimer(id: number, dueTick: number, everyTicks: number, name: string, data: unknown): boolean {
    this.timers.delete(id)
    this.timers.set(id, { id, dueTick, everyTicks, name, data })
    return this.timers.size <= MAX_TIMERS
  }

  private applyToSeat(note: SeatNote): boolean {
    switch (note[0]) {
      case 'who':
        this.sit(note[1], note[2])
        return true
      case 'gone':
        this.seats.delete(note[1])
        return true
      case 'reserve':
        this.reservations.set(note[1], { ticketId: note[2], untilMs: note[3] })
        return true
      case 'unreserve':
        this.reservations.delete(note[1])
        return true
      default:
        return this.applyToPlayer(note)
    }
  }

  /** Applies a note about one player. Notes about a player who has already left are ignored. */
  private applyToPlayer(note: PlayerNote): boolean {
    const seat = this.seats.get(note[1])
    if (seat === undefined) return true
    switch (note[0]) {
      case 'secrets':
        seat.secrets = { known: note[2], newest: note[3] }
        return true
      case 'away':
        seat.away = note[2]
        return true
      case 'played':
        seat.played = true
        return true
      case 'heard':
        seat.heard = Math.max(seat.heard, note[2])
        return true
      case 'said':
        return this.send(seat, note[2], note[3])
    }
  }

  private sit(seat: number, who: WhoNote): void {
    if (this.seats.get(seat)?.who.id === who.id) return
    const none = { away: null, played: false, heard: 0, saidCount: 0, said: [], saidBytes: 0 }
    this.seats.set(seat, { who, secrets: NO_SECRETS, ...none })
  }

  private send(seat: LedgerSeat, count: number, bytes: Uint8Array): boolean {
    if (count <= seat.saidCount) return true
    // If numbers were skipped, some messages are missing. Drop all older ones, so that the list has no gap.
    if (count !== seat.saidCount + 1) {
      seat.said.length = 0
      seat.saidBytes = 0
    }
    seat.saidCount = count
    seat.said.push(bytes)
    seat.saidBytes += bytes.length
    while (seat.said.length > MAX_SAID || (seat.saidBytes > MAX_SAID_BYTES && seat.said.length > 1))
      seat.saidBytes -= seat.said.shift()?.length ?? 0
    return true
  }

  /** Returns notes that describe everything, for a complete copy of the room (a keyframe). */
  notes(): SessionNote[] {
    const notes: SessionNote[] = this.saves.notes()
    for (const [seat, of] of this.seats) {
      notes.push(['who', seat, of.who], ['secrets', seat, of.secrets.known, of.secrets.newest])
      if (of.away !== null) notes.push(['away', seat, of.away])
      if (of.played) notes.push(['played', seat])
      if (of.heard > 0) notes.push(['heard', seat, of.heard])
      const before = of.saidCount - of.said.length
      for (const [n, bytes] of of.said.entries()) notes.push(['said', seat, before + n + 1, bytes])
    }
    for (const departure of this.departures.values()) notes.push(['travel', departure])
    for (const timer of this.timers.values()) notes.push(timerNote(timer))
    for (const effect of this.effects.values()) notes.push(effectNote(effect))
    for (const [seat, { ticketId, untilMs }] of this.reservations) notes.push(['reserve', seat, ticketId, untilMs])
    if (this.random !== undefined) notes.push(['random', ...this.random])
    if (this.listing !== undefined) notes.push(['listing', this.listing])
    if (this.closing !== undefined) notes.push(['closing', this.closing])
    return notes
  }
}

type SeatNote = Extract<SessionNote, readonly [string, number, ...unknown[]]> &
  readonly [SeatKind | PlayerKind, ...unknown[]]
type PlayerNote = Extract<SeatNote, readonly [PlayerKind, ...unknown[]]>
type SeatKind = 'who' | 'gone' | 'reserve' | 'unreserve'
type PlayerKind = 'secrets' | 'away' | 'played' | 'heard' | 'said'

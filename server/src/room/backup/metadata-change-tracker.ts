/**
 * Finds out once per tick what has changed in a room's players, attributes and schedule, and describes it in notes for
 * a journal. Each journal has a change tracker of its own, because journals begin at different times.
 *
 * These are not the notes of the room's parts, such as who is away: see state/replicated-state-api.ts.
 */
import { clearSlots, diffAttributes, type JournalNote, type PlainObject } from '@tickmesh/shared/internal'
import type { Match } from '../match/match.ts'
import type { RoomTickClock } from '../match/room-tick-clock.ts'
import type { ServerPlayer } from '../players/player.ts'
import type { Seats } from '../seats/seats.ts'

export interface TrackedParts {
  readonly match: Match
  readonly time: RoomTickClock
  readonly seats: Seats
}

interface KnownSeat {
  player: ServerPlayer | undefined
  attributes: Readonly<PlainObject>
}

const NONE: Readonly<PlainObject> = Object.freeze({})

export class MetadataChangeTracker {
  readonly notes: JournalNote[] = []
  /** The player in each seat at the last call of `look`. */
  private readonly present: (ServerPlayer | undefined)[]
  private readonly parts: TrackedParts
  private readonly seats: readonly KnownSeat[]
  private roomAttributes: Readonly<PlainObject>
  private tickZeroMs: number

  constructor(parts: TrackedParts) {
    this.parts = parts
    const { match, time } = parts
    const { seatRows } = match.game
    this.seats = Array.from({ length: seatRows }, () => ({ player: undefined, attributes: NONE }))
    this.present = new Array<ServerPlayer | undefined>(seatRows).fill(undefined)
    this.roomAttributes = match.attributes.now
    this.tickZeroMs = time.tickZeroMs
    this.look()
  }

  /** Fills `notes` with everything that has changed since the last call. */
  look(): void {
    const { parts, notes, present, seats } = this
    const { tickZeroMs } = parts.time
    const { now } = parts.match.attributes
    const players = parts.seats.players
    if (notes.length > 0) notes.length = 0
    if (tickZeroMs !== this.tickZeroMs) {
      this.tickZeroMs = tickZeroMs
      notes.push(['epoch', tickZeroMs])
    }
    if (now !== this.roomAttributes) {
      this.noteAttributes(0, this.roomAttributes, now)
      this.roomAttributes = now
    }
    clearSlots(present)
    for (let i = 0; i < players.length; i++) {
      const player = players[i]
      if (player?.seated === true) present[player.seat] = player
    }
    for (let seat = 1; seat < seats.length; seat++) {
      const known = seats[seat]
      if (known !== undefined) this.lookAt(seat, known, present[seat])
    }
  }

  private lookAt(seat: number, known: KnownSeat, player: ServerPlayer | undefined): void {
    if (known.player === player && (player === undefined || player.attributes.now === known.attributes)) return
    if (known.player !== player) {
      if (known.player !== undefined) this.notes.push(['leave', seat])
      if (player !== undefined) this.notes.push(['join', seat, player.id])
      known.player = player
      known.attributes = NONE
    }
    if (player === undefined || player.attributes.now === known.attributes) return
    this.noteAttributes(seat, known.attributes, player.attributes.now)
    known.attributes = player.attributes.now
  }

  private noteAttributes(seat: number, before: Readonly<PlainObject>, after: Readonly<PlainObject>): void {
    const patch = diffAttributes(before, after)
    if (patch !== undefined) this.notes.push(['attr', seat, patch])
  }

  /** Returns notes that describe the whole state, for the beginning of a journal. */
  state(): JournalNote[] {
    const notes: JournalNote[] = [
      ['epoch', this.tickZeroMs],
      ['attr', 0, { set: this.roomAttributes }],
    ]
    this.seats.forEach(({ player, attributes }, seat) => {
      if (player !== undefined) notes.push(['join', seat, player.id], ['attr', seat, { set: attributes }])
    })
    return notes
  }
}

/**
 * Fields for a team. A game that has such a field gets one more column in the table of the players: each seat's team, or 0. A
 * client's copy of that column has only its own team: all other seats are 0 in that copy.
 */
import type { BitSink } from '../bytes/bit-model.ts'
import { hashStep } from '../bytes/hash.ts'
import type { RangeDecoder } from '../bytes/range-coder.ts'

export const MAX_TEAM = 2_147_483_647
const TEAM_BITS = 31
/** Enough for each seat that a game can have. */
const SEAT_BITS = 10

/** The parts of a client that know which snapshots it has and shows. */
interface Page {
  readonly snapshots: { readonly newestTick: number; find(tick: number): Int32Array | undefined }
  readonly display: { readonly playback: { readonly stamp: { readonly older: number } } }
}

/** Reads the teams in a world's memory, and codes them for the private part of a snapshot (PROTOCOL.md, section 12). */
export class Teams {
  /** Where the column starts in a world's memory. */
  readonly base: number
  readonly #seatRows: number

  constructor(base: number, seatRows: number) {
    this.base = base
    this.#seatRows = seatRows
  }

  /** Returns 0 for a player without a team, and for what is no seat. */
  of(ints: Int32Array | undefined, seat: number): number {
    return seat > 0 && seat < this.#seatRows ? (ints?.[this.base + seat] ?? 0) : 0
  }

  /** True if both seats are in one team. A seat without a team is not even in its own. */
  together(ints: Int32Array | undefined, a: number, b: number): boolean {
    const team = this.of(ints, a)
    return team !== 0 && team === this.of(ints, b)
  }

  /** Returns the team of a page's player, by the newest snapshot. */
  ofPage({ snapshots }: Page, seat: number): number {
    return this.of(snapshots.find(snapshots.newestTick), seat)
  }

  /**
   * A screen shows others a little in the past. So a new teammate counts once the screen has its values, and a former one
   * no longer counts from the moment that the page knows.
   */
  showsMate({ snapshots, display }: Page, seat: number, other: number): boolean {
    const newest = snapshots.find(snapshots.newestTick)
    const shown = snapshots.find(display.playback.stamp.older) ?? newest
    return this.together(newest, seat, other) && this.together(shown, seat, other)
  }

  /** True if the team of `seat`, or who is in it, has changed since the baseline. */
  differ(seat: number, baseline: Int32Array | undefined, current: Int32Array): boolean {
    const team = this.of(current, seat)
    if (team !== this.of(baseline, seat)) return true
    for (let other = 1; team !== 0 && other < this.#seatRows; other++)
      if ((this.of(current, other) === team) !== (this.of(baseline, other) === team)) return true
    return false
  }

  /** Writes what `seat` may know of the teams. Returns `hash` with this added. */
  encode(sink: BitSink, seat: number, baseline: Int32Array | undefined, current: Int32Array, hash: number): number {
    const differs = this.differ(seat, baseline, current)
    sink.encodeDirect(differs ? 1 : 0, 1)
    if (differs) {
      sink.encodeDirect(this.of(current, seat), TEAM_BITS)
      for (let other = 1; other < this.#seatRows; other++) {
        const turns = this.together(current, seat, other) !== this.together(baseline, seat, other)
        if (turns && other !== seat) sink.encodeDirect(other, SEAT_BITS)
      }
      sink.encodeDirect(0, SEAT_BITS)
    }
    return this.hash(seat, current, hash)
  }

  /** The reverse of `encode`. Without a `decoder`, nothing has changed. Returns false if the data is invalid. */
  decode(decoder: RangeDecoder | undefined, seat: number, baseline: Int32Array | undefined, out: Int32Array): boolean {
    const from = decoder?.decodeDirect(1) === 1 ? decoder : undefined
    const team = from?.decodeDirect(TEAM_BITS) ?? this.of(baseline, seat)
    let next = from?.decodeDirect(SEAT_BITS) ?? 0
    for (let other = 1; other < this.#seatRows; other++) {
      const turns = other === next && other !== seat
      if (turns) next = from?.decodeDirect(SEAT_BITS) ?? 0
      out[this.base + other] = other === seat || this.together(baseline, seat, other) !== turns ? team : 0
    }
    return next === 0
  }

  /** Adds the team of `seat` and its members to a hash. */
  hash(seat: number, ints: Int32Array, start: number): number {
    let hash = hashStep(start, this.of(ints, seat))
    for (let other = 1; other < this.#seatRows; other++)
      if (this.together(ints, seat, other)) hash = hashStep(hash, other)
    return hash
  }
}

/** The field brings the class, so that pages of games without teams do not load it. */
export interface TeamField {
  readonly Teams?: typeof Teams
}

/** Lists the players whose inputs the encoder has to look at for one client. */
import { addBit, listBits } from './bit-set.ts'
import type { InputChangeTracker } from './input-change-tracker.ts'
import { SHOWN_AFTER, SHOWN_BEFORE, type VisiblePlayers } from './visible-players.ts'

export class InputRelevancyFilter {
  /** 1 for each seat that is in `seats`. */
  readonly has: Uint8Array
  /** In ascending order. Only the first `count` entries are valid. */
  readonly seats: Int32Array
  count = 0
  /** `has` as a set of bits, which sorts the seats. */
  private readonly bits: Int32Array
  private readonly changes: InputChangeTracker

  constructor(seatRows: number, changes: InputChangeTracker) {
    this.has = new Uint8Array(seatRows)
    this.seats = new Int32Array(seatRows)
    this.bits = new Int32Array((seatRows + 31) >> 5)
    this.changes = changes
  }

  /**
   * Unless `all` is set, this leaves out the players that the client has known since the baseline, and whose inputs are
   * still the same. Most players are like that. The encoder needs them only if it moves the entities by itself.
   */
  fill(players: VisiblePlayers, since: Int32Array, baselineTick: number, all: boolean): void {
    const { has, bits, seats } = this
    const { changedAt } = this.changes
    for (let n = 0; n < this.count; n++) has[seats[n] ?? 0] = 0
    for (let word = 0; word < bits.length; word++) bits[word] = 0
    for (let n = 0; n < players.count; n++) {
      const seat = players.seats[n] ?? 0
      const isKnown = players.when[seat] === SHOWN_BEFORE + SHOWN_AFTER && (since[seat] ?? 0) <= baselineTick
      if (!all && isKnown && (changedAt[seat] ?? 0) <= baselineTick) continue
      has[seat] = 1
      addBit(bits, seat)
    }
    this.count = listBits(bits, seats)
  }
}

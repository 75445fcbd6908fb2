/**
 * What the server remembers about one client in a room with interest management: what it was sent, which players it
 * sees, and how much of its byte budget is left.
 */
import type { CompiledInterest } from './compiled-interest.ts'
import { TeleportRecount } from './teleport-recount.ts'
import { VisibleSetHistory } from './visible-set-history.ts'

/** Unused byte budget is saved for later messages, but at most as much as a client gets in this many ms. */
const MAX_SAVED_MS = 200
/** If a message exceeds a client's byte budget, later messages get less, but for no longer than this, in ms. */
const MAX_OWED_MS = 1_000
const OVERHEAD_WEIGHT = 1 / 8
/** First guess of how many bits a snapshot message takes in addition to its entities. Measured values replace it. */
const FIRST_OVERHEAD_BITS = 300
/** How many bytes the transport adds to each message. */
const LINK_BYTES = 4
const SEATS_PER_CACHE_LINE = 16

export class ClientInterest {
  /** 0 for the spectators of a room, who count as one viewer. */
  readonly seat: number
  /** The `viewer` of the rules' functions. */
  readonly forRules: object | undefined
  readonly sent: VisibleSetHistory
  readonly teleports = new TeleportRecount()
  /** For each seat: since which tick the client has seen this player without a break. -1: the player is hidden now. */
  readonly since: Int32Array
  /** The seats whose `since` is not -1. Only the first `shownCount` entries are valid. */
  readonly shownSeats: Uint16Array
  shownCount = 0
  /** The set of entities that the client saw in `keptTick`, in case it gets that snapshot after the next tick. */
  keptSeen: Int32Array | undefined = undefined
  keptTick = -1
  /**
   * How many bits the server may send to this client now. Negative if it has already sent more than the budget allows.
   */
  tokens = 0
  /** How many bits the entities in the next snapshot message may take. */
  allowedBits = 0
  private readonly bitsPerMs: number
  private overheadBits = FIRST_OVERHEAD_BITS
  private paidAtMs = Number.NaN

  /** `watchedTicks`: for how long others may ask what this client was sent. */
  constructor(setup: CompiledInterest, seat: number, forRules: object | undefined, watchedTicks = 0) {
    this.sent = new VisibleSetHistory(watchedTicks)
    this.bitsPerMs = setup.budgetBitsPerMs
    this.seat = seat
    this.forRules = forRules
    this.since = new Int32Array(setup.game.seatRows).fill(-1)
    this.shownSeats = new Uint16Array(setup.game.seatRows)
    this.since[seat] = 0
  }

  /** Reads one value of each piece of memory that the next message needs. Returns their sum, which means nothing. */
  touch(): number {
    const { since } = this
    let sum = this.sent.touch() + (this.shownSeats[0] ?? 0)
    for (let seat = 0; seat < since.length; seat += SEATS_PER_CACHE_LINE) sum += since[seat] ?? 0
    return sum
  }

  /** Call this before each message. The client's budget grows with the time since the last call. */
  allow(nowMs: number): void {
    const { bitsPerMs } = this
    const passedMs = Number.isNaN(this.paidAtMs) ? MAX_SAVED_MS : nowMs - this.paidAtMs
    this.paidAtMs = nowMs
    this.tokens = Math.min(this.tokens + passedMs * bitsPerMs, MAX_SAVED_MS * bitsPerMs)
    this.allowedBits = this.tokens - this.overheadBits
  }

  spent(bytes: number, list: { readonly rowBits: number }): void {
    const bits = (bytes + LINK_BYTES) * 8
    this.tokens = Math.max(this.tokens - bits, -MAX_OWED_MS * this.bitsPerMs)
    this.overheadBits += (bits - list.rowBits - this.overheadBits) * OVERHEAD_WEIGHT
  }
}

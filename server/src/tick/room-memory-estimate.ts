/**
 * Learns from a process's resident memory what one of its rooms takes: a part when it opens, and the rest while its
 * history fills. All rooms count alike, so the game's own allocations and those of native code are included.
 */

const MB = 2 ** 20
/** The longest history by default, that for spectators, is full after this time. */
const GROWS_MS = 30_000
/** The first rooms also make V8 compile code and enlarge its heap, which later rooms do not repeat. */
const WARM_UP_BYTES = 32 * MB
/** A standby's copy has no history and no connections, so it counts as this part of a room. */
export const COPY_SHARE = 0.25
const AVERAGED_OPENINGS = 64

export class RoomMemoryEstimate {
  rooms = 0
  /** How many rooms of other shards this process has copies of. */
  copies = 0
  /** When each room opened that still grows, oldest first. */
  readonly #young = new Map<string, number>()
  #sumOfOpenedMs = 0
  #openings = 0
  #meanOpenBytes = 0
  /** The resident memory before the first room. */
  #baseBytes = Number.POSITIVE_INFINITY
  /** `grown` counts each room by the share of its growth that is done. `bytes` is the memory above the base. */
  readonly #now = { rooms: 0, grown: 0, bytes: 0 }
  /** Memory stays resident when rooms end, so only the fullest moment shows what a room takes. */
  readonly #peak = { rooms: 0, grown: 0, bytes: 0 }
  readonly #growsMs: number

  constructor(historyMs = 0) {
    this.#growsMs = Math.max(GROWS_MS, historyMs)
  }

  opened(id: string, nowMs: number): void {
    this.rooms++
    this.#young.set(id, nowMs)
    this.#sumOfOpenedMs += nowMs
  }

  /** The newest room has raised the resident memory by `bytes`. */
  built(bytes: number): void {
    // Below its peak, the process reuses memory, and a room would seem to be free.
    if (this.rooms + COPY_SHARE * this.copies <= this.#peak.rooms && bytes <= this.#meanOpenBytes) return
    this.#openings = Math.min(AVERAGED_OPENINGS, this.#openings + 1)
    this.#meanOpenBytes += (Math.max(0, bytes) - this.#meanOpenBytes) / this.#openings
  }

  closed(id: string): void {
    this.rooms--
    this.#stopGrowing(id)
  }

  measure(residentBytes: number, nowMs: number): void {
    const [now, peak] = [this.#now, this.#peak]
    for (const [id, openedMs] of this.#young) {
      if (nowMs - openedMs < this.#growsMs) break
      this.#stopGrowing(id)
    }
    const young = this.#young.size
    now.rooms = this.rooms + COPY_SHARE * this.copies
    now.grown = now.rooms - young + Math.max(0, young * nowMs - this.#sumOfOpenedMs) / this.#growsMs
    peak.rooms = Math.max(peak.rooms, now.rooms)
    this.#baseBytes = peak.rooms === 0 ? residentBytes : Math.min(this.#baseBytes, residentBytes)
    now.bytes = residentBytes - this.#baseBytes
    peak.bytes = now.grown >= peak.grown ? now.bytes : Math.max(peak.bytes, now.bytes)
    peak.grown = Math.max(peak.grown, now.grown)
  }

  get openBytes(): number {
    return Math.min(this.#meanOpenBytes, this.#peak.bytes / Math.max(1, this.#peak.rooms))
  }

  /** A grown room's memory, with its part of the warm-up. */
  get meanBytes(): number {
    return this.openBytes + this.#grownBytes / Math.max(1, this.#peak.grown)
  }

  get #grownBytes(): number {
    return Math.max(0, this.#peak.bytes - this.#peak.rooms * this.openBytes)
  }

  /** Whether the rooms have run for long enough to say what one takes. */
  get isMeasured(): boolean {
    return this.#peak.grown >= 1
  }

  /** How many whole rooms' growth is still to come. */
  get growing(): number {
    return this.#now.rooms - this.#now.grown
  }

  /** Estimates a room's growth after it opens. The estimate starts at `assumedBytes`, and then follows the measurements. */
  growthBytes(assumedBytes: number): number {
    const [grownBytes, seen] = [this.#grownBytes, Math.max(1, this.#peak.grown)]
    return Math.max((grownBytes - WARM_UP_BYTES) / seen, Math.min(assumedBytes, (grownBytes + assumedBytes) / seen))
  }

  /** What ended rooms have left in the allocator, which the system still counts as used. */
  get reusableBytes(): number {
    const [now, peak] = [this.#now, this.#peak]
    const freed = (peak.rooms - now.rooms) * this.openBytes + (peak.grown - now.grown) * this.growthBytes(0)
    return Math.max(0, freed - (peak.bytes - now.bytes))
  }

  #stopGrowing(id: string): void {
    this.#sumOfOpenedMs -= this.#young.get(id) ?? 0
    this.#young.delete(id)
    if (this.#young.size === 0) this.#sumOfOpenedMs = 0
  }
}

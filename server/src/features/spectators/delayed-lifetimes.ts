/** Keeps the spawns and despawns before each snapshot of the spectators, whose past lacks the ticks in between. */
import { type BodyInput, type HistoryLifetimes, LifetimeEncoder, type SnapshotSource } from '@tickmesh/shared/internal'
import type { LifetimeLists } from '../../room/snapshots/player-lifetimes.ts'

interface KeptList {
  tick: number
  length: number
  bytes: Uint8Array
}

export class DelayedLifetimes implements LifetimeLists {
  bytes: Uint8Array = new Uint8Array(0)
  readonly #lifetimes: HistoryLifetimes
  readonly #encoder: LifetimeEncoder
  readonly #history: SnapshotSource
  readonly #everyTicks: number
  readonly #lists: (KeptList | undefined)[]

  /** `history` has what spectators see of the newest two snapshots. The lists are kept for `ticks`. */
  constructor(lifetimes: HistoryLifetimes, history: SnapshotSource, ticks: number) {
    this.#lifetimes = lifetimes
    this.#encoder = new LifetimeEncoder(lifetimes)
    this.#history = history
    this.#everyTicks = lifetimes.game.ticksPerSnapshot
    this.#lists = Array.from({ length: Math.ceil(ticks / this.#everyTicks) }, () => undefined)
  }

  keep(tick: number): void {
    if (tick % this.#everyTicks !== 0) return
    const encoder = this.#encoder
    const before = this.#history.find(tick - this.#everyTicks)
    const current = this.#history.find(tick)
    if (before === undefined || current === undefined) return
    this.#lifetimes.of(0)
    // Each spectator has its own baseline, so the list refers to none.
    encoder.begin(undefined, current, tick, this.#everyTicks)
    encoder.compare(before, current)
    const length = encoder.finish()
    const slot = this.#slotOf(tick)
    if (length > (this.#lists[slot]?.bytes.length ?? 0))
      this.#lists[slot] = { tick, length, bytes: new Uint8Array(2 * length) }
    const list = this.#lists[slot]
    if (list === undefined) return
    list.tick = tick
    list.length = length
    for (let at = 0; at < length; at++) list.bytes[at] = encoder.bytes[at] as number
  }

  write(_spectator: unknown, { tick }: BodyInput): number {
    const list = this.#lists[this.#slotOf(tick)]
    if (list?.tick !== tick) return 0
    this.bytes = list.bytes
    return list.length
  }

  #slotOf(tick: number): number {
    return Math.floor(tick / this.#everyTicks) % this.#lists.length
  }
}

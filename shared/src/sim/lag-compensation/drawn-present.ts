/**
 * The world at the time at which a display frame drew its predicted entities. It comes from stored ticks alone, so it does
 * not depend on which steps have run. A table is filled when it is first needed, and seats with the same time share it.
 */
import { type CompiledEntity, HEADER_COUNTS } from '../../game/compiled-game.ts'
import { clearRows, copyRow } from '../../world/entity-rows.ts'
import { FRACTION_ONE, mergeTable } from '../../world/interpolation.ts'
import type { World } from '../../world/world.ts'
import { type HitboxRewind, hitboxRewindOf } from './hitbox-rewind.ts'
import type { SnapshotSource } from './rewound-world.ts'

export class DrawnPresent {
  readonly world: World
  /** How long before the running tick the world is, in 256ths of a tick. Set it to -1 if the stored ticks have changed. */
  lag = -1
  /** The stored ticks from which the world is made. */
  after: Int32Array
  before: Int32Array
  readonly #ticks: SnapshotSource
  readonly #isFilled: Uint8Array
  readonly #hitboxes: HitboxRewind | undefined
  /** How far the world is from `after` towards `before`. It is negative within the running tick. */
  #back = 0

  constructor(world: World, ticks: SnapshotSource) {
    this.world = world
    this.#ticks = ticks
    this.after = this.before = world.ints
    this.#isFilled = new Uint8Array(world.tables.length)
    this.#hitboxes = hitboxRewindOf(world.game)
  }

  /** A client that has just joined lacks the ticks before its first snapshot, and takes `playback` instead. */
  moveTo(tick: number, lag: number, playback: Int32Array): void {
    if (lag === this.lag) return
    const whole = Math.max(1, lag >> 8)
    const after = this.#ticks.find(tick - whole)
    this.lag = after ? lag : -1
    this.#back = lag - whole * FRACTION_ONE
    this.after = after ?? playback
    this.before = (this.#back !== 0 && after && this.#ticks.find(tick - whole - 1)) || this.after
    this.#isFilled.fill(0)
  }

  fill(type: CompiledEntity): void {
    if (this.#isFilled[type.index]) return
    const { after, before, world } = this
    const { ints } = world
    let count = after[HEADER_COUNTS + type.index] as number
    if (this.#back > 0) count = mergeTable(type, after, before, this.#back, ints)
    else
      for (let row = 0; row < count; row++) {
        copyRow(type, after, row, ints, row)
        type.timers?.interpolate(after, row, before, -1, this.#back, ints, row)
      }
    if (this.#back < 0) this.#hitboxes?.extrapolate(type, before, after, -this.#back, ints)
    clearRows(type, ints, count, ints[HEADER_COUNTS + type.index] as number)
    ints[HEADER_COUNTS + type.index] = count
    this.#isFilled[type.index] = 1
    world.adopt()
  }
}

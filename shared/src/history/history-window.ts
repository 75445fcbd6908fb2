/**
 * The ticks that one reader of a room's history may see: the match itself, its kill cams or its spectators. It unpacks a
 * tick into a whole world when that is asked for, and keeps only the worlds that are in use.
 */
import type { SnapshotSource } from '../sim/lag-compensation/rewound-world.ts'
import type { KeptTicks, PackedWorlds } from './packed-worlds.ts'
import { TickCache } from './tick-cache.ts'

type UnpackListener = (tick: number, world: Int32Array) => void

export class HistoryWindow implements SnapshotSource {
  /** Gives at least the header of a tick, which has the players' held inputs. */
  readonly held: SnapshotSource = { find: (tick) => this.#findHeader(tick) }
  readonly worlds: TickCache<Int32Array>
  readonly #headers: TickCache<Int32Array>
  readonly #packed: PackedWorlds
  readonly #ticks: Int32Array
  readonly #onUnpack: UnpackListener | undefined

  /** `onUnpack` may change the fields of a world before the reader gets it. */
  constructor(packed: PackedWorlds, ticks: number, keeps: KeptTicks, onUnpack?: UnpackListener) {
    const { worldInts, ticksPerSnapshot } = packed.game
    packed.keepFor(ticks, keeps)
    this.#packed = packed
    this.#ticks = new Int32Array(ticks).fill(-1)
    this.#onUnpack = onUnpack
    this.worlds = new TickCache(ticks, ticksPerSnapshot, () => new Int32Array(worldInts))
    this.#headers = new TickCache(ticks, ticksPerSnapshot, () => new Int32Array(packed.headerInts))
  }

  /** Shows a tick that was just stored, or stored again, in place of the oldest. */
  add(tick: number): void {
    this.#show(tick)
    if (this.worlds.find(tick) === undefined) this.worlds.evictFor(tick)
    else this.#unpack(tick)
    this.age()
  }

  /** Like `add`, for a tick that is not packed. Returns the world that the caller must fill. */
  addWhole(tick: number): Int32Array {
    this.#show(tick)
    this.age()
    return this.worlds.add(tick, this.#packed.game.worldInts, true)
  }

  #show(tick: number): void {
    this.#ticks[tick % this.#ticks.length] = tick
    this.#headers.evictFor(tick)
  }

  /** Call this in each tick without an `add` in which the window is read. */
  age(): void {
    this.worlds.age()
    this.#headers.age()
  }

  has(tick: number): boolean {
    return tick >= 0 && this.#ticks[tick % this.#ticks.length] === tick
  }

  /** The result is read-only. It is valid for this tick and for one snapshot interval, while the window has its tick. */
  find(tick: number): Int32Array | undefined {
    return this.worlds.find(tick) ?? this.#unpack(tick)
  }

  /** Removes the ticks after `afterTick`, and returns the newest that remains, or -1. */
  clear(afterTick: number): number {
    for (const [slot, tick] of this.#ticks.entries()) {
      if (tick <= afterTick || tick < 0) continue
      this.#ticks[slot] = -1
      this.worlds.evictFor(tick)
      this.#headers.evictFor(tick)
    }
    return this.#ticks.reduce((newest, tick) => Math.max(newest, tick), -1)
  }

  #unpack(tick: number): Int32Array | undefined {
    const packed = this.#packed
    if (!this.has(tick) || !packed.has(tick)) return undefined
    const world = this.worlds.add(tick, packed.liveIntsAt(tick))
    packed.unpack(tick, world)
    this.#onUnpack?.(tick, world)
    return world
  }

  #findHeader(tick: number): Int32Array | undefined {
    const known = this.#headers.find(tick)
    if (known !== undefined || !this.has(tick)) return known
    if (!this.#packed.hasHeader(tick)) return this.worlds.find(tick)
    const header = this.#headers.add(tick, 0)
    this.#packed.unpackHeader(tick, header)
    return header
  }
}

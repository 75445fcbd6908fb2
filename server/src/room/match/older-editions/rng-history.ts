/** In edition 3: remembers the random numbers that each entity has drawn lately, so that a late press repeats none. */
import { predictsAll, type Simulation } from '@tickmesh/shared/internal'

/** An entry is an entity's id, how many of the tick's numbers it has drawn, and the tick in which it drew them. */
const WIDTH = 3

/** The entries for the numbers of one tick. */
class TickRngValues {
  tick = -1
  length = 0
  entries = new Int32Array(4 * WIDTH)
}

export class RngHistory {
  private readonly ticks: (TickRngValues | undefined)[] = []
  private readonly sim: Simulation
  private readonly keptTicks: number

  constructor(sim: Simulation, keptTicks: number) {
    this.sim = sim
    this.keptTicks = keptTicks
  }

  /** Returns the tick whose number the running step gets: `wanted`, that of a late press of `seat`, or the present one. */
  take(seat: number, wanted: number): number {
    const { game, world, inputs, context } = this.sim
    const now = world.tick
    // Seats that are 32 apart share a bit in `pressesRead`.
    if (wanted < now && inputs.hasPress(seat) && this.add(wanted, context.entityId, context.draws, now)) {
      inputs.isRepeatable = false
      return wanted
    }
    if (seat !== 0 || predictsAll(game)) this.add(now, context.entityId, context.draws, now)
    return now
  }

  /**
   * Gives an entity the number at `index` of `tick`, while the tick `now` runs. Returns false if the entity has drawn
   * it in an earlier tick. Draws of `now` do not count, because `syncTest` runs each tick twice.
   */
  private add(tick: number, entityId: number, index: number, now: number): boolean {
    // Only a stalled server applies a press that is older than its rewind limit.
    if (now - tick >= this.keptTicks) return true
    const slot = tick % this.keptTicks
    this.ticks[slot] ??= new TickRngValues()
    const draws = this.ticks[slot]
    if (draws.tick !== tick) {
      draws.tick = tick
      draws.length = 0
    }
    const { entries, length } = draws
    for (let at = 0; tick < now && at < length; at += WIDTH)
      if (entries[at] === entityId && index < (entries[at + 1] ?? 0) && (entries[at + 2] ?? 0) < now) return false
    const last = length - WIDTH
    if (last >= 0 && entries[last] === entityId && entries[last + 2] === now) {
      entries[last + 1] = index + 1
      return true
    }
    if (length === entries.length) {
      draws.entries = new Int32Array(2 * length)
      draws.entries.set(entries)
    }
    draws.entries[length] = entityId
    draws.entries[length + 1] = index + 1
    draws.entries[length + 2] = now
    draws.length += WIDTH
    return true
  }
}

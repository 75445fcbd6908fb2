/** A copy of a match keeps the game's `opaque` state as bytes until a step needs it. So taking states runs no game code. */
import type { Simulation } from '../sim/simulation.ts'

const UNLOADED = new WeakMap<Simulation, Uint8Array>()
const NO_BYTES = new Uint8Array(0)

export function keepOpaque(sim: Simulation, bytes: Uint8Array): void {
  if (sim.game.opaque !== undefined) UNLOADED.set(sim, bytes.slice())
}

/** Throws what `opaque.load` throws. */
export function loadKeptOpaque(sim: Simulation): void {
  const bytes = UNLOADED.get(sim)
  if (bytes === undefined) return
  UNLOADED.delete(sim)
  sim.game.opaque?.load(sim.context.opaque, bytes)
}

/** Empty if the game has no such state. Throws what `opaque.save` throws. */
export function saveOpaque(sim: Simulation): Uint8Array {
  return UNLOADED.get(sim)?.slice() ?? sim.game.opaque?.save(sim.context.opaque) ?? NO_BYTES
}

/**
 * A thumb or a steering bot changes a stick a little in nearly every tick. Each change corrects the clients that predict
 * this player, and the players who touch it. A stick's `tolerance` leaves out the small changes (hysteresis).
 */
import type { CompiledGame } from '@tickmesh/shared/internal'

/** Resets each stick in `sampled` to its value in `held`, if it has moved too little. Both have raw values. */
export function applyStickTolerance({ sticks, levels }: CompiledGame, held: Int32Array, sampled: Int32Array): void {
  for (let n = 0; n < sticks.length; n++) {
    const { index, tolerance } = sticks[n] as CompiledGame['sticks'][number]
    const full = levels[index]?.field.rawMax ?? 0
    const x = held[index] ?? 0
    const y = held[index + 1] ?? 0
    const newX = sampled[index] ?? 0
    const newY = sampled[index + 1] ?? 0
    if (squareOf(newX - x, newY - y) > (tolerance * full) ** 2) continue
    // A player who lets go must not creep on, and one who pushes fully must reach the full speed.
    if (zoneOf(newX, newY, full) !== zoneOf(x, y, full)) continue
    sampled[index] = x
    sampled[index + 1] = y
  }
}

function squareOf(x: number, y: number): number {
  return x * x + y * y
}

/** A full stick can be up to a step short, because each axis is rounded. */
function zoneOf(x: number, y: number, full: number): 'centre' | 'between' | 'full' {
  if (x === 0 && y === 0) return 'centre'
  return squareOf(x, y) < (full - 1) * (full - 1) ? 'between' : 'full'
}

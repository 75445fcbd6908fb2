/** Finds out whether a game moves things that a starved screen cannot extrapolate. */
import { COLUMN_OWNER, type CompiledGame, HEADER_COUNTS, isPlacement, sameRow } from '@tickmesh/shared/internal'

/** True if an entity without a `motion` has moved between two snapshots. Teleports and the seat's entities do not count. */
export function movesWithoutMotion(game: CompiledGame, seat: number, older: Int32Array, newer: Int32Array): boolean {
  for (const type of game.entities) {
    if (type.motion) continue
    for (const compiled of type.fields) {
      const { field, offset } = compiled
      if (!field.smooth || !isPlacement(type, compiled)) continue
      for (let row = 0; row < (newer[HEADER_COUNTS + type.index] as number); row++) {
        // Most entities keep their row and their place, and need no search.
        if (older[offset + row] === newer[offset + row]) continue
        if (seat !== 0 && newer[type.base + COLUMN_OWNER * type.rows + row] === seat) continue
        const old = sameRow(type, newer, row, older)
        if (old >= 0 && older[offset + old] !== newer[offset + row]) return true
      }
    }
  }
  return false
}

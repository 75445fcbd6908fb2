/** Applies or takes back the offsets with which a display smooths an entity. */

import type { CompiledEntity, CompiledField } from '../game/compiled.ts'
import { wrapRawAngle } from '../game/quantize.ts'
import type { Display } from './display.ts'

/** `row` is the entity's row in the drawn world. A `sign` of -1 takes the offsets back. */
export function addOffsets(
  { screen, smoothing }: Display,
  type: CompiledEntity,
  id: number,
  row: number,
  sign: number,
): void {
  const { ints } = screen.world
  for (let n = 0; n < type.fields.length; n++) {
    const by = sign * Math.round(smoothing.offsetOf(id, n))
    if (by === 0) continue
    const { field, offset } = type.fields[n] as CompiledField
    const raw = (ints[offset + row] ?? 0) + by
    ints[offset + row] =
      field.kind === 'angle' ? wrapRawAngle(field, raw) : Math.min(field.rawMax, Math.max(field.rawMin, raw))
  }
}

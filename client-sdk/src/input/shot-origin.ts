/** Notes where a display frame has drawn the player, so that its shots can start at that place. */
import {
  COLUMN_ID,
  COLUMN_OWNER,
  FIRST_KEYED_ID,
  gapBetween,
  isOriginField,
  MAX_ORIGIN_INTS,
  originKey,
  rowById,
  type ShotOrigin,
  shiftRaw,
  type World,
} from '@tickmesh/shared/internal'

/**
 * `drawn` lies between the predicted worlds `before` and `after`. The origin has the player's first entity that has a step,
 * and its further ones with a hitbox. It has none that a step has spawned: a bullet's ray must cover its whole way.
 */
export function drawnOrigin(drawn: World, seat: number, before: Int32Array, after: Int32Array): ShotOrigin | undefined {
  const { ints } = drawn
  let origin: number[] | undefined
  for (const { type, count } of drawn.tables) {
    for (let row = 0; row < count && type.step && (!origin || type.hitbox); row++) {
      const id = ints[type.base + COLUMN_ID * type.rows + row] ?? 0
      if (ints[type.base + COLUMN_OWNER * type.rows + row] !== seat || id >= FIRST_KEYED_ID) continue
      const rowBefore = rowById(type, before, id)
      const rowAfter = rowById(type, after, id)
      if (rowBefore < 0 || rowAfter < 0) continue
      type.fields.forEach((compiled, index) => {
        const { field, offset } = compiled
        if (!isOriginField(field) || origin?.length === MAX_ORIGIN_INTS) return
        const from = before[offset + rowBefore] ?? 0
        const shown = ints[offset + row] ?? 0
        // After a correction, the entity slides, and may be drawn further away than the server would believe.
        const way = Math.abs(gapBetween(field, after[offset + rowAfter] ?? 0, from))
        const gap = gapBetween(field, shown, from)
        // A float that does not slide is sent as it is drawn.
        const isLimited = field.kind !== 'float32' || type.sliding.includes(compiled)
        origin ??= []
        origin.push(
          originKey(type, ints, row) + index,
          isLimited && Math.abs(gap) > way ? shiftRaw(field, from, Math.sign(gap) * way) : shown,
        )
      })
    }
  }
  return origin
}

/** Gives a step its player's entities as the screen drew them. */
import { copyRow } from '../../world/entity-rows.ts'
import { FIRST_KEYED_ID, type Table, type View, type World } from '../../world/world.ts'
import type { TickInputs } from '../tick-inputs.ts'
import { originKey } from './shot-origin.ts'

/**
 * Copies an entity of `live` to the same row of `out`, with the values that the origin of this tick has for it. Returns
 * anything else as it is, such as an entity of the past.
 */
export function entityAtShotOrigin(entity: View, live: World, inputs: TickInputs, out: World): View {
  if (entity.ints !== live.ints) return entity
  const { row } = entity
  const table = out.byName[entity.type] as Table
  const { type } = table
  copyRow(type, live.ints, row, out.ints, row)
  out.tick = live.tick
  if (entity.id < FIRST_KEYED_ID) {
    inputs.onOrigin?.(entity)
    const key = originKey(type, live.ints, row)
    const { origins = NONE } = inputs
    for (let at = 0; at < origins.length; at += 2) {
      const field = type.fields[(origins[at] ?? 0) - key]
      if (field !== undefined) out.ints[field.offset + row] = origins[at + 1] ?? 0
    }
  }
  return table.viewAt(row)
}

const NONE: readonly number[] = []

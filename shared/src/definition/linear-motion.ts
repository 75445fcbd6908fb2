/**
 * Runs `linear(...)` motions directly on a world's memory. The result equals `entity.x += entity.vx * dt`, with x kept
 * within its range.
 */

import type { CompiledEntity, CompiledField } from '../game/compiled-game.ts'
import type { LinearMotion } from '../game/motion.ts'
import { linearTick } from '../wire/snapshots/field-residuals.ts'
import { fieldPlan } from '../wire/snapshots/snapshot-layout.ts'

interface Row {
  readonly ints: Int32Array
  readonly row: number
}

export function linearPairs(fields: readonly CompiledField[], { pairs }: LinearMotion): CompiledEntity['linear'] {
  const placeOf = (name: string) => fields.findIndex((field) => field.name === name)
  return pairs.map(([position, velocity]) => ({ position: placeOf(position), velocity: placeOf(velocity) }))
}

/**
 * Makes the function that moves an entity by one tick. It moves the position fields one after the other, in the order
 * of `pairs`.
 */
export function linearMotion(
  fields: readonly CompiledField[],
  pairs: CompiledEntity['linear'],
): NonNullable<CompiledEntity['motion']> {
  const planOf = (index: number) => {
    const { field, offset } = fields[index] as CompiledField
    return fieldPlan(field, offset, { fresh: 0, moved: 0 })
  }
  const columns = pairs.map(({ position, velocity }) => ({ position: planOf(position), velocity: planOf(velocity) }))
  return (entity, _held, dt) => {
    const { ints, row } = entity as Row
    for (let i = 0; i < columns.length; i++) {
      const pair = columns[i]
      if (pair === undefined) continue
      const { position, velocity } = pair
      const at = position.offset + row
      ints[at] = linearTick(position, velocity, ints[at] ?? 0, ints[velocity.offset + row] ?? 0, dt)
    }
  }
}

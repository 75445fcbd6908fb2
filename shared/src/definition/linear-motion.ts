/**
 * Runs `linear(...)` motions directly on a world's memory. The result equals `entity.x += entity.vx * dt`, with x kept
 * within its range. The snapshot codec predicts positions with the same formula (wire/snapshots/field-residuals.ts), so
 * change both together.
 */

import { angleShift, ROUNDING } from '../fields/quantize.ts'
import type { CompiledEntity, CompiledField } from '../game/compiled-game.ts'
import type { LinearMotion } from '../game/motion.ts'

interface Row {
  readonly ints: Int32Array
  readonly row: number
}

function moveColumn({ ints, row }: Row, position: CompiledField, velocity: CompiledField, dt: number): void {
  const { field } = position
  const at = position.offset + row
  const speed = (ints[velocity.offset + row] ?? 0) * velocity.field.step
  const raw = ((ints[at] ?? 0) * field.step + speed * dt) / field.step + ROUNDING - ROUNDING
  if (field.kind === 'angle') {
    const shift = angleShift(field)
    ints[at] = (raw << shift) >> shift
  } else if (raw < field.rawMin) ints[at] = field.rawMin
  else ints[at] = raw > field.rawMax ? field.rawMax : raw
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
  const columns = pairs.map((pair) => ({
    position: fields[pair.position] as CompiledField,
    velocity: fields[pair.velocity] as CompiledField,
  }))
  return (entity, _held, dt) => {
    for (let i = 0; i < columns.length; i++) {
      const pair = columns[i]
      if (pair !== undefined) moveColumn(entity as Row, pair.position, pair.velocity, dt)
    }
  }
}

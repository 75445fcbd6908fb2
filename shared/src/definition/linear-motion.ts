/**
 * Runs `linear(...)` motions directly on a world's memory. The result equals `entity.x += entity.vx * dt`, with x kept
 * within its range.
 */

import type { CompiledEntity, CompiledField } from '../game/compiled-game.ts'
import type { LinearMotion } from '../game/motion.ts'
import { acceleratedPosition, linearTick } from '../wire/snapshots/field-residuals.ts'
import { fieldPlan, type LinearEntity } from '../wire/snapshots/snapshot-layout.ts'
import { moveLinear } from '../wire/snapshots/snapshot-motion.ts'
import { type MovingEntity, movedRaw } from '../world/lifetimes.ts'

interface Row {
  readonly ints: Int32Array
  readonly row: number
}

/** The motion brings its code, so that games without one do not load it. */
export interface CompilingMotion {
  readonly compile: typeof compile
}

/**
 * Moves positions by their velocities, in units per second: `linear(['x', 'vx'], ['y', 'vy'])`. A position stops at the
 * end of its field's range, but an `angle` wraps around.
 */
export function linear<const Name extends string>(
  ...pairs: readonly (readonly [position: Name, velocity: Name])[]
): LinearMotion<Name> {
  const motion: LinearMotion<Name> & CompilingMotion = { kind: 'linear', pairs, compile }
  return motion
}

function compile(
  fields: readonly CompiledField[],
  { pairs }: LinearMotion,
): Pick<CompiledEntity, 'linear' | 'motion'> & LinearEntity & MovingEntity {
  const placeOf = (name: string) => fields.findIndex((field) => field.name === name)
  const linear = pairs.map(([position, velocity]) => ({ position: placeOf(position), velocity: placeOf(velocity) }))
  return { linear, motion: linearMotion(fields, linear), linearCode: { moveLinear, acceleratedPosition }, movedRaw }
}

/**
 * Makes the function that moves an entity by one tick. It moves the position fields one after the other, in the order
 * of `pairs`.
 */
function linearMotion(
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

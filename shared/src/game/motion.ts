/**
 * Motions: how an entity moves by itself in one tick. One function is used in three places: in the game's steps, in the
 * compression of snapshots, and in clients that must extrapolate because snapshots are late.
 */
import type { HeldView, Inputs, MotionView } from './inferred-types.ts'

/**
 * Moves an entity by one tick of `dt` seconds. The result may depend only on the entity's public fields, on the room's
 * `level`, and on `held`: the buttons and directions that its owner holds at the moment.
 */
export type MotionFunction<F, I extends Inputs, L = unknown> = (
  entity: MotionView<F>,
  held: HeldView<I>,
  dt: number,
  level: L,
) => void

/** A motion that adds velocity × time to each position. */
export interface LinearMotion<Name extends string = string> {
  /** @internal */
  readonly kind: 'linear'
  /** @internal */
  readonly pairs: readonly (readonly [position: Name, velocity: Name])[]
}

/**
 * Moves positions by their velocities, in units per second: `linear(['x', 'vx'], ['y', 'vy'])`. A position stops at the
 * end of its field's range, but an `angle` wraps around.
 */
export function linear<const Name extends string>(
  ...pairs: readonly (readonly [position: Name, velocity: Name])[]
): LinearMotion<Name> {
  return { kind: 'linear', pairs }
}

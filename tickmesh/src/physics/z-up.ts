/** Rapier's capsules and cylinders stand along y. This turns the shapes of a game with `up: 'z'`. */
import { cos, sin } from '@tickmesh/shared'
import type { AnyShape, Shape3 } from './body-declarations.ts'

/** Returns the body or the piece of scenery with shapes that stand along z, and whose `angle` is about z. */
export function withZUp<T extends { readonly shape: AnyShape | readonly AnyShape[] }>(thing: T): T {
  const { shape } = thing
  return { ...thing, shape: Array.isArray(shape) ? shape.map(turned) : turned(shape as Shape3) }
}

function turned({ angle, ...shape }: Shape3): object {
  const isUpright = shape.kind === 'capsule' || shape.kind === 'cylinder'
  if (!isUpright && angle === undefined) return shape
  const half = (angle ?? 0) / 2
  const { x, y, z, w } = shape.rotation ?? { x: 0, y: 0, z: sin(half), w: cos(half) }
  // A quarter turn about x comes first. The length of a rotation does not matter.
  return { ...shape, rotation: isUpright ? { x: w + x, y: y + z, z: z - y, w: w - x } : { x, y, z, w } }
}

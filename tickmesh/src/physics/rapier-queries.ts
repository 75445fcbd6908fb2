/** Asks Rapier whether two shapes touch, and whether a ray hits a shape. Both need no scene, and are the same in 2D and 3D. */
import { POSITION } from './body-state.ts'
import { DISTANCE, type Engine, NORMAL, POINT } from './engine-interface.ts'
import { buffer, copyVector, type Freed } from './rapier-conversions.ts'
import { RapierFinalizerBypass } from './rapier-finalizer-bypass.ts'

interface Contact extends Freed {
  getComponents(into: Float32Array): void
}

interface RayHit extends Freed {
  time_of_impact(): number
  normal(into: Float32Array): void
}

interface Shape {
  contactShape(
    at: Freed,
    turn: Freed,
    other: Shape,
    otherAt: Freed,
    otherTurn: Freed,
    margin: number,
  ): Contact | undefined
  castRayAndGetNormal(
    at: Freed,
    turn: Freed,
    origin: Freed,
    direction: Freed,
    length: number,
    isSolid: boolean,
  ): RayHit | undefined
}

/**
 * `set` fills one of Rapier's vectors from `values`, and returns it. `rotationOf` makes a rotation of Rapier from the
 * state of a body.
 */
export function shapeQueries<Vector extends Freed>(
  dimensions: number,
  newVector: () => Vector,
  set: (vector: Vector, values: Float64Array, at: number) => Vector,
  rotationOf: (state: Float64Array) => Freed,
): Pick<Engine<Shape>, 'touches' | 'casts'> {
  const [first, second, third] = [newVector(), newVector(), newVector()]
  const rotations = new RapierFinalizerBypass(rotationOf)
  return {
    touches(a, stateA, b, stateB, margin, touch) {
      const turnA = rotations.make(stateA)
      const turnB = rotations.make(stateB)
      const contact = a.contactShape(
        set(first, stateA, POSITION),
        turnA,
        b,
        set(second, stateB, POSITION),
        turnB,
        margin,
      )
      rotations.free(turnA)
      rotations.free(turnB)
      return readContact(dimensions, contact, touch)
    },

    casts(shape, state, ray, hit) {
      const turn = rotations.make(state)
      const found = shape.castRayAndGetNormal(
        set(first, state, POSITION),
        turn,
        set(second, ray, POINT),
        set(third, ray, NORMAL),
        ray[DISTANCE] ?? 0,
        true,
      )
      rotations.free(turn)
      return readRayHit(dimensions, found, ray, hit)
    },
  }
}

function readContact(dimensions: number, contact: Contact | undefined, touch: Float64Array): boolean {
  if (contact === undefined) return false
  contact.getComponents(buffer)
  contact.free()
  touch[DISTANCE] = buffer[0] ?? 0
  copyVector(dimensions, 1 + dimensions, touch, POINT)
  copyVector(dimensions, 1 + 3 * dimensions, touch, NORMAL)
  return true
}

function readRayHit(dimensions: number, found: RayHit | undefined, ray: Float64Array, hit: Float64Array): boolean {
  if (found === undefined) return false
  const distance = found.time_of_impact()
  found.normal(buffer)
  found.free()
  copyVector(dimensions, 0, hit, NORMAL)
  // For a ray that starts inside a shape, Rapier's normal may be 0 or NaN. It then points back along the ray.
  if (distance === 0) for (let axis = 0; axis < 3; axis++) hit[NORMAL + axis] = 0 - (ray[NORMAL + axis] ?? 0)
  hit[DISTANCE] = distance
  for (let axis = 0; axis < 3; axis++)
    hit[POINT + axis] = (ray[POINT + axis] ?? 0) + distance * (ray[NORMAL + axis] ?? 0)
  return true
}

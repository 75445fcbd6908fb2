/**
 * The constants and conversions that Rapier's 2D and 3D builds have in common. Like rapier-scene.ts and rapier-queries.ts,
 * this file imports neither build, so a game loads only the one that it uses.
 */
import type { AnyVector } from './body-declarations.ts'
import type { Settings } from './engine-interface.ts'

export const BY_MASS = 1
/** The collider's centre of mass is given, and does not follow from its shape. */
export const BY_CENTRE = 2
export const LOWER_COUNTS = 1
export const HIGHER_COUNTS = 3
/** Dynamic bodies collide with all kinds of bodies, and the other kinds not with each other. */
export const WITH_DYNAMIC = 15

/** Rapier's results are copied through this. */
export const buffer = new Float32Array(16)

interface Parameters {
  dt: number
  lengthUnit: number
  numSolverIterations: number
  numInternalPgsIterations: number
  contact_natural_frequency: number
}

export function configure(parameters: Parameters, { dt, unitsPerMetre, substeps, passes = 1 }: Settings): void {
  parameters.dt = dt
  parameters.lengthUnit = unitsPerMetre
  parameters.numSolverIterations = substeps
  parameters.numInternalPgsIterations = passes
  // Contacts are springs. They are as stiff as the solver's steps allow, because no step knows the forces of the last step.
  parameters.contact_natural_frequency = substeps / dt / 8
}

/** Copies a vector out of `buffer`. In 2D, its third number becomes 0. */
export function copyVector(dimensions: number, from: number, to: Float64Array, at: number): void {
  to[at] = buffer[from] ?? 0
  to[at + 1] = buffer[from + 1] ?? 0
  to[at + 2] = dimensions === 3 ? (buffer[from + 2] ?? 0) : 0
}

export function flat(dimensions: number, points: readonly AnyVector[]): Float32Array {
  return Float32Array.from(points.flatMap(({ x, y, z = 0 }) => (dimensions === 3 ? [x, y, z] : [x, y])))
}

/** Rapier's objects live in the memory of its WebAssembly, and must be freed. */
export interface Freed {
  free(): void
}

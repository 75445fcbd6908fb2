/** What Tickmesh needs of Rapier, the same for 2D and 3D. States are those of body-state.ts, and vectors have three numbers. */
import type { AnyShape, AnyVector, Joint2, Joint3 } from './body-declarations.ts'
import type { IntList } from './int-list.ts'

/** How a body moves in one step. The first three numbers are Rapier's. */
export const DYNAMIC = 0
export const FIXED = 1
export const KINEMATIC = 3
export const SCENERY = -1
/** One more shape of a body that is in the scene already. Its state counts from that body. */
export const ATTACHED = -2

/** A touch is a point, a normal, and one more number: a distance. */
export const POINT = 0
export const NORMAL = 3
export const DISTANCE = 6
export const TOUCH_LENGTH = 7

/**
 * A manifold is Rapier's contact of two parts: the other thing, the body's part, the other's part, what the contact did, and
 * as floats the gap between the two and the normal that points to the body.
 */
export const MANIFOLD_LENGTH = 8
/** What a contact did. In 3D, Rapier does not tell which pushed if two things meet in several parts. */
export const TOO_FAR = 0
export const WATCHED = 1
export const PUSHED = 2
export const MAY_HAVE_PUSHED = 3

/** What does not change about a body or a piece of scenery. */
export interface Solid<Shape> {
  readonly shape: Shape
  readonly mass: number
  readonly friction: number
  readonly bounce: number
  readonly drag: number
  readonly spinDrag: number
  readonly gravity: number
  readonly turns: boolean | 'y' | 'z'
  /** True if the body turns about its position, and not about its centre of mass. */
  readonly isPivoted?: boolean
}

export interface Inertia {
  /** The centre of mass, from the body's position. */
  readonly centre: Float64Array
  /** The inverse of the inertia, in the body's own axes: xx, xy, xz, yy, yz, zz. */
  readonly inverse: Float64Array
}

export interface Settings {
  readonly gravity: AnyVector
  readonly unitsPerMetre: number
  readonly substeps: number
  /** How often a substep goes through all contacts; 1 by default. */
  readonly passes?: number
  readonly dt: number
}

/**
 * One of Rapier's worlds at a time, which lives for one step. Bodies and scenery are numbered together, from 0, in the
 * order in which they are added.
 */
export interface Scene<Shape, Joint> {
  /**
   * Returns the solid's number. With an `owner`, the solid is a copy of a part of that owner: it meets only what `pair`
   * gives it, and pushes in its owner's name.
   */
  add(solid: Solid<Shape>, groups: number, mode: number, state: Float64Array, owner?: number): number
  /** The body passes through the other thing. */
  separate(body: number, other: number): void
  areSeparate(body: number, other: number): boolean
  /** Lets a copy meet a body or another copy. */
  pair(first: number, copy: number): void
  join(joint: Joint, body: number, other: number): void
  /** Lets Rapier look for this body's contacts along all of its way, whatever speed it gets. */
  lookFarAhead(body: number): void
  /** Sets the length of the next steps, and their substeps. */
  configure(settings: Settings): void
  step(): void
  /** Puts the body at the position of the state, without a velocity. */
  stopAt(body: number, state: Float64Array): void
  read(body: number, state: Float64Array): void
  /** Returns the number of things that were close to the body in the step. */
  findNeighbours(body: number): number
  /** Returns the number of that neighbour in the scene. */
  neighbourAt(index: number): number
  /** Returns true and fills `touch` if the two pushed each other. */
  pushOf(body: number, other: number, touch: Float64Array): boolean
  /** Adds to the list the manifolds of the two. */
  listManifolds(body: number, other: number, manifolds: IntList): void
  /** Replaces the world by an empty one. */
  clear(): void
}

/** `Shape` and `Joint` are Rapier's objects. They are made once, and only the engine looks into them. */
export interface Engine<Shape = unknown, Joint = unknown> {
  readonly dimensions: 2 | 3
  /** The shape at the origin, whatever its `at` and `angle` say. Undefined for a hull whose points enclose nothing. */
  shape(shape: AnyShape): Shape | undefined
  /** Each shape at the position and rotation of its state. */
  compound(shapes: readonly AnyShape[], states: readonly Float64Array[]): Shape
  /** The corners of a hull, and in 3D three indexes for each triangle of its surface. */
  surfaceOf(hull: Shape): { readonly points: Float32Array; readonly triangles?: Uint32Array }
  joint(joint: Joint2 | Joint3): Joint
  inertia(solid: Solid<Shape>): Inertia
  scene(settings: Settings): Scene<Shape, Joint>
  /** Fills `touch` if `a` is at most `margin` away from `b`. The normal points from `b` to `a`. */
  touches(a: Shape, stateA: Float64Array, b: Shape, stateB: Float64Array, margin: number, touch: Float64Array): boolean
  /** `ray` is a touch: its origin, its direction of length 1, and its length. Fills `hit` if it meets the shape. */
  casts(shape: Shape, state: Float64Array, ray: Float64Array, hit: Float64Array): boolean
}

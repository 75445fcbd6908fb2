/**
 * Hitboxes: the shapes that rays and area queries can hit. An entity type declares a hitbox in `defineGame`, with the fields
 * that give its position.
 */
import type { Findable } from './hit-finder.ts'
import type { Queries2, Queries3 } from './hitbox-query.ts'

/**
 * A size or an offset. Within `parts`, it may follow a public field: by its name, or as `field` × `times` + `plus`. A
 * `bool` counts as 0 or 1.
 */
export type Measure = number | string | { readonly field: string; readonly times?: number; readonly plus?: number }

interface Offset {
  readonly x?: Measure
  readonly y?: Measure
  readonly z?: Measure
}

/**
 * Names the fields that position a 2D hitbox. By default these are `x` and `y`. Without `angle`, the shape does not
 * turn.
 */
export interface Placement2 {
  readonly x?: string
  readonly y?: string
  /** The name of a field with the angle in radians, from +x towards +y. */
  readonly angle?: string
  /** Only within `parts`: the offset from the entity's position to the centre of the shape. */
  readonly at?: Omit<Offset, 'z'>
}

/**
 * Names the fields that position a 3D hitbox. By default these are `x`, `y` and `z`. Without `angle`, the shape does
 * not turn.
 */
export interface Placement3 {
  readonly x?: string
  readonly y?: string
  readonly z?: string
  /**
   * The name of a field with the angle in radians. It turns the shape about the y axis, from +z towards +x, as in
   * three.js. With `up: 'z'`, it turns about z, from +x towards +y.
   */
  readonly angle?: string
  /** Only within `parts`: the offset from the entity's position to the centre of the shape. */
  readonly at?: Offset
}

/** A shape as `parts` takes it. Its sizes may follow fields. */
export interface Part {
  readonly kind: Hitbox['kind']
  readonly dimensions: 2 | 3
  readonly x: string
  readonly y: string
  readonly z?: string
  readonly angle: string | undefined
  readonly at?: Offset | undefined
}

/** A shape is a hitbox by itself only if its sizes are numbers. The second case is for `ReturnType<typeof circle>`. */
export type Made<H extends Hitbox, Size extends Measure> = [Size] extends [number] ? H : Measure extends Size ? H : Part

interface Placed2 extends Queries2, Findable {
  readonly dimensions: 2
  readonly x: string
  readonly y: string
  /** Name of the field with the angle. Undefined if the shape does not turn. */
  readonly angle: string | undefined
}

interface Placed3 extends Queries3, Findable {
  readonly dimensions: 3
  readonly x: string
  readonly y: string
  readonly z: string
  /** Name of the field with the angle about the axis that points up. Undefined if the shape does not turn. */
  readonly angle: string | undefined
}

export interface CircleHitbox extends Placed2 {
  readonly kind: 'circle'
  readonly radius: number
}

/** At angle 0, `width` is along x and `height` along y. */
export interface BoxHitbox extends Placed2 {
  readonly kind: 'box'
  readonly width: number
  readonly height: number
}

/** `length` is measured from tip to tip, including the round ends. At angle 0, the capsule lies along x. */
export interface CapsuleHitbox extends Placed2 {
  readonly kind: 'capsule'
  readonly length: number
  readonly radius: number
}

export interface SphereHitbox extends Placed3 {
  readonly kind: 'sphere'
  readonly radius: number
}

/** At angle 0, `width` is along x, `height` along y and `depth` along z. */
export interface Box3Hitbox extends Placed3 {
  readonly kind: 'box3'
  readonly width: number
  readonly height: number
  readonly depth: number
}

/** The capsule stands upright. `height` is measured from tip to tip, including the round ends. */
export interface Capsule3Hitbox extends Placed3 {
  readonly kind: 'capsule3'
  readonly height: number
  readonly radius: number
}

export type Hitbox2 = CircleHitbox | BoxHitbox | CapsuleHitbox
export type Hitbox3 = SphereHitbox | Box3Hitbox | Capsule3Hitbox
export type Hitbox = Hitbox2 | Hitbox3

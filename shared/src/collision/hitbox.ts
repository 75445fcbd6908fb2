/**
 * Hitboxes: the shapes that rays and area queries can hit. An entity type declares a hitbox in `defineGame`, with the fields
 * that give its position.
 */
import { checkOptions } from '#check-options'
import { CHECKS_DEFINITIONS } from '#texts'
import { NetError } from '../errors/error.ts'
import { type Findable, HitFinder, type Present, type Target, type TeleportCheck } from './hit-finder.ts'
import {
  box3Queries,
  boxQueries,
  capsule3Queries,
  capsuleQueries,
  circleQueries,
  type Queries2,
  type Queries3,
  sphereQueries,
} from './hitbox-query.ts'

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
type Made<H extends Hitbox, Size extends Measure> = [Size] extends [number] ? H : Measure extends Size ? H : Part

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

/**
 * A circle for 2D games, with its centre at the entity's `x` and `y`: `hitbox: circle(12)`. Sizes are in the units of
 * these fields.
 */
export function circle<R extends Measure = number>(radius: R, placement: Placement2 = {}): Made<CircleHitbox, R> {
  checkSize('circle', 'radius', radius)
  return placed2(circleQueries, { kind: 'circle', radius }, placement)
}

/**
 * A rectangle for 2D games, with its centre at the entity's `x` and `y`. It turns with the entity if you name a field:
 * `box(40, 20, { angle: 'heading' })`.
 */
export function box<W extends Measure = number, H extends Measure = number>(
  width: W,
  height: H,
  placement: Placement2 = {},
): Made<BoxHitbox, W | H> {
  checkSize('box', 'width', width)
  checkSize('box', 'height', height)
  return placed2(boxQueries, { kind: 'box', width, height }, placement)
}

/**
 * A capsule (a rectangle with round ends) for 2D games, with its centre at the entity's `x` and `y`. `length` is
 * measured from tip to tip. The capsule lies along x, and turns with the entity if you name a field as `angle`.
 */
export function capsule<L extends Measure = number, R extends Measure = number>(
  length: L,
  radius: R,
  placement: Placement2 = {},
): Made<CapsuleHitbox, L | R> {
  checkSize('capsule', 'length', length)
  checkSize('capsule', 'radius', radius)
  checkTipToTip('capsule', 'length', length, radius)
  return placed2(capsuleQueries, { kind: 'capsule', length, radius }, placement)
}

/**
 * A sphere for 3D games, with its centre at the entity's `x`, `y` and `z`: `hitbox: sphere(0.5)`. Sizes are in the
 * units of these fields.
 */
export function sphere<R extends Measure = number>(radius: R, placement: Placement3 = {}): Made<SphereHitbox, R> {
  checkSize('sphere', 'radius', radius)
  return placed3(sphereQueries, { kind: 'sphere', radius }, placement)
}

/**
 * A box for 3D games, with its centre at the entity's `x`, `y` and `z`. The sizes are along x, y and z, so if `z` is the
 * height in your game, give the height last. If you name a field as `angle`, it turns about the game's `up`, which is
 * y by default.
 */
export function box3<W extends Measure = number, H extends Measure = number, D extends Measure = number>(
  width: W,
  height: H,
  depth: D,
  placement: Placement3 = {},
): Made<Box3Hitbox, W | H | D> {
  checkSize('box3', 'width', width)
  checkSize('box3', 'height', height)
  checkSize('box3', 'depth', depth)
  return placed3(box3Queries, { kind: 'box3', width, height, depth }, placement)
}

/**
 * An upright capsule for 3D games, such as a standing person, with its centre at the entity's `x`, `y` and `z`. It
 * stands along the game's `up`, which is y by default. `height` is measured from tip to tip.
 */
export function capsule3<H extends Measure = number, R extends Measure = number>(
  height: H,
  radius: R,
  placement: Placement3 = {},
): Made<Capsule3Hitbox, H | R> {
  checkSize('capsule3', 'height', height)
  checkSize('capsule3', 'radius', radius)
  checkTipToTip('capsule3', 'height', height, radius)
  return placed3(capsule3Queries, { kind: 'capsule3', height, radius }, placement)
}

type Sizes = Pick<Part, 'kind'> & Readonly<Record<string, Measure>>

function placed2<H>(queries: Queries2, sizes: Sizes, placement: Placement2): H {
  checkOptions('a 2D hitbox', placement)
  const { x = 'x', y = 'y', angle, at } = placement
  return placed<H>(queries, { ...sizes, dimensions: 2, x, y, angle, at })
}

function placed3<H>(queries: Queries3, sizes: Sizes, placement: Placement3): H {
  checkOptions('a 3D hitbox', placement)
  const { x = 'x', y = 'y', z = 'z', angle, at } = placement
  return placed<H>(queries, { ...sizes, dimensions: 3, x, y, z, angle, at })
}

function placed<H>(queries: Queries2 | Queries3, own: Readonly<Record<string, unknown>>): H {
  if (CHECKS_DEFINITIONS)
    for (const name of ['x', 'y', 'z', 'angle'])
      if (own[name] !== undefined) checkFieldName(String(own.kind), name, own[name])
  return Object.freeze(Object.assign(Object.create(queries, { finder: { value: finder } }), own))
}

export function finder(targets: readonly Target[], present?: Present, hasTeleported?: TeleportCheck): HitFinder {
  return new HitFinder(targets, present, hasTeleported)
}

/**
 * The smallest and the largest size of a hitbox. Within these limits, the square of a size neither becomes 0 nor
 * overflows, so ray tests never divide 0 by 0.
 */
const SMALLEST_SIZE = 1e-9
const LARGEST_SIZE = 1e9

/** `parts` and `defineGame` check the sizes that follow fields. */
function checkSize(shape: string, name: string, value: Measure): void {
  checkOptions('a size', value)
  if (!CHECKS_DEFINITIONS) return
  if (typeof value === 'number' ? value >= SMALLEST_SIZE && value <= LARGEST_SIZE : value) return
  throw new NetError(
    'BAD_DEFINITION',
    `hitbox ${shape}: ${name} is ${String(value)}.`,
    `Give a ${name} between ${SMALLEST_SIZE} and ${LARGEST_SIZE}, in the units of the position fields.`,
  )
}

function checkTipToTip(shape: string, name: string, whole: Measure, radius: Measure): void {
  if (!CHECKS_DEFINITIONS || typeof whole !== 'number' || typeof radius !== 'number' || whole >= 2 * radius) return
  throw new NetError(
    'BAD_DEFINITION',
    `hitbox ${shape}: ${name} is ${whole}, less than its two round ends of radius ${radius}.`,
    `The ${name} counts from tip to tip: give at least ${2 * radius}, or a smaller radius.`,
  )
}

function checkFieldName(shape: string, name: string, value: unknown): void {
  if (!CHECKS_DEFINITIONS || (typeof value === 'string' && value !== '')) return
  throw new NetError(
    'BAD_DEFINITION',
    `hitbox ${shape}: ${name} is ${String(value)}, not the name of a field.`,
    `Name a field of the entity, or leave out ${name}.`,
  )
}

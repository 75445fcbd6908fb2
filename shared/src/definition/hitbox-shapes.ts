/** Declares the hitbox of an entity type. */
import { checkOptions } from '#check-options'
import { CHECKS_DEFINITIONS } from '#texts'
import { finder } from '../collision/hit-finder.ts'
import type {
  Box3Hitbox,
  BoxHitbox,
  Capsule3Hitbox,
  CapsuleHitbox,
  CircleHitbox,
  Made,
  Measure,
  Part,
  Placement2,
  Placement3,
  SphereHitbox,
} from '../collision/hitbox.ts'
import {
  box3Queries,
  boxQueries,
  capsule3Queries,
  capsuleQueries,
  circleQueries,
  type Queries2,
  type Queries3,
  sphereQueries,
} from '../collision/hitbox-query.ts'
import { NetError } from '../errors/error.ts'
import { hitboxRewind } from '../sim/lag-compensation/hitbox-rewind.ts'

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
  return Object.freeze(
    Object.assign(Object.create(queries, { finder: { value: finder }, rewind: { value: hitboxRewind } }), own),
  )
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

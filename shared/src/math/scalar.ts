/** Small numeric functions that give exactly the same results in every JavaScript engine. */
import { foldHugeAngle } from './trig.ts'

const TWO_PI = 2 * Math.PI
const TWO_52 = 4503599627370496
/** Larger angles are reduced with `foldHugeAngle`, which is exact. A simple division would lose too much precision. */
const FOLD_LIMIT = 1_600_000
/** Numbers between these limits can be squared without overflow or underflow. */
const HYPOT_SMALL = 1e-140
const HYPOT_BIG = 1e150
/**
 * 2^600 and 2^-600. `hypot` multiplies very small or very large numbers by one of them, so that their squares are exact
 * enough.
 */
const HYPOT_UP = 4.149515568880993e180
const HYPOT_DOWN = 2.409919865102884e-181

/**
 * Rounds to the nearest whole number, and halves to the even one: 2.5 becomes 2, and 3.5 becomes 4. Never returns -0.
 * NaN and infinities stay as they are.
 * @internal
 */
export function roundHalfEven(x: number): number {
  if (x >= 0) return x < TWO_52 ? x + TWO_52 - TWO_52 : x
  return x > -TWO_52 ? x - TWO_52 + TWO_52 : x
}

/**
 * Limits `x` to the range from `low` to `high`. NaN stays NaN.
 *
 *     hero.health = clamp(hero.health - 25, 0, 100)
 */
export function clamp(x: number, low: number, high: number): number {
  return Math.min(Math.max(x, low), high)
}

/**
 * Interpolates between two numbers: `t` = 0 gives `a`, 1 gives `b`, and 0.5 the middle. `t` can also be below 0 or
 * above 1.
 */
export function lerp(a: number, b: number, t: number): number {
  return a + (b - a) * t
}

/**
 * Returns the same direction as an angle from -pi up to, but not including, pi (radians). NaN and infinities give NaN.
 */
export function wrapAngle(angle: number): number {
  if (angle >= -Math.PI && angle < Math.PI) return angle
  if (!Number.isFinite(angle)) return Number.NaN
  const near = Math.abs(angle) <= FOLD_LIMIT ? angle : foldHugeAngle(angle)
  const wrapped = near - TWO_PI * Math.floor((near + Math.PI) / TWO_PI)
  // Rounding can leave the result just outside the range.
  if (wrapped >= Math.PI) return wrapped - TWO_PI
  return wrapped < -Math.PI ? wrapped + TWO_PI : wrapped
}

/**
 * How far to turn from one angle to another along the shortest arc, in radians: from -pi up to, but not including, pi.
 */
export function angleDelta(from: number, to: number): number {
  return wrapAngle(to - from)
}

/**
 * The length of a vector: sqrt(x² + y² + z²), with the same result on every machine. Use it instead of `Math.hypot` in
 * a game's `step` and `motion` functions. The error is at most 2 ulp (the last bits).
 *
 *     const isNear = hypot(ball.x - hero.x, ball.y - hero.y) < 40
 */
export function hypot(x: number, y: number, z = 0): number {
  const ax = Math.abs(x)
  const ay = Math.abs(y)
  const az = Math.abs(z)
  const largest = Math.max(ax, ay, az)
  if (largest > HYPOT_SMALL && largest < HYPOT_BIG) return Math.sqrt(ax * ax + ay * ay + az * az)
  if (ax === Number.POSITIVE_INFINITY || ay === Number.POSITIVE_INFINITY || az === Number.POSITIVE_INFINITY)
    return Number.POSITIVE_INFINITY
  const up = largest >= HYPOT_BIG ? HYPOT_DOWN : HYPOT_UP
  const sx = ax * up
  const sy = ay * up
  const sz = az * up
  return Math.sqrt(sx * sx + sy * sy + sz * sz) / up
}

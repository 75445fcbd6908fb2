/**
 * The rarer functions of `Math`, computed from our `exp`, `log` and `pow`, so that they have the same bits in every engine.
 * Zeros, infinities and NaN give the same results as with `Math`.
 */
import { exp, log } from './exponential.ts'
import { pow } from './pow.ts'

/** 2^28. Above it, x² + 1 rounds to x². */
const LARGE = 268435456
/** Above it, e^-x is too small to change e^x. */
const ONE_SIDED = 22

/** Kahan's method: the quotient cancels the rounding error of `exp`. */
export function expm1(x: number): number {
  const power = exp(x)
  if (power === 1) return x
  return Math.abs(x) < 1 ? ((power - 1) * x) / log(power) : power - 1
}

/** Kahan's method: the quotient cancels the rounding error of the sum. */
export function log1p(x: number): number {
  const sum = 1 + x
  return sum === 1 || sum === Number.POSITIVE_INFINITY ? x : log(sum) * (x / (sum - 1))
}

export function log2(x: number): number {
  return logToBase(x, 2, Math.LOG2E)
}

export function log10(x: number): number {
  return logToBase(x, 10, Math.LOG10E)
}

/** A power of the base must give a whole number, because callers count bits and digits with `floor` or `ceil`. */
function logToBase(x: number, base: number, factor: number): number {
  const rough = log(x) * factor
  const whole = Math.floor(rough + 0.5)
  if (!(Math.abs(rough - whole) < 1e-9)) return rough
  const power = pow(base, whole)
  return Number.isFinite(power) ? whole + log(x / power) * factor : rough
}

export function cbrt(x: number): number {
  if (x === 0 || !Number.isFinite(x)) return x
  const rough = Math.sign(x) * exp(log(Math.abs(x)) / 3)
  // One step of Newton's method fixes the last bits.
  return rough - (rough - x / (rough * rough)) / 3
}

export function sinh(x: number): number {
  if (Math.abs(x) > ONE_SIDED) return Math.sign(x) * cosh(x)
  const rise = expm1(Math.abs(x))
  return (Math.sign(x) * (rise + rise / (rise + 1))) / 2
}

export function cosh(x: number): number {
  const power = exp(Math.abs(x))
  if (power < Number.POSITIVE_INFINITY) return (power + 1 / power) / 2
  // Half of the power may still be finite.
  const root = exp(Math.abs(x) / 2)
  return (root / 2) * root
}

export function tanh(x: number): number {
  if (Math.abs(x) > ONE_SIDED) return Math.sign(x)
  const rise = expm1(2 * Math.abs(x))
  return (Math.sign(x) * rise) / (rise + 2)
}

export function asinh(x: number): number {
  const size = Math.abs(x)
  return Math.sign(x) * (size > LARGE ? log(size) + Math.LN2 : log1p(size + (x * x) / (1 + Math.sqrt(1 + x * x))))
}

export function acosh(x: number): number {
  if (x < 1) return Number.NaN
  return x > LARGE ? log(x) + Math.LN2 : log1p(x - 1 + Math.sqrt((x - 1) * (x + 1)))
}

export function atanh(x: number): number {
  const size = Math.abs(x)
  return (Math.sign(x) * log1p((2 * size) / (1 - size))) / 2
}

/** Replaces each function of `Math` whose rounding ECMAScript leaves to the engine. */
import { acosh, asinh, atanh, cbrt, cosh, expm1, log1p, log2, log10, sinh, tanh } from './derived-exp-log-functions.ts'
import { exp, log } from './exponential.ts'
import { acos, asin, atan, atan2 } from './inverse-trig.ts'
import { pow } from './pow.ts'
import { hypot } from './scalar.ts'
import { cos, sin, tan } from './trig.ts'

/** Libraries may pass strings or `undefined`, so these convert their arguments as `Math` does. */
export const DETERMINISTIC_MATH = {
  sin: (x) => sin(+x),
  cos: (x) => cos(+x),
  tan: (x) => tan(+x),
  asin: (x) => asin(+x),
  acos: (x) => acos(+x),
  atan: (x) => atan(+x),
  atan2: (y, x) => atan2(+y, +x),
  sinh: (x) => sinh(+x),
  cosh: (x) => cosh(+x),
  tanh: (x) => tanh(+x),
  asinh: (x) => asinh(+x),
  acosh: (x) => acosh(+x),
  atanh: (x) => atanh(+x),
  exp: (x) => exp(+x),
  expm1: (x) => expm1(+x),
  log: (x) => log(+x),
  log2: (x) => log2(+x),
  log10: (x) => log10(+x),
  log1p: (x) => log1p(+x),
  pow: (x, y) => pow(+x, +y),
  cbrt: (x) => cbrt(+x),
  hypot(...values) {
    if (values.length === 2) return hypot(Number(values[0]), Number(values[1]))
    if (values.length === 3) return hypot(Number(values[0]), Number(values[1]), Number(values[2]))
    let length = 0
    for (let i = 0; i < values.length; i++) length = hypot(length, Number(values[i]))
    return length
  },
} satisfies Partial<Math>

/** Marks each function for the `DeterminismGuard`, which may belong to another copy of Tickmesh. */
export function replaceMath(): void {
  for (const replacement of Object.values(DETERMINISTIC_MATH)) Object.assign(replacement, { isDeterministic: true })
  Object.assign(Math, DETERMINISTIC_MATH)
}

import { NetError, type Plain } from '@tickmesh/shared'
import { assertPlain, plainProblem } from '@tickmesh/shared/internal'

/** Data with more values are not examined any further. */
const MAX_EXAMINED = 1_000_000

/** Throws BAD_ARGUMENT if `value` is not plain data, or has too many values. `remedy` is for the second case. */
export function assertFits(value: unknown, name: string, maxValues: number, remedy: string): asserts value is Plain {
  if (plainProblem(value, undefined, { values: maxValues }) === undefined) return
  assertPlain(value, name, MAX_EXAMINED)
  throw new NetError('BAD_ARGUMENT', `${name} has more than ${maxValues} values.`, remedy)
}

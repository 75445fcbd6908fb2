/**
 * Thrown by a call that would exceed a limit of the room. The call has changed nothing. A long match can reach such a
 * limit with code that was right for hours, so this error ends neither the match nor the visit of a player.
 */
import { NetError, type Plain } from '@tickmesh/shared'
import { assertPlain } from '@tickmesh/shared/internal'

export class LimitError extends NetError {}

/** Data with more values are not examined any further. */
const MAX_EXAMINED = 1_000_000

/** Throws BAD_ARGUMENT if `value` is not plain data. If it only has too many values, the error is a LimitError. */
export function assertFits(value: unknown, name: string, maxValues: number, remedy: string): asserts value is Plain {
  try {
    assertPlain(value, name, maxValues)
  } catch {
    // This throws the same error again, unless the number of values is the only problem.
    assertPlain(value, name, MAX_EXAMINED)
    throw new LimitError('BAD_ARGUMENT', `${name} has more than ${maxValues} values.`, remedy)
  }
}

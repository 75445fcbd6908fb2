import type { Plain } from '@tickmesh/shared'
import { assertPlain } from '@tickmesh/shared/internal'

/** Throws BAD_ARGUMENT if `value` is not plain data, or has too many values. `shorten` is the remedy for the latter. */
export function assertFits(value: unknown, name: string, maxValues: number, shorten: string): asserts value is Plain {
  assertPlain(value, name, { maxValues, shorten })
}

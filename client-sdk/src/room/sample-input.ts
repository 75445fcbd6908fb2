import { FULL_TEXTS, usageError } from '@tickmesh/shared/internal'
import { report } from '../api/listeners.ts'
import { FAILED_SAMPLE } from '../input/input-accumulator.ts'

type Values = Readonly<Record<string, unknown>>

/** Reads the player's input. If the client's function throws, its error is reported and all efforts are neutral. */
export function sampleInput(sample: () => Values | undefined): Values {
  try {
    const values = sample()
    if (values !== undefined) return values
    throw usageError(
      'BAD_ARGUMENT',
      '`sample`',
      FULL_TEXTS && ['`sample` returned nothing.', 'Return an object: () => ({ move }).'],
    )
  } catch (error) {
    report(error)
    return FAILED_SAMPLE
  }
}

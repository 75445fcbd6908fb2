import { FULL_TEXTS, mistake } from '@tickmesh/shared/internal'
import { report } from '../api/listeners.ts'

type Values = Readonly<Record<string, unknown>>

/** Reads the player's input. If the page's function throws, its error is reported and the input is neutral. */
export function sampled(sample: () => Values | undefined): Values {
  try {
    const values = sample()
    if (values !== undefined) return values
    throw mistake(
      'BAD_ARGUMENT',
      '`sample`',
      FULL_TEXTS && ['`sample` returned nothing.', 'Return an object: () => ({ move }).'],
    )
  } catch (error) {
    report(error)
    return {}
  }
}

/**
 * The form in which a server sends a prior that it has learned: a list of bit models that get other start values. Section
 * 9 of PROTOCOL.md describes it. Any bytes give valid bit models, so a bad prior can only make snapshots fail their check.
 */
import type { ModelTable } from '../../bytes/bit-model.ts'

/** An entry has 8 bits for the number of bit models to skip, 12 for the probability, and 4 for the root of the count. */
export const PRIOR_ENTRY_BYTES = 3
/** The priors of a connection are numbered from 1 to this, and then from 1 again. A snapshot's head has 4 bits for it. */
const MAX_PRIOR_NUMBER = 15

export function nextPriorNumber(number: number): number {
  return (number % MAX_PRIOR_NUMBER) + 1
}

/** Writes the prior's start values into `models`. Entries beyond its end have no effect. */
export function applyLearnedPrior(prior: Uint8Array, models: ModelTable): void {
  let index = 0
  for (let at = 0; at < prior.length; at += PRIOR_ENTRY_BYTES) {
    index += prior[at] ?? 0
    const code = ((prior[at + 1] ?? 0) << 8) | (prior[at + 2] ?? 0)
    models[index++] = ((code >> 4) << 20) | (1 << 19) | ((code & 15) * (code & 15))
  }
}

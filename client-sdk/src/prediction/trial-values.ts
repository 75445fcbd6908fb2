/** The values that the runs of a step have written, and the change of each on which all runs agree. */
import { angleShift, BUILT_IN_COLUMNS, COLUMN_FLAGS, type CompiledEntity, type World } from '@tickmesh/shared/internal'
import { ANY_DIRECTION } from './refuted-changes.ts'

// The traits of a logged value, as bits. A value without any changes only if all runs give it the same result.
/** It changes as far as it does in every run. */
const SMOOTH = 1
/** Each of its bits counts alone. */
const BITS = 2
const FLOAT = 4
const TIMER = 8
/** It is in the world's header or in a new entity. These change all together, or not at all. */
export const SPAWN = 16
/** It is the handle of a list, string or record. Handles have no order. */
const HANDLE = 32
/** The bits from here on have the `angleShift` of an angle. */
const ANGLE_AT = 6

export function traitsOf({ fields, position }: CompiledEntity, column: number): number {
  const compiled = column < BUILT_IN_COLUMNS ? undefined : fields[column - BUILT_IN_COLUMNS]
  if (!compiled) return column === COLUMN_FLAGS ? BITS : 0
  const { field } = compiled
  const smooth = field.smooth || position.includes(compiled) ? SMOOTH : 0
  if (field.block) return HANDLE
  if (field.timer) return TIMER
  if (field.kind === 'flags') return BITS
  if (field.kind === 'angle') return smooth | (angleShift(field) << ANGLE_AT)
  return field.kind === 'float32' ? smooth | FLOAT : smooth
}

/** Each array has one entry for each logged value. */
export class TrialValues {
  count = 0
  readonly offsets: number[] = []
  readonly traits: number[] = []
  readonly raws: number[] = []
  /** Like `raws`, but a `float32` is a number here. */
  readonly numbers: number[] = []
  /** The least and the greatest change. With BITS, `least` has the bits that every run has flipped. */
  readonly least: number[] = []
  readonly greatest: number[] = []

  add({ ints, floats }: World, at: number, traits: number): void {
    const n = this.count++
    this.offsets[n] = at
    this.traits[n] = traits
    this.numbers[n] = this.raws[n] = ints[at] as number
    if (traits & FLOAT) this.numbers[n] = floats[at] as number
    this.least[n] = this.greatest[n] = 0
  }

  measure({ ints, floats }: World, isFirst: boolean): void {
    const { least, greatest } = this
    for (let n = 0; n < this.count; n++) {
      const at = this.offsets[n] as number
      const traits = this.traits[n] as number
      const shift = traits >> ANGLE_AT
      let change = (ints[at] as number) - (this.raws[n] as number)
      if (traits & FLOAT) change = (floats[at] as number) - (this.numbers[n] as number)
      else if (traits & BITS) change = (ints[at] as number) ^ (this.raws[n] as number)
      else if (shift > 0) change = (change << shift) >> shift
      if (isFirst) least[n] = greatest[n] = change
      else if (traits & BITS) least[n] = (least[n] as number) & change
      else {
        least[n] = Math.min(least[n] as number, change)
        greatest[n] = Math.max(greatest[n] as number, change)
      }
    }
  }

  agreesOnSpawns(): boolean {
    for (let n = 0; n < this.count; n++)
      if ((this.traits[n] as number) & SPAWN && this.least[n] !== this.greatest[n]) return false
    return true
  }

  /** The direction in which all runs have changed a value that is neither smooth nor new, or 0. */
  agreedDirection(n: number): number {
    const traits = this.traits[n] as number
    const raw = this.raws[n] as number
    const least = this.least[n] as number
    if (traits & BITS) return Math.sign((raw ^ least) - raw)
    if (traits & (SMOOTH | SPAWN) || least !== this.greatest[n] || least === 0) return 0
    return traits & HANDLE ? ANY_DIRECTION : Math.sign(least)
  }

  /** Counts one more run, which has kept the value, or has renewed the timer. */
  keep(n: number): void {
    this.least[n] = 0
    this.greatest[n] = 1
  }

  /** `isComplete` is false if the runs were only samples. */
  apply({ ints, floats, tick }: World, isComplete: boolean, spawns: boolean): void {
    for (let n = 0; n < this.count; n++) {
      const at = this.offsets[n] as number
      const traits = this.traits[n] as number
      const raw = this.raws[n] as number
      const least = this.least[n] as number
      const greatest = this.greatest[n] as number
      const shift = traits >> ANGLE_AT
      let change = 0
      if (traits & SMOOTH) {
        // Values that were not tried may lead beyond the results of the samples.
        const margin = isComplete ? 0 : (greatest - least) / 2
        change = Math.max(0, least - margin) + Math.min(0, greatest + margin)
      } else if (traits & BITS) change = least
      else if (least === greatest && (spawns || (traits & SPAWN) === 0)) change = least
      // A timer stores its end. If a run has renewed it, the time left stays.
      else if (traits & TIMER && greatest > 0 && raw > tick) change = 1
      if (traits & FLOAT) floats[at] = (this.numbers[n] as number) + change
      else if (traits & BITS) ints[at] = raw ^ change
      else ints[at] = ((raw + Math.trunc(change)) << shift) >> shift
    }
  }
}

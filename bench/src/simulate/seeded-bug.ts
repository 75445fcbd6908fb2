/** A seeded bug: a mistake that is put into the code on purpose, to check that the simulation finds it. */
import type { FaultName } from './fault-names.ts'
import type { SimRules } from './sim-rules.ts'

export interface SeededBug {
  readonly name: string
  /** Explains why this is a bug. */
  readonly what: string
  readonly rules: SimRules
  /** Only violations of this rule count. If left out, all do. */
  readonly breaks?: string
  readonly withinSeeds: number
  /** The faults that reveal the bug soonest. If left out, all that can happen in the run. */
  readonly faults?: readonly FaultName[]
  readonly shards?: number
  /** Number of standby shards per room. Depends on the seed if left out. */
  readonly holders?: number
  readonly firstSeed?: number
  /** Whether the bug shows only in a run with releases. */
  readonly hasVersions?: boolean
  /** Whether it shows only in a run with a database. */
  readonly hasSaves?: boolean
}

/** A seeded bug: a mistake that is put into the code on purpose, to check that the simulation finds it. */
import type { FaultName } from './fault-names.ts'
import type { FeatureName } from './game/feature-names.ts'
import type { SimRules } from './sim-rules.ts'

export interface SeededBug {
  readonly name: string
  /** Explains why this is a bug. */
  readonly what: string
  readonly rules?: SimRules
  /** Changes the product, for a bug that no rule can express. Returns a function that undoes the change. */
  plant?(): (() => void) | Promise<() => void>
  /** Only violations of this rule count. If left out, all do. */
  readonly breaks?: string
  readonly withinSeeds: number
  /** The faults that reveal the bug soonest. If left out, all that can happen in the run. */
  readonly faults?: readonly FaultName[]
  readonly shards?: number
  /** Number of standby shards per room. Depends on the seed if left out. */
  readonly standbys?: number
  readonly firstSeed?: number
  /** The features of the game with which the bug shows. */
  readonly features?: readonly FeatureName[]
}

/** Returns a function that replaces the method. That returns one which undoes this. */
export function replacing<Owner, Name extends keyof Owner>(
  owner: Owner,
  name: Name,
  wrong: (real: Owner[Name]) => Owner[Name],
): () => () => void {
  return () => {
    const real = owner[name]
    owner[name] = wrong(real)
    return () => {
      owner[name] = real
    }
  }
}

/** Like `replacing`, for a getter of a prototype. */
export function replacingGetter<Owner extends object, Name extends keyof Owner>(
  prototype: Owner,
  name: Name,
  wrong: (owner: Owner) => Owner[Name],
): () => () => void {
  return () => {
    const real = Object.getOwnPropertyDescriptor(prototype, name) ?? {}
    Object.defineProperty(prototype, name, {
      get() {
        return wrong(this)
      },
    })
    return () => void Object.defineProperty(prototype, name, real)
  }
}

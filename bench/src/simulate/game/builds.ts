/** The versions of the simulated game in a run with releases. */

export interface Build {
  /** How far a player moves in a tick. Another speed is another step with the same schema. */
  readonly speed: number
  /** Players and the items of a list have one more field, in front of the others. */
  readonly hasMana?: true
  /** The lists are longer, and the grid is larger and has another range of values. */
  readonly hasMoreRoom?: true
  /** With the feature `secrets`, players have a `teamOnly` field. */
  readonly hasPlans?: true
  /** The snapshot rate is part of the schema. */
  readonly hasOtherRate?: true
  /** Which matches of other versions its rules let in. `some`: they refuse half of the time, so also after a trial. */
  readonly takes: 'all' | 'some' | 'none'
}

const BY_NAME = {
  first: { speed: 7, takes: 'all' },
  'changed-step': { speed: 9, takes: 'all' },
  'added-field': { speed: 7, hasMana: true, hasMoreRoom: true, hasPlans: true, takes: 'all' },
  choosy: { speed: 5, hasMana: true, hasPlans: true, hasOtherRate: true, takes: 'some' },
  incompatible: { speed: 7, hasOtherRate: true, takes: 'none' },
} as const satisfies Record<string, Build>

export type BuildName = keyof typeof BY_NAME

export const FIRST_BUILD: BuildName = 'first'
export const BUILDS = Object.keys(BY_NAME) as readonly BuildName[]

/** A run without releases has no build name, and plays the first build with a `teamOnly` field. */
export function buildOf(name: string | undefined): Build {
  return name === undefined ? { ...BY_NAME[FIRST_BUILD], hasPlans: true } : BY_NAME[name as BuildName]
}

/** The number with which a build marks the state of the matches that it has made or converted. 0 without a name. */
export function markOf(name: string | undefined): number {
  const names: readonly (string | undefined)[] = BUILDS
  return 1 + names.indexOf(name)
}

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
  /** With the feature `saves`, characters have a migration. */
  readonly hasNewMoney?: true
  /** With the feature `saves`, there is one more value, entity type and timer, and a type and a grid have other names. */
  readonly hasGems?: true
  /** Which matches of other versions its rules let in. `some`: they refuse half of the time, so also after a trial. */
  readonly takes: 'all' | 'some' | 'none'
}

const NEWEST = { hasMana: true, hasPlans: true, hasNewMoney: true, hasGems: true } as const
const BY_NAME = {
  first: { speed: 7, takes: 'all' },
  'changed-step': { speed: 9, hasNewMoney: true, takes: 'all' },
  'added-field': { ...NEWEST, speed: 7, hasMoreRoom: true, takes: 'all' },
  choosy: { ...NEWEST, speed: 5, hasOtherRate: true, takes: 'some' },
  incompatible: { speed: 7, hasNewMoney: true, hasOtherRate: true, takes: 'none' },
} as const satisfies Record<string, Build>

export type BuildName = keyof typeof BY_NAME

export const FIRST_BUILD: BuildName = 'first'
/** It can hold all that the others save. */
export const FULL_BUILD: BuildName = 'added-field'
export const BUILDS = Object.keys(BY_NAME) as readonly BuildName[]

/** A run without releases has no build name, and plays the first build with a `teamOnly` field. */
export function buildOf(name: string | undefined): Build {
  return name === undefined ? { ...BY_NAME[FIRST_BUILD], hasPlans: true } : BY_NAME[name as BuildName]
}

/** Whether a build refuses some of the characters that another one saves. */
export function locksOut(name: BuildName, other: BuildName): boolean {
  return (['hasNewMoney', 'hasGems'] as const).some((what) => buildOf(other)[what] && !buildOf(name)[what])
}

/** The number with which a build marks the state of the matches that it has made or converted. 0 without a name. */
export function markOf(name: string | undefined): number {
  const names: readonly (string | undefined)[] = BUILDS
  return 1 + names.indexOf(name)
}

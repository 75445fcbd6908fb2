/** The features of the simulated game, as `--features` names them, and which of them a seed has. */
import { hash32, SeededRandom } from '@tickmesh/shared'

/** The share of the seeds that have each feature. Those that cost much time, or leave little play, are rarer. */
const SHARES = {
  interest: 0.4,
  secrets: 0.5,
  teams: 0.5,
  levels: 0.5,
  bodies: 0.3,
  lists: 0.5,
  spectators: 0.4,
  ranked: 0.3,
  requests: 0.5,
  timers: 0.6,
  effects: 0.6,
  spawns: 0.5,
  rest: 0.35,
  saves: 0.35,
  versions: 0.35,
  journals: 0.3,
  operator: 0.5,
  deaths: 0.6,
  watch: 0.35,
} as const

export type FeatureName = keyof typeof SHARES | 'attachments' | 'shared-disk'
export const FEATURES = Object.keys(SHARES) as readonly (keyof typeof SHARES)[]
/** No seed chooses the last two, because that would change the runs in which the seeded bugs are found. */
export const ALL_FEATURES: readonly FeatureName[] = [...FEATURES, 'attachments', 'shared-disk']

export interface FeatureChoice {
  /** If left out, the seed chooses. */
  readonly features?: readonly FeatureName[] | undefined
  /** Adds the feature `versions`. */
  readonly hasVersions?: boolean | undefined
  /** Adds the feature `saves`. */
  readonly hasSaves?: boolean | undefined
}

export function featuresOf(seed: number, { features, hasVersions, hasSaves }: FeatureChoice): FeatureName[] {
  const random = new SeededRandom(hash32(seed, 0xfea7, 0, 0))
  const chosen: readonly FeatureName[] = features ?? FEATURES.filter((name) => random.next() < SHARES[name])
  const isAdded = (name: FeatureName) => (name === 'versions' ? hasVersions : name === 'saves' && hasSaves)
  return ALL_FEATURES.filter((name) => chosen.includes(name) || isAdded(name))
}

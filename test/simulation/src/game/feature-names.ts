/** The features of the simulated game, as `--features` names them, and which of them a seed has. */

import { SeededRandom } from '@tickmesh/shared'
import { hash32 } from '@tickmesh/shared/internal'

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
  'shared-disk': 0.3,
  payouts: 0.7,
  throws: 0.5,
  stalls: 0.5,
  bank: 0.5,
  culprits: 0.5,
  fuses: 0.5,
  'lost-welcomes': 0.4,
  growth: 0.6,
  people: 0.5,
  views: 0.5,
  deliveries: 0.5,
  'waiting-room': 0.3,
  routes: 0.6,
  erasures: 0.6,
} as const
/** Of the seeds without `saves`. A room with characters saves no seats, so these two never meet. */
const SAVED_SEATS_SHARE = 0.3

export type FeatureName = keyof typeof SHARES | 'saved-seats' | 'attachments' | 'shots' | 'boxes' | 'pellets'
export const FEATURES = Object.keys(SHARES) as readonly (keyof typeof SHARES)[]
/** The last four run only if `--features` names them. */
export const ALL_FEATURES: readonly FeatureName[] = [
  ...FEATURES,
  'saved-seats',
  'attachments',
  'shots',
  'boxes',
  'pellets',
]

/** With `--bank`, a seed has the first of these, and of its own features only the others. */
const OF_BANK: Readonly<Record<'always' | 'bySeed', readonly FeatureName[]>> = {
  always: ['saves', 'bank', 'throws'],
  bySeed: [
    'shared-disk',
    'journals',
    'versions',
    'operator',
    'payouts',
    'rest',
    'culprits',
    'lost-welcomes',
    'deliveries',
  ],
}

const NEED_SAVES: readonly FeatureName[] = ['bank', 'growth', 'deliveries', 'routes']

export interface FeatureChoice {
  /** If left out, the seed chooses. */
  readonly features?: readonly FeatureName[] | undefined
  /** Adds the feature `versions`. */
  readonly hasVersions?: boolean | undefined
  /** Adds the feature `saves`. */
  readonly hasSaves?: boolean | undefined
  /** Adds the feature `bank` and what it needs, and drops the seed's features that do not concern gold. */
  readonly hasBank?: boolean | undefined
  /** Runs a single server with `keepMatches` instead of a cluster. */
  readonly isSingle?: boolean
  /** The number of physical machines that share the shards, at least three (zones.ts). By default, each shard has its own. */
  readonly machines?: number | undefined
}

export function featuresOf(seed: number, choice: FeatureChoice): FeatureName[] {
  const { features, hasVersions, hasSaves, hasBank = false, isSingle, machines } = choice
  const random = new SeededRandom(hash32(seed, 0xfea7, 0, 0))
  const drawn: FeatureName[] = FEATURES.filter((name) => random.next() < SHARES[name])
  if (random.next() < SAVED_SEATS_SHARE) drawn.push('saved-seats')
  const chosen = new Set(features ?? drawn.filter((name) => !hasBank || OF_BANK.bySeed.includes(name)))
  if (hasVersions === true) chosen.add('versions')
  if (hasSaves === true) chosen.add('saves')
  if (hasBank) for (const name of OF_BANK.always) chosen.add(name)
  if (isSingle === true || machines !== undefined) chosen.delete('shared-disk')
  if (chosen.has('saves')) chosen.delete('saved-seats')
  else for (const name of NEED_SAVES) chosen.delete(name)
  return ALL_FEATURES.filter((name) => chosen.has(name))
}

/** The seed's own features, and the one whose turn it is. In every other round, that also meets `versions`. */
export function featuresWithForced(seed: number, choice: FeatureChoice): FeatureName[] {
  const turns: readonly FeatureName[] = [...FEATURES, 'saved-seats']
  const forced = turns[seed % turns.length] ?? 'saves'
  const features = [...featuresOf(seed, choice).filter((name) => name !== 'saves' || forced !== 'saved-seats'), forced]
  const hasVersions = Math.floor(seed / turns.length) % 2 === 0 || choice.hasVersions
  return featuresOf(seed, { ...choice, features, hasVersions, hasSaves: NEED_SAVES.includes(forced) })
}

/** Whether the shards of a cluster with these features have `keepMatches`, standbys and a disk each. */
export const hasOwnDisks = (features: readonly FeatureName[]): boolean =>
  features.includes('journals') && !features.includes('shared-disk')

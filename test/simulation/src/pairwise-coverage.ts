/** Counts which pairs of features were played together, and which faults and ways of going on each pair has met. */
import { table } from '../../../bench/src/report.ts'
import { FAULTS, type FaultName } from './fault-names.ts'
import { FEATURES, type FeatureName } from './game/feature-names.ts'

export const WAYS = ['move', 'failover', 'upgrade', 'restart', 'wake'] as const
export type Way = (typeof WAYS)[number]

/** What has happened in one run. */
export interface Met {
  readonly features: readonly FeatureName[]
  readonly faults: readonly FaultName[]
  readonly ways: readonly Way[]
  /** The ways that ranked rooms have taken. Only these count for the feature `ranked`. */
  readonly rankedWays: readonly Way[]
}

export interface Pairs {
  /** In how many runs each pair was played, by names such as `teams+saves`. */
  readonly played: Readonly<Record<string, number>>
  /** For each pair that lacks some: the faults and ways that it never met. */
  readonly neverMet: Readonly<Record<string, readonly string[]>>
  readonly refused: readonly string[]
}

const REFUSED = ['ranked never meets the way wake, because a ranked room is never lasting']
const MAX_SHOWN = 12

export function pairsOf(runs: readonly Met[]): Pairs {
  const played: Record<string, number> = {}
  const neverMet: Record<string, string[]> = {}
  for (const [at, first] of FEATURES.entries())
    for (const second of FEATURES.slice(at + 1)) {
      const isRanked = first === 'ranked' || second === 'ranked'
      const both = runs.filter(({ features }) => features.includes(first) && features.includes(second))
      const hasMet = (way: Way) => both.some(({ ways, rankedWays }) => (isRanked ? rankedWays : ways).includes(way))
      const missing = [
        ...FAULTS.filter((fault) => !both.some(({ faults }) => faults.includes(fault))).map((name) => `fault ${name}`),
        ...WAYS.filter((way) => !hasMet(way) && !(isRanked && way === 'wake')).map((name) => `way ${name}`),
      ]
      played[`${first}+${second}`] = both.length
      if (missing.length > 0) neverMet[`${first}+${second}`] = missing
    }
  return { played, neverMet, refused: REFUSED }
}

export function showPairs({ played, neverMet, refused }: Pairs): void {
  const later = FEATURES.slice(1)
  table([
    ['runs with', ...later.map((name) => name.slice(0, 5))],
    ...FEATURES.slice(0, -1).map((first) => [first, ...later.map((second) => `${played[`${first}+${second}`] ?? ''}`)]),
  ])
  const [all, lacking] = [Object.keys(played).length, Object.entries(neverMet)]
  console.log(`  ${all - lacking.length} of ${all} pairs have met every fault and every way of going on.`)
  for (const [pair, missing] of lacking.slice(0, MAX_SHOWN)) console.log(`    ${pair} never met: ${missing.join(', ')}`)
  if (lacking.length > MAX_SHOWN) console.log(`    --json lists the other ${lacking.length - MAX_SHOWN} pairs.`)
  for (const line of refused) console.log(`    Refused by the product: ${line}.`)
}

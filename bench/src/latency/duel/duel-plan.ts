/** Who plays the duel, and on which networks. */
import { readNetworkNames } from '../../../../tickmesh/src/traces/load-trace.ts'
import type { Condition } from '../../../../tickmesh/src/traces/network-conditions.ts'
import { option } from '../../options.ts'

export const CONTENDERS = {
  Tickmesh: { id: 'Tickmesh', isPeer: false, delayMs: undefined },
  /** The SDK's default, which its docs use, too. */
  'Colyseus, 100 ms': { id: 'Colyseus-100', isPeer: true, delayMs: 100 },
  /** One snapshot interval. With less, its interpolation would run out of snapshots on any network. */
  'Colyseus, 50 ms': { id: 'Colyseus-50', isPeer: true, delayMs: 50 },
} as const

export type Contender = keyof typeof CONTENDERS
export const CONTENDER_NAMES = Object.keys(CONTENDERS) as Contender[]

/** Reads `--contenders`. It takes ids, because the names have commas. */
export function readContenders(text: string | undefined, flag: string): Contender[] {
  const ids = option.list(CONTENDER_NAMES.map((name) => CONTENDERS[name].id))(text, flag)
  return CONTENDER_NAMES.filter((name) => ids.includes(CONTENDERS[name].id))
}

export const NETWORKS = ['clean', 'loss', 'starlink', 'wifi-poor', 'lte'] as const
/** One of `NETWORKS`, another profile, or the path of a recording. */
export type Network = string

const isWired = (network: Network) => network === 'clean' || network === 'loss'

/** The networks of `--only`, then those of `--network`. Without either, all of `NETWORKS`. Throws for a bad file. */
export function chooseNetworks(only: readonly Network[], list: string | undefined): Network[] {
  if (list === undefined) return [...(only.length === 0 ? NETWORKS : only)]
  const named = list.split(',').flatMap((name) => (isWired(name.trim()) ? name.trim() : readNetworkNames(name)))
  return [...new Set([...only, ...named])]
}

/** The wired networks have about the round trip of the wireless ones. */
export function duelCondition(network: Network): Omit<Condition, 'link'> {
  if (isWired(network)) return { rttMs: 40, jitterMs: 0, lossPct: network === 'loss' ? 2 : 0 }
  return { rttMs: 0, jitterMs: 0, lossPct: 0, profile: network }
}

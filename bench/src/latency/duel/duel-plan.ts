/** Who plays the duel, and on which networks. */
import type { Condition } from '../../../../tickmesh/src/traces/network-conditions.ts'

export const CONTENDERS = {
  Tickmesh: { isPeer: false, delayMs: undefined },
  /** The SDK's default, which its docs use, too. */
  'Colyseus, 100 ms': { isPeer: true, delayMs: 100 },
  /** One snapshot interval. With less, its interpolation would run out of snapshots on any network. */
  'Colyseus, 50 ms': { isPeer: true, delayMs: 50 },
} as const

export type Contender = keyof typeof CONTENDERS
export const CONTENDER_NAMES = Object.keys(CONTENDERS) as Contender[]

export const NETWORKS = ['clean', 'loss', 'starlink', 'wifi-poor', 'lte'] as const
export type Network = (typeof NETWORKS)[number]

/** The wired networks have about the round trip of the wireless ones. */
export function duelCondition(network: Network): Omit<Condition, 'link'> {
  if (network === 'clean' || network === 'loss') return { rttMs: 40, jitterMs: 0, lossPct: network === 'loss' ? 2 : 0 }
  return { rttMs: 0, jitterMs: 0, lossPct: 0, profile: network }
}

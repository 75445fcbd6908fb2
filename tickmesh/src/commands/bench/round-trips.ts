/**
 * The round trips of a bench's players. A datagram snapshot builds on the newest one that its client has acknowledged.
 * So players with equal round trips share one encoding, and cost the server less than real players do.
 */
import { Impairment, impairLink, type Link, type Scheduler } from '@tickmesh/shared/internal'

/** They differ by the default time between two snapshots. */
export const ROUND_TRIPS_MS = [20, 70, 120] as const

/** `index` counts the players in the order of their joining. */
export function roundTripMsOf(index: number): number {
  return ROUND_TRIPS_MS[index % ROUND_TRIPS_MS.length] ?? 0
}

/** Adds a constant round trip to a real connection, without jitter or loss. */
export function withRoundTrip(link: Link, scheduler: Scheduler, roundTripMs: number): Link {
  const oneWay = () => new Impairment({ delayMs: roundTripMs / 2 })
  return impairLink(link, scheduler, { out: oneWay(), in: oneWay() })
}

/** Tells operators whether the loss of one zone would stop the cluster. */

import { type Membership, survivableLosses } from '../../core/membership.ts'
import type { MembershipEvents, ZoneStatus } from './api.ts'

/** A start or a rolling update passes through uneven zones, so the warning waits this long. */
const WARN_AFTER_MS = 60_000

/** The zones, sorted by name. Members whose zone is unknown count as one zone with an empty name. */
export function zonesOf(
  { members, voters }: Pick<Membership, 'members' | 'voters'>,
  hasAuthority: boolean,
): ZoneStatus[] {
  const survives = survivableLosses(voters.length, hasAuthority)
  const zones = [...Map.groupBy(members, ({ zone }) => zone)].map(([name, inZone]) => {
    const count = inZone.filter(({ life }) => voters.includes(life)).length
    return { name, members: inZone.length, voters: count, isCritical: count > survives }
  })
  return zones.sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** Says in words which zone the cluster cannot lose. Undefined if the zone of a member is unknown. */
export function describeZones(zones: readonly ZoneStatus[]): string | undefined {
  const [first] = zones
  if (first === undefined || first.name === '') return undefined
  if (zones.length === 1) return `all shards are in the zone "${first.name}", so its loss would stop the cluster`
  const total = zones.reduce((sum, { voters }) => sum + voters, 0)
  const critical = zones.filter(({ isCritical }) => isCritical)
  if (critical.length === 0) return `any one of the ${zones.length} zones can fail`
  const names = critical.map(({ name, voters }) => `"${name}" (${voters} of ${total} voters)`)
  return `the loss of the zone ${names.join(' or ')} would stop the cluster`
}

/** Whether a zone is critical although there are several. A cluster on one machine is meant to depend on it. */
export function hasCriticalZone(zones: readonly ZoneStatus[]): boolean {
  return zones.length > 1 && zones.every(({ name }) => name !== '') && zones.some(({ isCritical }) => isCritical)
}

export function zoneRemedy(zones: readonly ZoneStatus[]): string {
  return zones.length < 3 ? 'Run shards in at least three zones' : 'Run the same number of shards in each zone'
}

/** Warns once when a zone has been critical for a minute. */
export class ZoneRedundancyMonitor {
  readonly #note: MembershipEvents['note']
  #zones: readonly ZoneStatus[] = []
  /** Undefined while no zone is critical. Infinity: the warning has been logged. */
  #warnMs: number | undefined

  constructor(note: MembershipEvents['note']) {
    this.#note = note
  }

  installed(zones: readonly ZoneStatus[], nowMs: number): void {
    this.#zones = zones
    this.#warnMs = hasCriticalZone(zones) ? (this.#warnMs ?? nowMs + WARN_AFTER_MS) : undefined
  }

  tick(nowMs: number): void {
    if (this.#warnMs === undefined || nowMs < this.#warnMs) return
    this.#warnMs = Number.POSITIVE_INFINITY
    this.#note('zone-critical', `${describeZones(this.#zones)}. ${zoneRemedy(this.#zones)}`)
  }
}

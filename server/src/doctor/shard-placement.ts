/** Checks where the shards are: in enough zones, and close to each other. */
import { FAR_MS } from '../cluster/clock-sync/peer-latency-monitor.ts'
import { chooseVoters } from '../cluster/membership/choose-voters.ts'
import { describeZones, hasCriticalZone, zoneRemedy, zonesOf } from '../cluster/membership/zone-redundancy.ts'
import type { CheckedClusterOptions } from '../cluster/net/cluster-options.ts'
import { type Finding, ok, warning } from './finding.ts'
import type { ProbedShard } from './seed-nodes.ts'

/** Gossip does not name the voters, so this looks at the spread that they reach among these shards. */
export function* checkZones(
  own: Pick<CheckedClusterOptions, 'zone' | 'isZoneOfContainer'>,
  others: readonly Pick<ProbedShard, 'zone'>[],
  hasAuthority: boolean,
): Iterable<Finding> {
  if (own.isZoneOfContainer) {
    const message = `There is no --zone, so the zone is "${own.zone}", the host name of this container.`
    const effect = 'A match and its standby may share a machine, and the match is lost with it.'
    yield warning(
      'ZONE_IS_CONTAINER',
      message,
      effect,
      'Set --zone to the name of the machine: spec.nodeName in Kubernetes.',
    )
    return
  }
  // The check of the number of shards covers these.
  if (others.length < (hasAuthority ? 1 : 2)) return
  const members = [own, ...others].map(({ zone = '' }, since) => {
    return { life: `${since}`, name: '', address: '', url: '', zone, weight: 1, draining: false, since }
  })
  const zones = zonesOf({ members, voters: chooseVoters(members, [], hasAuthority) }, hasAuthority)
  const described = describeZones(zones)
  if (described === undefined) {
    const message = `${zones[0]?.members} of the ${members.length} shards have no zone.`
    const effect = 'The loss of one machine may stop the cluster, or take matches with it.'
    yield warning('ZONE_UNKNOWN', message, effect, 'Upgrade these shards, or set their --zone.')
    return
  }
  const message = `${described.slice(0, 1).toUpperCase()}${described.slice(1)}.`
  yield hasCriticalZone(zones)
    ? warning('ZONE_CRITICAL', message, 'All matches would pause until that zone is back.', `${zoneRemedy(zones)}.`)
    : ok('ZONES', message)
}

export function* checkDistance(address: string, roundTripMs = 0): Iterable<Finding> {
  if (roundTripMs <= FAR_MS) return
  yield warning(
    'FAR_APART',
    `A round trip to the shard at ${address} takes ${Math.round(roundTripMs)} ms, more than ${FAR_MS} ms.`,
    'Messages and final events wait that long for a standby, and players may be sent to the distant shard.',
    'Keep a cluster within one region, and run another cluster for each other region.',
  )
}

/**
 * Chooses the voters, so that the loss of any one zone leaves a majority of them, if the zones allow that. An empty zone
 * is unknown. While a member has one, no voter gives up its place.
 */

import { compareAges, compareShardIds, MAX_VOTERS, type Member, survivableLosses } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'

/**
 * The voters after members have changed, sorted by shard id. Current voters stay. Free places go to the zones with the
 * fewest voters.
 */
export function chooseVoters(members: readonly Member[], before: readonly ShardId[], hasAuthority = false): ShardId[] {
  const voters = members.filter(({ life }) => before.includes(life))
  const wanted = voterCount(members, hasAuthority)
  while (voters.length < wanted) {
    const next = nextVoter(members, voters)
    if (next === undefined) break
    voters.push(next)
  }
  return idsOf(voters)
}

/**
 * One step towards an even spread: the zone with the most voters loses its youngest, to another zone or because there
 * are too many voters. Undefined if the spread is as even as it can be.
 */
export function spreadVoters(
  members: readonly Member[],
  before: readonly ShardId[],
  hasAuthority = false,
): ShardId[] | undefined {
  if (!hasKnownZones(members)) return undefined
  const voters = members.filter(({ life }) => before.includes(life))
  const inZone = countByZone(voters)
  const share = ({ zone }: Member) => inZone.get(zone) ?? 0
  const [leaving, ...staying] = voters.toSorted((a, b) => share(b) - share(a) || comparePlaces(b, a))
  if (leaving === undefined) return undefined
  const next = nextVoter(members, voters)
  if (next !== undefined && share(leaving) - share(next) > 1) return idsOf([...staying, next])
  return voters.length > voterCount(members, hasAuthority) ? idsOf(staying) : undefined
}

/**
 * Seven, or all members if there are fewer. But zones of 4, 1 and 1 members survive the loss of the first only with
 * three voters. So this is the greatest number with which every zone may fail, if there is such a number.
 *
 * With an authority the number is never reduced: a shard concludes that it was removed if the authority lists fewer
 * than seven voters without it.
 */
function voterCount(members: readonly Member[], hasAuthority: boolean): number {
  const max = Math.min(MAX_VOTERS, members.length)
  if (hasAuthority || !hasKnownZones(members)) return max
  const sizes = [...countByZone(members).values()]
  for (let count = max; count >= 3; count--) {
    const places = sizes.reduce((sum, size) => sum + Math.min(size, survivableLosses(count)), 0)
    if (places >= count) return count
  }
  return max
}

/** The member that gets the next free place. */
function nextVoter(members: readonly Member[], voters: readonly Member[]): Member | undefined {
  const inZone = countByZone(voters)
  const share = ({ zone }: Member) => inZone.get(zone) ?? 0
  let best: Member | undefined
  for (const member of members) {
    if (voters.includes(member)) continue
    if (best === undefined || (share(member) - share(best) || comparePlaces(member, best)) < 0) best = member
  }
  return best
}

/** Returns a negative number if `a` is the better voter: it does not drain, or it is older. */
function comparePlaces(a: Member, b: Member): number {
  return Number(a.draining) - Number(b.draining) || compareAges(a, b)
}

function hasKnownZones(members: readonly Member[]): boolean {
  return members.every(({ zone }) => zone !== '')
}

function countByZone(members: readonly Member[]): Map<string, number> {
  const counts = new Map<string, number>()
  for (const { zone } of members) counts.set(zone, (counts.get(zone) ?? 0) + 1)
  return counts
}

function idsOf(voters: readonly Member[]): ShardId[] {
  return voters.map(({ life }) => life).sort(compareShardIds)
}

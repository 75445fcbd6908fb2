/**
 * Consistent hashing. It picks the coordinator of a room from the membership and the room id alone, so all shards get
 * the same result.
 *
 * Each member has 512 points on a circle. The room's id gives a position on the circle, and the member with the next
 * point gets the room. A member with a low weight gets only some of these rooms. For the others, another position is
 * tried. If one member changes, only its share of the rooms moves. Draining members have no points, unless all are
 * draining.
 *
 * Source: Karger et al., "Consistent hashing and random trees" (1997), with virtual nodes. The weights work by
 * rejection sampling.
 */

import { NetError } from '@tickmesh/shared'
import { assert, hash32 } from '@tickmesh/shared/internal'
import { firstNotBefore } from '../../core/binary-search.ts'
import type { Member, Membership } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'

/** Computes the hash XXH32 of a text, as an unsigned integer. */
export type TextHash = (text: string) => number

/**
 * Each member has this many points on the circle. More points spread the rooms more evenly. With 512, a member's share
 * is practically never 30 % too large.
 */
const POINTS = 512
const FULL_WEIGHT = 100
/** The most positions that are tried for one room. Even if all weights are 1, the chance to need more is 2e-9. */
const MAX_PLACES = 2_000
/** More than there are members. Points are sorted as one number with the member's index: point * MAX_RANKS + index. */
const MAX_RANKS = 65_536
/** The index of a member that is not on the ring any more. */
const GONE = -1
/** A position after all points. */
const END = 2 ** 32
/** `#placeOf` calls `hash32` twice with the same numbers, except for this constant. It can be any number but 0. */
const STAY = 0x5bd1e995

export interface Ring {
  coordinatorOf(roomId: string): ShardId
  /**
   * Returns up to `count` other shards that should get copies of the room, best first. The list begins with one shard
   * from each other zone. Shards in the coordinator's own zone come last.
   */
  successorsOf(roomId: string, count: number): readonly ShardId[]
  /** The coordinator, and then all successors. Taking only the first few costs the same in a cluster of any size. */
  membersFor(roomId: string): Iterable<Member>
}

/**
 * Builds the hash ring. The membership must have at least one member. The order of the members makes no difference.
 * `before` only saves time: the points of its members are not computed again.
 */
export function makeRing(membership: Membership, hash: TextHash, before?: Ring): Ring {
  if (membership.members.length === 0)
    throw new NetError(
      'BAD_ARGUMENT',
      'the membership is empty, so no shard can coordinate a room.',
      'Pass a membership with at least one member.',
    )
  const staying = membership.members.filter((member) => !member.draining)
  const members = [...(staying.length > 0 ? staying : membership.members)].sort((a, b) => (a.name < b.name ? -1 : 1))
  return new HashRing(members, hash, before instanceof HashRing ? before : undefined)
}

class HashRing implements Ring {
  readonly #members: readonly Member[]
  readonly #hash: TextHash
  /** The positions of all members' points on the circle, in ascending order. */
  readonly #points: Uint32Array
  /** For each point, the index of its member in `#members`. */
  readonly #ranks: Uint16Array

  constructor(members: readonly Member[], hash: TextHash, before: HashRing | undefined) {
    this.#members = members
    this.#hash = hash
    const names = before === undefined ? [] : before.#members.map(({ name }) => name)
    if (
      before !== undefined &&
      names.length === members.length &&
      members.every(({ name }, at) => name === names[at])
    ) {
      this.#points = before.#points
      this.#ranks = before.#ranks
      return
    }
    const rankOf = new Map(members.map(({ name }, rank) => [name, rank]))
    const newRanks = Int32Array.from(names, (name) => rankOf.get(name) ?? GONE)
    const kept = new Set(newRanks)
    const added = members.flatMap(({ name }, rank) => (kept.has(rank) ? [] : [{ name, rank }]))
    this.#points = new Uint32Array(members.length * POINTS)
    this.#ranks = new Uint16Array(members.length * POINTS)
    this.#merge(sortedPoints(added, hash), before, newRanks)
  }

  /** Fills the ring with the added points, and those of `before`. `newRanks` has the new index of each of its members. */
  #merge(added: Float64Array, before: HashRing | undefined, newRanks: Int32Array): void {
    const [points, ranks] = [this.#points, this.#ranks]
    const [oldPoints, oldRanks] =
      before === undefined ? [points.subarray(0, 0), ranks] : [before.#points, before.#ranks]
    let old = 0
    let next = 0
    for (let at = 0; at < points.length; at++) {
      while (old < oldPoints.length && newRanks[oldRanks[old] ?? 0] === GONE) old++
      const point = old < oldPoints.length ? (oldPoints[old] ?? 0) : END
      const rank = old < oldPoints.length ? (newRanks[oldRanks[old] ?? 0] ?? 0) : 0
      if (next < added.length && (added[next] ?? 0) < point * MAX_RANKS + rank) {
        const both = added[next++] ?? 0
        points[at] = Math.floor(both / MAX_RANKS)
        ranks[at] = both % MAX_RANKS
      } else {
        points[at] = point
        ranks[at] = rank
        old++
      }
    }
  }

  coordinatorOf(roomId: string): ShardId {
    return this.#memberAt(this.#placeOf(roomId)).life
  }

  successorsOf(roomId: string, count: number): readonly ShardId[] {
    return [...this.membersFor(roomId)].slice(1, count + 1).map((member) => member.life)
  }

  *membersFor(roomId: string): Iterable<Member> {
    const place = this.#placeOf(roomId)
    const coordinatorZone = this.#memberAt(place).zone
    const found = new Set<Member>()
    const zones = new Set<string>()
    const otherZones: Member[] = []
    const sameZone: Member[] = []
    for (let i = 0; i < this.#points.length && found.size < this.#members.length; i++) {
      const member = this.#memberAt((place + i) % this.#points.length)
      if (found.has(member)) continue
      found.add(member)
      if (!zones.has(member.zone)) {
        zones.add(member.zone)
        yield member
      } else if (member.zone === coordinatorZone) sameZone.push(member)
      else otherZones.push(member)
    }
    yield* otherZones
    yield* sameZone
  }

  /** Index of the point on the circle whose member coordinates the room. */
  #placeOf(roomId: string): number {
    const start = this.#hash(roomId) >>> 0
    let at = start
    let place = 0
    for (let attempt = 1; attempt <= MAX_PLACES; attempt++) {
      place = this.#pointFrom(at)
      const drawn = (hash32(start, attempt, STAY, 0) / 0x1_0000_0000) * FULL_WEIGHT
      if (drawn < this.#memberAt(place).weight) break
      at = hash32(start, attempt, 0, 0)
    }
    return place
  }

  /** Index of the first point at or after the position `at`. After the last point comes the first one again. */
  #pointFrom(at: number): number {
    return firstNotBefore(this.#points, (point) => point < at) % this.#points.length
  }

  #memberAt(place: number): Member {
    const member = this.#members[this.#ranks[place] ?? 0]
    assert(member !== undefined, 'each point of the hash ring has a member')
    return member
  }
}

/** The points of these members, each as one number with the member's index. */
function sortedPoints(
  members: readonly { readonly name: string; readonly rank: number }[],
  hash: TextHash,
): Float64Array {
  const points = new Float64Array(members.length * POINTS)
  members.forEach(({ name, rank }, at) => {
    for (let i = 0; i < POINTS; i++) points[at * POINTS + i] = (hash(`${name}#${i}`) >>> 0) * MAX_RANKS + rank
  })
  return points.sort()
}

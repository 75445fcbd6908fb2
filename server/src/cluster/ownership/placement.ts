/**
 * Decides where new rooms run. A room's id determines its coordinator, which usually runs the room. So two random ids
 * are drawn, and the id whose coordinator has less load is used ("the power of two choices": Mitzenmacher, 2001). More
 * choices would be worse: load figures are up to a second old, so all shards would send their new rooms to the same shard.
 */

import { drawRoomId } from '../../core/invite-code.ts'
import type { Member } from '../../core/membership.ts'
import type { ShardId } from '../../core/shard-id.ts'
import { STRAINED_LOAD } from '../../tick/reported-load.ts'
import type { Ring } from './hash-ring.ts'

const CHOICES = 2
/** The most ids that are drawn for a new room to find an id whose coordinator has time for it. */
const MAX_DRAWS = 40

/** `random` returns 32 random bits, `loadOf` the load of a shard from 0 to 1 (full). */
export interface Loads {
  readonly random: () => number
  readonly loadOf: (shardId: ShardId) => number
}

/**
 * Draws ids for a new room until two of them have coordinators that have time for it. Returns the id whose coordinator
 * has less load. Coordinators in `avoid` are used only if there are no others.
 */
export function drawPlacedId(ring: Ring, { random, loadOf }: Loads, avoid: ReadonlySet<ShardId>): string {
  let best = ''
  let bestLoad = Number.POSITIVE_INFINITY
  for (let drawn = 1, counted = 0; drawn <= MAX_DRAWS && counted < CHOICES; drawn++) {
    const id = drawRoomId(random)
    const coordinator = ring.coordinatorOf(id)
    const load = avoid.has(coordinator) ? 2 : loadOf(coordinator)
    if (load < STRAINED_LOAD) counted++
    if (load < bestLoad) {
      best = id
      bestLoad = load
    }
  }
  return best
}

/**
 * Picks a shard for a new room that its coordinator cannot run. Of two random shards that have time for it, the one with
 * less load is taken. If all are strained, any that is not full. Undefined if there is none left that was not asked yet.
 */
export function pickOwner(members: readonly Member[], loads: Loads, tried: ReadonlySet<ShardId>): ShardId | undefined {
  const free = members.filter((member) => !member.draining && !tried.has(member.life) && loads.loadOf(member.life) < 1)
  const calm = free.filter((member) => loads.loadOf(member.life) < STRAINED_LOAD)
  const among = calm.length > 0 ? calm : free
  const draw = () => among[(loads.random() >>> 0) % among.length]
  const first = draw()
  const second = draw()
  if (first === undefined || second === undefined) return undefined
  return loads.loadOf(second.life) < loads.loadOf(first.life) ? second.life : first.life
}

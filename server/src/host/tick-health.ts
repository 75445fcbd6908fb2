/** Says whether a process keeps up with its ticks. Empty and idle rooms are not looked at, so asking often is cheap. */

import { ServerRoom } from '../features/server-room.ts'
import type { ProcessStallDetector } from '../tick/process-stall-detector.ts'
import type { TickLoop } from '../tick/tick-loop.ts'

export interface TickHealth {
  /** Rooms with a connected player or spectator, whose ticks run. */
  readonly playedRooms: number
  /** The played rooms at overload level 3: they are overloaded even though they send fewer snapshots. */
  readonly overloadedRooms: number
  /** The share of their ticks that played rooms lost lately, if they keep losing ticks. Else 0. */
  readonly lostShare: number
  /** The same for empty rooms. */
  readonly emptyLostShare: number
  /** How often the process stood still in the last minute, if that happens again and again. */
  readonly stalls: number
  /** True while the process turns new players away. */
  readonly isFull?: boolean
  /** True while it has no memory for another room. */
  readonly lacksMemory?: boolean
}

export function tickHealthOf({
  loop,
  stalls,
}: {
  readonly loop: TickLoop
  readonly stalls: ProcessStallDetector
}): TickHealth {
  const nowMs = loop.nowMs()
  let overloadedRooms = 0
  for (const { room } of loop.played)
    if (room instanceof ServerRoom && room.time.pace.governor.overloaded) overloadedRooms++
  return {
    playedRooms: loop.played.length,
    overloadedRooms,
    lostShare: loop.lostPlayed.share(nowMs),
    emptyLostShare: loop.lostEmpty.share(nowMs),
    stalls: stalls.repeated(nowMs),
    isFull: loop.headroom.cpu.isFull,
    lacksMemory: loop.headroom.shortage('room') === 'memory',
  }
}

/** True if the process is too busy, or has no time or memory for more. New players should then go elsewhere. */
export function isOverloaded({ isFull, lacksMemory, lostShare, overloadedRooms, playedRooms }: TickHealth): boolean {
  return isFull === true || lacksMemory === true || lostShare > 0 || overloadedRooms > playedRooms / 2
}

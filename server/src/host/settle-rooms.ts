/**
 * Prepares rooms to resume in the next process. They use up the inputs under way, finish their effects, and save. So
 * the database is current even if the match never resumes.
 */
import type { CloseReason } from '@tickmesh/shared'
import { SERVER_UPDATING } from '@tickmesh/shared/internal'
import type { ServerRoom } from '../features/server-room.ts'
import type { TickTimer } from '../tick/tick-timer.ts'

/** Clients of all releases keep their session after this code, and reconnect. */
export const UPDATING: CloseReason = { code: 'STALE_EPOCH', message: SERVER_UPDATING }

const QUIET_MS = 700
/** After this time, the unsaved changes travel only in the journal. */
const SAVED_MS = 3_000
const LOOK_MS = 10

/** The rooms still tick when this resolves. */
export async function settleRooms(rooms: Iterable<ServerRoom>, timer: TickTimer): Promise<void> {
  const startMs = timer.nowMs()
  await Promise.all(
    [...rooms].map(async (room) => {
      const until = async (isDone: () => boolean, ms: number): Promise<void> => {
        while (isTicking(room) && !isDone() && timer.nowMs() < startMs + ms) await pause(timer, LOOK_MS)
      }
      await until(() => isQuiet(room, timer.nowMs()), QUIET_MS)
      let isSaved = room.saves === undefined
      const saved = (): void => {
        isSaved = true
      }
      // A room whose saves the database refuses logs that itself.
      if (isTicking(room)) room.saves?.whenSaved().then(saved, saved)
      await until(() => isSaved, SAVED_MS)
    }),
  )
}

export function pause(timer: TickTimer, ms: number): Promise<void> {
  return new Promise((resolve) => timer.wakeAt(timer.nowMs() + ms, resolve))
}

function isTicking({ match, time }: ServerRoom): boolean {
  return !match.isOver && match.tick > 0 && time.state === 'running'
}

function isQuiet({ lifecycle, parts }: ServerRoom, nowMs: number): boolean {
  return lifecycle.closeInputs(nowMs) <= nowMs && lifecycle.calls.running === 0 && parts.effects.size === 0
}

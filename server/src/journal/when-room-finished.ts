/** Finds out when an ended room no longer needs its journal. */
import type { ServerRoom } from '../features/server-room.ts'

const POLL_MS = 20
const LATER_POLL_MS = 500
const LOOKS = 50
/** Effects are given up after this time, too, and the log says so. */
const MAX_MS = 600_000

/**
 * Resolves when the room's effects, its `async` hooks and its last save are done. Call this when the room ends, also just
 * before it closes. The wait does not keep the room in memory.
 */
export function whenRoomFinished({
  backup,
  parts,
  saves,
}: Pick<ServerRoom, 'backup' | 'parts' | 'saves'>): Promise<void> {
  const { timer } = backup.parts.options
  const [{ effects }, { calls }, run] = [parts, parts.hooks, saves?.run]
  if (timer === undefined) return Promise.resolve()
  const untilMs = timer.nowMs() + MAX_MS
  return new Promise((resolve) => {
    const look = (count: number): void => {
      const nowMs = timer.nowMs()
      const isBusy = effects.size > 0 || calls.running > 0 || (run?.state === 'ending' && run.isUnsaved)
      if (!isBusy || nowMs >= untilMs) resolve()
      else timer.wakeAt(nowMs + (count < LOOKS ? POLL_MS : LATER_POLL_MS), () => look(count + 1))
    }
    // `onLeave` and `onDispose` have run by then.
    void Promise.resolve(0).then(look)
  })
}

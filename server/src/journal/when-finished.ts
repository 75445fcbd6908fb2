/** Finds out when an ended room no longer needs its journal. */
import type { ServerRoom } from '../features/server-room.ts'

const LOOK_MS = 20
const LATER_LOOK_MS = 500
const LOOKS = 50
/** Effects are given up after this time, too, and the log says so. */
const MOST_MS = 600_000

/**
 * Resolves when the room's effects, its `async` hooks and its last save are done. Call this when the room ends, also just
 * before it closes. The wait does not keep the room in memory.
 */
export function whenFinished({ backup, parts, saves }: Pick<ServerRoom, 'backup' | 'parts' | 'saves'>): Promise<void> {
  const { timer } = backup.parts.options
  const [{ effects }, { calls }, run] = [parts, parts.hooks, saves?.run]
  if (timer === undefined) return Promise.resolve()
  const untilMs = timer.nowMs() + MOST_MS
  return new Promise((resolve) => {
    const look = (count: number): void => {
      const nowMs = timer.nowMs()
      const isBusy = effects.size > 0 || calls.running > 0 || (run?.state === 'ending' && run.isUnsaved)
      if (!isBusy || nowMs >= untilMs) resolve()
      else timer.wakeAt(nowMs + (count < LOOKS ? LOOK_MS : LATER_LOOK_MS), () => look(count + 1))
    }
    // `onLeave` and `onDispose` have run by then.
    void Promise.resolve(0).then(look)
  })
}

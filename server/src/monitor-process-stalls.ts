/** Looks at the clocks of the process many times a second, and logs when it stood still. */
import type { RoomRunner } from './host/room-runner.ts'
import type { Log } from './log/log-line.ts'
import { POLL_EVERY_MS } from './tick/process-stall-detector.ts'

/** While all rooms go idle, each look is a wake-up of its own, so looks are rarer. A stall below 700 ms may then go unnoticed. */
const CALM_POLL_MS = 250

/** Returns a function that ends the watch. */
export function monitorStalls(
  { stalls, rooms, loop }: Pick<RoomRunner, 'stalls' | 'rooms' | 'loop'>,
  log: Log,
  isShard: boolean,
): () => void {
  const look = (): void => {
    const { user, system } = process.cpuUsage()
    const message = stalls.look(performance.now(), (user + system) / 1_000)
    // Without rooms, a pause of a server that runs alone harms nobody.
    if (message === undefined || (!isShard && rooms.size === 0)) return
    log({ level: 'warn', event: isShard ? 'cluster-stalled' : 'stalled', message })
  }
  let timer: NodeJS.Timeout | undefined
  const pollAgain = (): void => {
    look()
    const waitMs = loop.isCalm ? CALM_POLL_MS : POLL_EVERY_MS
    stalls.excuse(waitMs - POLL_EVERY_MS)
    timer = setTimeout(pollAgain, waitMs).unref()
  }
  pollAgain()
  return () => clearTimeout(timer)
}

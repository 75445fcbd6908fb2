/** Looks at the clocks of the process many times a second, and logs when it stood still. */
import type { RoomRunner } from './host/room-runner.ts'
import type { Log } from './log/log-line.ts'
import { LOOK_EVERY_MS } from './tick/stall-watch.ts'

/** Returns a function that ends the watch. */
export function watchStalls(
  { stalls, rooms }: Pick<RoomRunner, 'stalls' | 'rooms'>,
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
  look()
  const timer = setInterval(look, LOOK_EVERY_MS).unref()
  return () => clearInterval(timer)
}

/** Makes this process measure the CPU time and the ticks of its server, whenever the parent process asks for it. */
import { stopwatch } from '../cpu-time.ts'
import { round } from '../figures.ts'
import { answerParent } from '../parent.ts'
import { codeBytes } from './compiled-code.ts'
import type { StartedServer } from './server-setup.ts'
import { TickMeter } from './tick-meter.ts'

export type MeasuredServer = ReturnType<typeof answerOrders>
export type ServerFigures = ReturnType<MeasuredServer['figures']>

/** A game whose rooms wait has no `meter`, because a hook that counts ticks would keep them awake. */
export function answerOrders(server: StartedServer, meter = new TickMeter(0)) {
  let spent = stopwatch()
  return answerParent({
    address: () => ({ port: server.port }),
    codeBytes,
    start() {
      server.prepare?.()
      meter.start()
      spent = stopwatch()
    },
    /** What the server measured since `start`. Memory, rooms and players are the current values. */
    figures: () => ({
      ...spent(),
      roomTicks: meter.roomTicks,
      clientTicks: meter.clientTicks,
      tickLatenessP99Ms: round(meter.lateness(0.99), 3),
      rssMb: round(process.memoryUsage.rss() / 1e6, 1),
      ...server.counts(),
    }),
  })
}

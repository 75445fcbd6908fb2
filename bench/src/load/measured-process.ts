/** Makes this process measure the CPU time and the ticks of its server, whenever the parent process asks for it. */
import { stopwatch } from '../cpu-time.ts'
import { round } from '../figures.ts'
import { answerParent } from '../parent.ts'
import { codeBytes } from './compiled-code.ts'
import type { StartedServer } from './messages.ts'
import type { TickMeter } from './tick-meter.ts'

export type MeasuredServer = ReturnType<typeof answerOrders>
export type ServerFigures = ReturnType<MeasuredServer['figures']>

export function answerOrders(server: StartedServer, meter: TickMeter) {
  let spent = stopwatch()
  return answerParent({
    address: () => ({ port: server.port }),
    codeBytes,
    start() {
      meter.start()
      spent = stopwatch()
    },
    /** What the server measured since `start`. Memory, rooms and players are the current values. */
    figures: () => ({
      ...spent(),
      roomTicks: meter.roomTicks,
      clientTicks: meter.clientTicks,
      tickLatenessP99Ms: round(meter.lateness(0.99), 3),
      tickLatenessMaxMs: round(meter.lateness(1), 3),
      rssMb: round(process.memoryUsage.rss() / 1e6, 1),
      ...server.counts(),
    }),
  })
}

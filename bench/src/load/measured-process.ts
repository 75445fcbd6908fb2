/** Makes this process measure the CPU time and the ticks of its server, whenever the parent process asks for it. */
import { round } from '../figures.ts'
import type { ServerFigures, ServerOrder, ServerReport, StartedServer } from './messages.ts'
import type { TickMeter } from './tick-meter.ts'

export function answerOrders(server: StartedServer, meter: TickMeter): void {
  let cpu = process.cpuUsage()
  let startedMs = performance.now()

  function report(report: ServerReport): void {
    process.send?.(report)
  }

  function figures(): ServerFigures {
    const { user, system } = process.cpuUsage(cpu)
    return {
      cpuMicros: user + system,
      wallMs: performance.now() - startedMs,
      roomTicks: meter.roomTicks,
      clientTicks: meter.clientTicks,
      tickLatenessP99Ms: round(meter.lateness(0.99), 3),
      tickLatenessMaxMs: round(meter.lateness(1), 3),
      rssMb: round(process.memoryUsage.rss() / 1e6, 1),
      ...server.counts(),
    }
  }

  function startMeasuring(): void {
    meter.start()
    cpu = process.cpuUsage()
    startedMs = performance.now()
  }

  process.on('message', (message: ServerOrder) => {
    if (message.order === 'collect') globalThis.gc?.()
    else if (message.order === 'start') startMeasuring()
    else if (message.order === 'tell') report({ report: 'figures', figures: figures() })
    else process.exit(0)
  })
  process.on('disconnect', () => process.exit(0))
  report({ report: 'listening', port: server.port })
}

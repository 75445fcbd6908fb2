/** Runs a Tickmesh server and its clients in this process, in real time. */
import { createServer } from 'node:http'
import type { ClientHost } from '@tickmesh/client'
import type { Rules } from '@tickmesh/server'
import { RoomHost, type TickTimer } from '@tickmesh/server/host'
import { RealTickTimer, WsTransport } from '@tickmesh/server/internal'
import type { Game, Shape } from '@tickmesh/shared'
import type { Link } from '@tickmesh/shared/internal'
import { listen } from '../listen.ts'
import { requestFrame } from './display-timer.ts'

interface ServerOptions {
  readonly tap?: (link: Link) => Link
  readonly timer?: TickTimer | undefined
}

export async function serveOnWebSocket<S extends Shape>(
  game: Game<S>,
  rules: Rules<S>,
  { tap = (link) => link, timer = new RealTickTimer() }: ServerOptions,
) {
  const host = new RoomHost<S>(game, rules, { timer, development: false })
  const transport = new WsTransport()
  const http = createServer()
  http.on('upgrade', (request, socket, head) => {
    transport.handleUpgrade(request, socket, head, (link) => host.accept(tap(link)))
  })
  return {
    port: await listen(http),
    close() {
      host.close()
      http.close()
      http.closeAllConnections()
    },
  }
}

/** Gives the client Node's clock and timers, and a timer that stands in for the display. */
export function hostWithDisplay(displayHz: number): ClientHost {
  return {
    now: () => performance.now(),
    at(timeMs, run) {
      const timer = setTimeout(run, Math.max(0, timeMs - performance.now()))
      return () => clearTimeout(timer)
    },
    requestFrame: (run) => requestFrame(displayHz, () => run()),
    isAway: () => false,
    random: Math.random,
  }
}

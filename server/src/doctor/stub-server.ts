/**
 * Listens at the players' port for the time of the checks, if the server does not run. It judges requests as the server
 * would, and asks players who come meanwhile to try again.
 */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { ConnectionGuard } from '../connections/connection-guard.ts'
import { DEFAULT_LIMITS, limitsAddresses } from '../connections/limits.ts'
import { makeTickets } from '../connections/tickets.ts'
import { spectatorLimits } from '../features/spectators/spectator-limits.ts'
import { ConsoleAuth } from '../operations/dashboard/console-auth.ts'
import { metricsAccess } from '../operations/health-and-metrics.ts'
import { healthRoute } from '../operations/health-route.ts'
import type { ServeOptions } from '../settings/serve-options.ts'
import { guardedHandler } from '../transport/catch-http-errors.ts'
import { checkRtcOptions } from '../transport/rtc-options.ts'
import { listenWs } from '../transport/ws-listener.ts'
import { RequestEchoRoute } from './request-echo-route.ts'
import type { PublicServer } from './url-diagnosis.ts'

export interface StubServer extends PublicServer {
  close(): Promise<void>
}

const COME_BACK = {
  code: 'SERVER_STOPPING',
  message: 'The server is being checked. Connect again in a minute.',
} as const

/** `ownPage` is the origin that a shard lets in because it is its own. Throws PORT_IN_USE, and BAD_ARGUMENT. */
export async function startStubServer(options: ServeOptions, ownPage: string | undefined): Promise<StubServer> {
  checkOptions(options)
  const { path = '/tickmesh', trustedProxies = [], origins = [], port = 0, host, tls, cluster } = options
  const limits = { ...DEFAULT_LIMITS, ...options.limits }
  const guard = new ConnectionGuard(limits, {
    origins: origins === '*' || ownPage === undefined ? origins : [...origins, ownPage],
    trustedProxies,
    trustRealIp: options.trustRealIp,
    freesThisMachine: !limitsAddresses(options.limits),
  })
  const visits = new RequestEchoRoute(path, options)
  // Proxies send nothing to a server that is not ready.
  const calm = { playedRooms: 0, overloadedRooms: 0, lostShare: 0, emptyLostShare: 0, stalls: 0 }
  const ready = { ...calm, phase: 'serving', connections: 0, maxConnections: 1 } as const
  const front = await listenWs({
    ...limits,
    port,
    host,
    path,
    tls,
    knock: (visit) => guard.knock(visit, performance.now()),
    ask: (visit) => guard.ask(visit, false, performance.now()),
    whenTime: (_address, go) => {
      go()
      return true
    },
    accept(link) {
      link.attach({ onMessage: () => {}, onClose: () => {} })
      link.close(COME_BACK)
    },
    handleRequest: guardedHandler([visits.take, healthRoute(() => ready, metricsAccess(options))], comeBack, () => {}),
    onDefect: () => {},
  })
  return {
    path,
    port: front.port,
    ingress: cluster && (cluster.ingress ?? 'redirect'),
    isRunning: false,
    arrived: async (mark) => visits.arrived(mark),
    close: () => front.close(),
  }
}

/** Makes the checks of `serve` for options that the stand-in does not use. */
function checkOptions(options: ServeOptions): void {
  const { webrtc, spectators, tickets } = options
  if (typeof webrtc === 'object') checkRtcOptions(webrtc)
  spectatorLimits(spectators)
  if (tickets !== undefined) makeTickets({ ...tickets, nowMs: Date.now })
  new ConsoleAuth(options, () => {})
}

/** As the server, this has pages only to read. So a wrong path does not look like a proxy without a server. */
function comeBack({ method }: IncomingMessage, response: ServerResponse): void {
  if (method !== 'GET' && method !== 'HEAD') return void response.writeHead(405).end()
  response.writeHead(503, { 'Content-Type': 'text/plain; charset=utf-8', 'Retry-After': '10' })
  response.end(`${COME_BACK.message}\n`)
}

/**
 * Starts a server port with `ws` or uWebSockets.js, without a game. Collects its links, and opens raw sockets that can
 * misbehave.
 */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { connect, type Socket } from 'node:net'
import { fileURLToPath } from 'node:url'
import type { Link, Scheduler } from '@tickmesh/shared/internal'
import { expect } from 'vitest'
import type { Entry, RequestSource } from '../../src/connections/connection-guard.ts'
import { DEFAULT_LIMITS } from '../../src/connections/limits.ts'
import { PerIpLimits } from '../../src/connections/per-ip-limits.ts'
import { listenOn } from '../../src/transport/choose-listener.ts'
import type { FrontName, Listener, ListenerOptions, TlsFiles } from '../../src/transport/listener.ts'
import { skipWithout } from './native-uws.ts'

/** A self-signed certificate for 127.0.0.1 and localhost, only for tests. */
export const testTls: TlsFiles = {
  certFile: fileURLToPath(new URL('test-cert.pem', import.meta.url)),
  keyFile: fileURLToPath(new URL('test-key.pem', import.meta.url)),
}

export const realScheduler: Scheduler = {
  now: () => performance.now(),
  at: (timeMs, run) => {
    const timer = setTimeout(run, Math.max(0, timeMs - performance.now()))
    return () => clearTimeout(timer)
  },
}

export interface TestFront {
  readonly front: Listener
  readonly url: string
  readonly httpUrl: string
  readonly defects: unknown[]
  readonly visits: RequestSource[]
  /** The number of connections that were accepted and have not been reported as ended. */
  readonly inside: () => number
  /** If set, new connections are refused with this message. */
  refuse: string | undefined
  /** Called synchronously with each new link, so that a test can attach a receiver in time. */
  onLink: ((link: Link) => void) | undefined
  /** Resolves with the server's end of the next connection. */
  accepted(): Promise<Link>
  stop(): Promise<void>
  /** Connects a client that can misbehave. Its handshake has these headers, too. */
  raw(headers?: Readonly<Record<string, string>>): Promise<Socket>
}

const PATH = '/play'
const HANDSHAKE = [
  `GET ${PATH} HTTP/1.1`,
  'Host: x',
  'Upgrade: websocket',
  'Connection: Upgrade',
  'Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==',
  'Sec-WebSocket-Version: 13',
]

type Handler = (request: IncomingMessage, response: ServerResponse) => void

export async function listenForTest(
  name: FrontName,
  handleRequest: Handler = (_request, response) => response.writeHead(404).end(),
  change: Partial<ListenerOptions> = {},
): Promise<TestFront> {
  skipWithout(name)
  const waiting: ((link: Link) => void)[] = []
  const defects: unknown[] = []
  const visits: RequestSource[] = []
  const sockets: Socket[] = []
  const links: Link[] = []
  let inside = 0
  const entry = (): Entry => {
    inside++
    const budget = new PerIpLimits(DEFAULT_LIMITS, 0)
    return { address: '127.0.0.1', budget, admitted: () => {}, left: () => inside-- }
  }
  const options: ListenerOptions = {
    ...{ port: 0, host: '127.0.0.1', path: PATH, tls: undefined, handleRequest },
    ...{ maxMessageBytes: 65_536, maxBufferedBytes: 1_048_576, idleMs: 15_000 },
    knock: (visit) => {
      visits.push(visit)
      if (rig.refuse === undefined) return { ok: true, entry: entry() }
      return { ok: false, status: 429, code: 'TOO_MANY_CONNECTIONS', message: rig.refuse }
    },
    ask: ({ peer }) => ({ ok: true, address: peer }),
    whenTime: (_address, go) => {
      go()
      return true
    },
    accept: (link) => {
      links.push(link)
      rig.onLink?.(link)
      waiting.shift()?.(link)
    },
    onDefect: (error) => defects.push(error),
    ...change,
  }
  const front = await listenOn(name, ({ message }) => expect.unreachable(message), options)
  const s = change.tls === undefined ? '' : 's'
  const rig: TestFront = {
    front,
    url: `ws${s}://127.0.0.1:${front.port}${PATH}`,
    httpUrl: `http${s}://127.0.0.1:${front.port}`,
    ...{ defects, visits, inside: () => inside, refuse: undefined, onLink: undefined },
    accepted: () => new Promise((resolve) => waiting.push(resolve)),
    stop: () => {
      for (const socket of sockets) socket.destroy()
      for (const link of links) link.close({ code: 'SERVER_STOPPING', message: '' })
      return front.close()
    },
    raw: async (headers = {}) => {
      const socket = connect({ port: front.port, host: '127.0.0.1', allowHalfOpen: true })
      sockets.push(socket)
      socket.on('error', () => {})
      const own = Object.entries(headers).map(([name, value]) => `${name}: ${value}`)
      socket.write([...HANDSHAKE, ...own, '\r\n'].join('\r\n'))
      await new Promise((resolve) => socket.once('data', resolve))
      return socket
    },
  }
  return rig
}

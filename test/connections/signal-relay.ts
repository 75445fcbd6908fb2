/**
 * Puts a simulated bad network between WebRTC clients and a server. It forwards the signalling requests, but replaces
 * the addresses in them, so that all datagrams go through a UDP relay. WebSocket connections are forwarded unchanged.
 */

import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { connect } from 'node:net'
import type { Duplex } from 'node:stream'
import type { ImpairmentOptions } from '@tickmesh/shared'
import { listen } from '../../bench/src/listen.ts'
import type { Relay } from '../../bench/src/relay/relay.ts'
import { startUdpRelay } from '../../bench/src/relay/udp-relay.ts'

const LOCAL = '127.0.0.1'
const MAX_OFFER_BYTES = 65_536
const BLOCKED_MS = 60_000
/**
 * Matches a line of a WebRTC session description that offers an address: `a=candidate:foundation component protocol
 * priority address port typ …`.
 */
const CANDIDATE = /^(a=candidate:\S+ \d+ (\S+) \d+) (\S+) (\d+) typ (\S+)/

export interface SignalRelay {
  readonly port: number
  /** One UDP relay for each WebRTC connection. */
  readonly relays: readonly Relay[]
  /**
   * Blocks the datagrams of all connections for a minute. A connection that opens later is blocked for its first
   * minute. This simulates a firewall.
   */
  blockDatagrams(): void
  close(): Promise<void>
}

export interface SignalRelayOptions {
  readonly toPort: number
  readonly out: ImpairmentOptions & { readonly seed: number }
  readonly in: ImpairmentOptions & { readonly seed: number }
}

type OpenRelay = (toHost: string, toPort: number) => Promise<Relay>

export async function startSignalRelay(options: SignalRelayOptions): Promise<SignalRelay> {
  const relays: Relay[] = []
  let blocked = false
  /**
   * Opens a UDP relay for one connection. Each relay gets its own seed, because otherwise all connections would lose
   * the same packets.
   */
  const open: OpenRelay = async (toHost, toPort) => {
    const shift = 2 * relays.length
    const relay = await startUdpRelay({
      listenPort: 0,
      toHost,
      toPort,
      out: { ...options.out, seed: options.out.seed + shift },
      in: { ...options.in, seed: options.in.seed + shift },
    })
    relays.push(relay)
    if (blocked) relay.freeze(BLOCKED_MS)
    return relay
  }
  const http = createServer((request, response) => {
    passOn(request, response, options.toPort, open).catch((error: unknown) => {
      response.writeHead(502, { 'Content-Type': 'text/plain' }).end(`${String(error)}\n`)
    })
  })
  const sockets = new Set<Duplex>()
  http.on('upgrade', (request, socket, head) => passWebSocket(request, socket, head, options.toPort, sockets))
  const port = await listen(http)
  return {
    port,
    relays,
    blockDatagrams() {
      blocked = true
      for (const relay of relays) relay.freeze(BLOCKED_MS)
    },
    async close() {
      http.closeAllConnections()
      for (const socket of sockets) socket.destroy()
      await Promise.all([new Promise((resolve) => http.close(resolve)), ...relays.map((relay) => relay.close())])
    },
  }
}

async function passOn(
  request: IncomingMessage,
  response: ServerResponse,
  toPort: number,
  open: OpenRelay,
): Promise<void> {
  const { sdp } = JSON.parse(await bodyOf(request)) as { readonly sdp: string }
  const answer = await fetch(`http://${LOCAL}:${toPort}${request.url ?? '/'}`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ sdp: withoutCandidates(sdp) }),
  })
  const body = (await answer.json()) as { readonly sdp?: string }
  const sent = body.sdp === undefined ? body : { ...body, sdp: await throughRelay(body.sdp, open) }
  response.writeHead(answer.status, { 'Content-Type': 'application/json' }).end(JSON.stringify(sent))
}

function passWebSocket(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  toPort: number,
  sockets: Set<Duplex>,
): void {
  const target = connect({ host: LOCAL, port: toPort, noDelay: true })
  const headers = Array.from({ length: request.rawHeaders.length / 2 }, (_, n) =>
    request.rawHeaders.slice(2 * n, 2 * n + 2).join(': '),
  )
  target.write(`GET ${request.url} HTTP/1.1\r\n${headers.join('\r\n')}\r\n\r\n`)
  target.write(head)
  for (const [from, to] of [
    [socket, target],
    [target, socket],
  ] as const) {
    sockets.add(from)
    from.pipe(to)
    from.on('error', () => to.destroy())
    from.on('close', () => {
      sockets.delete(from)
      to.destroy()
    })
  }
}

async function bodyOf(request: IncomingMessage): Promise<string> {
  let text = ''
  for await (const chunk of request) {
    text += String(chunk)
    if (text.length > MAX_OFFER_BYTES)
      throw new Error(
        `the WebRTC offer is larger than ${MAX_OFFER_BYTES} characters. Make the client send only its session description.`,
      )
  }
  return text
}

/**
 * Removes the client's own addresses from its WebRTC offer. Otherwise the server could send to them directly and bypass
 * the relay.
 */
function withoutCandidates(sdp: string): string {
  return linesOf(sdp)
    .filter((line) => !line.startsWith('a=candidate:'))
    .join('\r\n')
}

/** Replaces the server's addresses in its WebRTC answer with the address of a new relay. */
async function throughRelay(sdp: string, open: OpenRelay): Promise<string> {
  const lines: string[] = []
  let relay: Relay | undefined
  for (const line of linesOf(sdp)) {
    const match = CANDIDATE.exec(line)
    if (match === null) {
      lines.push(line)
      continue
    }
    const [, head = '', protocol = '', address = '', port = ''] = match
    if (relay !== undefined || protocol.toLowerCase() !== 'udp' || address.includes(':')) continue
    relay = await open(address, Number(port))
    lines.push(`${head} ${LOCAL} ${relay.port} typ host`)
  }
  return lines.join('\r\n')
}

function linesOf(sdp: string): string[] {
  return sdp.split(/\r?\n/)
}

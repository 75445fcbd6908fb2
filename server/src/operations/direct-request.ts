/**
 * Tells the requests of programs on this machine from those that a proxy or a tunnel on this machine passes on. Both come
 * from loopback. A proxy that leaves no trace cannot be told apart, so no answer may reveal a secret for this reason alone.
 */
import type { IncomingMessage } from 'node:http'
import { hostname } from 'node:os'
import { isThisMachine, PROXY_HEADERS } from '../connections/own-machine.ts'

/** Other headers that only proxies and tunnels send, such as `X-Forwarded-Proto` and Cloudflare's. */
const OTHER_PROXY_HEADER = /^(x-forwarded-|x-original-|x-envoy-|cf-|tailscale-|(true|x|fly)-client-ip$)/
/** A server that listens on all addresses can be reached by these, too. */
const ALL_ADDRESSES = ['0.0.0.0', '::']

/** Whether a program on this machine has sent the request straight to this server, as far as the request shows. */
export function isDirectRequest(request: IncomingMessage): boolean {
  const { socket, headers } = request
  if (!isThisMachine(socket.remoteAddress ?? '')) return false
  if (PROXY_HEADERS.some((name) => name in headers)) return false
  if (Object.keys(headers).some((name) => OTHER_PROXY_HEADER.test(name))) return false
  // nginx has long spoken HTTP/1.0 by default. For WebSockets, many let it send `Connection: upgrade` with every request.
  if (request.httpVersion === '1.0' || /\bupgrade\b/i.test(headers.connection ?? '')) return false
  return namesThisServer(request)
}

/** A tunnel has another port. A proxy, and a page that has pointed its own name at 127.0.0.1 (DNS rebinding), have another name. */
function namesThisServer({ socket, headers }: IncomingMessage): boolean {
  const [, name = '', port] = /^(\[[\da-f:.]+\]|[\w.-]+)(?::(\d+))?$/.exec(headers.host?.toLowerCase() ?? '') ?? []
  const usualPort = 'encrypted' in socket && socket.encrypted === true ? 443 : 80
  if (Number(port ?? usualPort) !== socket.localPort) return false
  const address = name.replace(/^\[|\]$/g, '')
  return (
    /(^|\.)localhost\.?$/.test(name) ||
    name === hostname().toLowerCase() ||
    ALL_ADDRESSES.includes(address) ||
    isThisMachine(address)
  )
}

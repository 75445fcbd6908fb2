/**
 * Narrows the trust in loopback, where a server has it: it keeps out web pages that point their name at this machine, and
 * requests that show a proxy. A tunnel leaves no sign, so this check alone must never open a page in production.
 */
import type { IncomingMessage } from 'node:http'
import { hostname } from 'node:os'
import { isThisMachine, PROXY_HEADERS } from '../connections/local-client-detector.ts'

/** Other headers that only proxies and tunnels send, such as `X-Forwarded-Proto` and Cloudflare's. */
const OTHER_PROXY_HEADER = /^(x-forwarded-|x-original-|x-envoy-|cf-|tailscale-|(true|x|fly)-client-ip$)/
/** A server that listens on all addresses can be reached by these addresses, too. */
const ALL_ADDRESSES = ['0.0.0.0', '::']

/** Whether a program on this machine has sent the request straight to this server, as far as the request shows. */
export function isDirectRequest(request: IncomingMessage): boolean {
  const { socket, headers } = request
  if (!isThisMachine(socket.remoteAddress ?? '')) return false
  if (PROXY_HEADERS.some((name) => name in headers)) return false
  if (Object.keys(headers).some((name) => OTHER_PROXY_HEADER.test(name))) return false
  // Both are signs of nginx: its default is HTTP/1.0, and many WebSocket set-ups send `Connection: upgrade` with every request.
  if (request.httpVersion === '1.0' || /\bupgrade\b/i.test(headers.connection ?? '')) return false
  return namesThisServer(request)
}

/** Whether `Host` has this server's name and port. A tunnel usually changes the port. A proxy or DNS rebinding changes the name. */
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

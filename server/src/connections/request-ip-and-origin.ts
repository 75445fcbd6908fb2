import type { IncomingMessage } from 'node:http'
import type { RequestSource } from './connection-guard.ts'
import { forwardedForOf } from './local-client-detector.ts'

/** Returns what the connection guard needs to know about an HTTP request. */
export function requestSourceOf({ socket, headers }: IncomingMessage): RequestSource {
  return {
    peer: socket.remoteAddress ?? '',
    forwardedFor: forwardedForOf((name) => headers[name]?.toString()),
    realIp: headers['x-real-ip']?.toString(),
    origin: headers.origin,
    host: headers.host,
  }
}

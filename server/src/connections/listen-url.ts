import { isIP } from 'node:net'
import { webSocketPaths } from './websocket-paths.ts'

/** Where a server listens. */
export interface Listening {
  readonly port: number
  /** The option `path`, with or without slashes. */
  readonly path: string
  readonly tls: boolean
}

/** Returns the WebSocket URL of a server that listens at this IP address or host name. */
export function directUrl(host: string, { port, path, tls }: Listening): string {
  const name = isIP(host) === 6 ? `[${host}]` : host
  return `${tls ? 'wss' : 'ws'}://${name}:${port}${webSocketPaths(path)[0] ?? '/'}`
}

/**
 * Chooses the WebSocket implementation that listens on the players' port: `ws` or uWebSockets.js.
 *
 * uWebSockets.js is not the default, because it saves little CPU time, and speaks only HTTP/1.1. With it, each shard
 * needs its own port: `adoptSocket` cannot pass on the bytes that a supervisor has read.
 */
import type { Log } from '../log/log-line.ts'
import type { FrontName, Listener, ListenerOptions } from './listener.ts'
import { listenUws } from './uws-listener.ts'
import { type FoundUws, findUws } from './uws-module.ts'
import { listenWs } from './ws-listener.ts'

/** The releases are those of https://github.com/uNetworking/uWebSockets.js. Other releases support other versions of Node. */
const INSTALL_IT =
  'To install it with npm, for Node 26 on Linux with glibc 2.38 or newer, macOS or Windows: npm install --allow-git=all uNetworking/uWebSockets.js#v20.67.0'

/** If uWebSockets.js cannot be used, `ws` listens instead, and the log says why. Throws PORT_IN_USE. */
export async function listenOn(
  transport: 'auto' | FrontName,
  log: Log,
  options: ListenerOptions,
  find: () => Promise<FoundUws> = findUws,
): Promise<Listener> {
  // uWebSockets.js leaves HTTP/1.0 unanswered, which proxies speak by default. So it must be requested by name.
  if (transport !== 'uWebSockets.js') return listenWs(options)
  const found = await find()
  if (found.found) return listenUws(found.uws, options)
  const message = `${found.problem}. So players connect by ws, which needs more CPU time. ${INSTALL_IT}`
  log({ level: 'warn', event: 'transport-missing', message })
  return listenWs(options)
}

/** The game as a tool serves it: without anything that reaches beyond the process, or that a running server may hold. */
import type { ServeOptions } from '@tickmesh/server'
import { serverNeedsDatabase } from '@tickmesh/server/internal'
import { type GameModule, gamesOf } from './game-module.ts'

/** An option that is not listed here, such as a new one, never reaches a tool's server. */
const HARMLESS: ReadonlySet<string> = new Set<keyof ServeOptions>([
  'development',
  'frameAncestors',
  'graceMs',
  'limits',
  'logLevel',
  'maxInputWaitMs',
  'maxMemoryShare',
  'maxRewindMs',
  'maxRooms',
  'origins',
  'parkAfterMs',
  'path',
  'region',
  'roomIdleMs',
  'spectators',
  'syncTest',
  'transport',
  'trustedProxies',
])

export function isolated(module: GameModule): GameModule {
  const own = module.options
  const rules = gamesOf(module).map((one) => one.rules)
  const options: ServeOptions = {
    ...Object.fromEntries(Object.entries(own).filter(([name]) => HARMLESS.has(name))),
    ...(serverNeedsDatabase(rules, own) && { database: 'memory' }),
    // A chat filter may call a service.
    ...(own.lobby && { lobby: withoutChatFilter(own.lobby) }),
    // Without the author's UDP port and TURN servers.
    ...(own.webrtc && { webrtc: true }),
    keepMatches: false,
  }
  return { ...module, options, routes: undefined, onServer: undefined }
}

function withoutChatFilter(lobby: NonNullable<ServeOptions['lobby']>): NonNullable<ServeOptions['lobby']> {
  return typeof lobby === 'object' && lobby.queues !== undefined ? { queues: lobby.queues } : true
}

/** A game server that runs in the page, beside its players. Nothing leaves the page. */

import { type JoinOptions, joinOver, type Room, type SpectateOptions, spectateOver } from '@tickmesh/client'
import type { Rules, Room as ServerRoom } from '@tickmesh/server/rules'
import type { Game, Shape } from '@tickmesh/shared'
import { checkOptions } from '@tickmesh/shared/internal'
import { pageHost } from './browser-host.ts'
import { pageServer } from './in-browser-server.ts'
import type { LocalServerOptions } from './local-server-options.ts'

export interface LocalServer<S extends Shape> {
  /** The rooms of the first game, as its rules see them. */
  readonly rooms: ReadonlyMap<string, ServerRoom<S>>
  /** Joins a room, like `join` of `tickmesh/client`. */
  join(options?: JoinOptions<S>): Promise<Room<S>>
  /** Watches a room, like `spectate` of `tickmesh/client`. */
  spectate(options?: SpectateOptions<S>): Promise<Room<S>>
  /** Ends all rooms. Their players get the reason SERVER_STOPPING. */
  close(): void
}

/**
 * Runs a game's server in the browser, for local multiplayer in one tab. For one player, `playLocally` is shorter. The
 * game pauses while the tab is hidden.
 *
 *     const server = localServer(game, rules)
 *     const left = await server.join({ sample: readLeftKeys })
 *     const right = await server.join({ sample: readRightKeys })
 */
export function localServer<S extends Shape>(
  game: Game<S>,
  rules: Rules<S>,
  options: LocalServerOptions<S> = {},
): LocalServer<S> {
  checkOptions('localServer', options)
  const { rooms, prepare, connect, close } = pageServer(game, rules, options)
  const client = pageHost()
  return {
    get rooms() {
      return rooms() ?? new Map()
    },
    async join(options) {
      const usual = await prepare()
      return joinOver(game, connect(), client, { ...usual, ...options })
    },
    async spectate(options) {
      const usual = await prepare()
      return spectateOver(game, connect(), client, { ...usual, ...options })
    },
    close,
  }
}

/** `spectate`: watches a room without playing in it, some time behind the match. */
import type { Game, LobbyPlace, Shape } from '@tickmesh/shared'
import { checkOptions, type Link } from '@tickmesh/shared/internal'
import type { JoinOptions } from '../api/join-options.ts'
import type { Regions } from '../api/regions-api.ts'
import type { Room } from '../api/room.ts'
import { realHost } from '../browser/system-host.ts'
import type { ClientHost } from '../platform/client-host.ts'
import { SpectatorPrediction } from '../prediction/spectator-prediction.ts'
import { DEFAULT_TIMEOUT_MS } from '../room/join-handshake.ts'
import type { JoinedRoom } from '../room/joined-room.ts'
import { joinWithRetry } from '../session/rejoin.ts'
import { joinAnywhere, withPlace } from './join.ts'
import type { JoinOverOptions } from './join-custom-transport.ts'
import { joinOpenLink } from './join-open-link.ts'

export interface SpectateOptions<S extends Shape>
  extends Pick<
    JoinOptions<S>,
    | 'room'
    | 'region'
    | 'signal'
    | 'development'
    | 'wrapLink'
    | 'link'
    | 'preferWebRtc'
    | 'iceServers'
    | 'auth'
    | 'guest'
    | 'silenceMs'
    | 'retryMs'
    | 'onRetry'
  > {
  /**
   * How far behind the match to watch, in ms; 0 by default. The server's default settings allow 0 to 30,000. The delay
   * is rounded up to whole snapshots.
   */
  readonly delayMs?: number
  /**
   * Time limit for connecting and the first snapshot together, in ms. The default is 15,000 plus `delayMs`, because a
   * room that is younger than the delay has nothing to show yet.
   */
  readonly timeoutMs?: number
}

/**
 * Watches a room. The server must allow it (`spectators` of `serve`). `where` is as for `join`. With a list of
 * regions, the client watches in the nearest one that has the room. A place names its room itself, and a seat that it
 * reserves becomes free.
 *
 * The room is like a player's, with seat 0. `press` and `send` throw BAD_STATE. Everything that you see, events
 * included, happened `delayMs` ago. After the match has ended, you still see it to its end. Resolves once there is
 * something to draw. Rejects with a NetError, such as JOIN_REFUSED (no spectators allowed, or not with this delay) or
 * ROOM_NOT_FOUND.
 *
 *     const room = await spectate(game, '/tickmesh', { room: 'final', delayMs: 5_000 })
 *     room.onFrame((view) => draw(view))
 */
export async function spectate<S extends Shape>(
  game: Game<S>,
  where: string | Regions | LobbyPlace,
  options: SpectateOptions<S> = {},
): Promise<Room<S>> {
  checkOptions('spectate', options)
  return joinWithRetry(realHost(), withPlace(where, options), () => joinAnywhere(game, where, watching(options)))
}

/**
 * Like `spectate`, over a link that is already open. Attaches to the link at once, so that no message gets lost.
 * @internal
 */
export function spectateOver<S extends Shape>(
  game: Game<S>,
  link: Link,
  host: ClientHost,
  options: SpectateOptions<S> & Pick<JoinOverOptions<S>, 'redial'> = {},
): Promise<Room<S>> {
  checkOptions('spectateOver', options)
  return joinOpenLink(game, link, host, watching(options))
}

export function watching<S extends Shape>(options: SpectateOptions<S>) {
  const { delayMs = 0 } = options
  return {
    ...options,
    timeoutMs: options.timeoutMs ?? DEFAULT_TIMEOUT_MS + delayMs,
    spectate: {
      prediction: SpectatorPrediction,
      hello: (from?: JoinedRoom) => ({ spectate: delayMs, ...(from && back(from)) }),
    },
  }
}

/** With this, the server goes on where the spectator was, also if the room has moved. */
function back({ protocol: { messages, client } }: JoinedRoom): object {
  const { watched, heard } = messages
  return { watched: watched && [...watched, client.snapshots.newestTick], heard }
}

/** Joins over a link that the caller has opened: for `joinOver` and `spectateOver`. Clients that join at a URL drop this. */
import type { Game, Shape } from '@tickmesh/shared'
import type { Link } from '@tickmesh/shared/internal'
import type { Room } from '../api/room.ts'
import { TransportAdvisor } from '../connection/transport-advisor.ts'
import type { ClientHost } from '../platform/client-host.ts'
import {
  type ConnectionRoute,
  DEFAULT_TIMEOUT_MS,
  enterRoom,
  type HandshakeOptions,
  rejoinOptions,
} from '../room/join-handshake.ts'
import type { Redial } from '../session/reconnect-attempt.ts'
import { RoomFailoverAddresses } from '../session/room-failover-addresses.ts'

interface OwnLinkOptions<S extends Shape> extends HandshakeOptions<S> {
  /** Opens another link when the current one is lost. Without it, a lost link ends the room. */
  readonly redial?: Redial
  /** The addresses that the client tries when it reconnects. The list is empty by default. */
  readonly where?: RoomFailoverAddresses
}

const noRedial: Redial = () => Promise.reject(new Error('no `redial` function opens another link. Pass one.'))

export function joinOpenLink<S extends Shape>(
  game: Game<S>,
  link: Link,
  host: ClientHost,
  options: OwnLinkOptions<S>,
): Promise<Room<S>> {
  const loading = game.physics?.loading()
  if (loading !== undefined) return loading.then(() => joinOpenLink(game, link, host, options))
  const { redial = noRedial, where = new RoomFailoverAddresses(), timeoutMs = DEFAULT_TIMEOUT_MS } = options
  const { keeper = { secret: options.guest ?? '' } } = options
  const again: ConnectionRoute<S>['again'] = async (next, changes) => {
    const { signal = new AbortController().signal } = changes
    const link = await redial({ attempt: 0, better: false, url: where.url, signal })
    return joinOpenLink(next, link, host, rejoinOptions(options, changes))
  }
  const isOnlyLink = redial === noRedial
  return enterRoom(game, link, host, {
    ...options,
    Advisor: TransportAdvisor,
    keeper,
    redial,
    isOnlyLink,
    where,
    url: where.url,
    timeoutMs,
    again,
  })
}

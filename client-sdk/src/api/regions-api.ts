/** The client's API for regions. */
import type { LobbyPlace } from '@tickmesh/shared'

/**
 * The URL of each region, or the URLs of several of its shards. The names are those of the servers' option `region`.
 * Invite links that name no region lead to the first one.
 *
 *     const regions = { eu: 'wss://eu.game.example', us: 'wss://us.game.example' }
 */
export type Regions = NonNullable<LobbyPlace['regions']>

export function isPlace(where: string | Regions | LobbyPlace): where is LobbyPlace {
  return typeof where === 'object' && 'url' in where
}

/** In pages of a dev server, something else can answer `join` and `spectate`: see `replayOnJoin`. Builds have none of this. */
import type { Game, Shape } from '@tickmesh/shared'
import type { Room } from '../api/room.ts'
import type { HandshakeOptions } from './join-handshake.ts'

interface JoinOverride {
  /** If the page has several games, this chooses the game that `join` should be called with. */
  choose?: <One extends { readonly game: Game }>(games: readonly One[]) => Promise<One | undefined>
  join?: <S extends Shape>(game: Game<S>, options: HandshakeOptions<S>) => Promise<Room<S>>
}

export const joinOverride: JoinOverride = {}

/** What a session uses of its server, and the phases of a connection. No runtime code. */

import type { NetErrorCode } from '@tickmesh/shared'
import type { Limits } from '../connections/limits.ts'
import type { ProxyConnection, RoomDirectory } from '../connections/room-directory.ts'
import type { Log } from '../log/log-line.ts'
import type { Participant } from '../room/seats/connection-handler-api.ts'
import type { Admission } from './admission.ts'
import type { CrossRoomTravel } from './cross-room-travel.ts'
import type { HostedGames } from './hosted-games.ts'
import type { LobbyGateway } from './lobby-gateway.ts'
import type { PreMigrationInputs } from './pre-migration-inputs.ts'
import type { RoomKeeper } from './restart-persistence-api.ts'

export interface SessionHost {
  readonly keeper?: RoomKeeper | undefined
  readonly region?: string | undefined
  readonly games: HostedGames
  readonly travels: CrossRoomTravel
  readonly limits: Limits
  readonly log: Log
  readonly clock: { nowMs(): number }
  readonly admission: Admission
  /** On a shard of a cluster: the other shards and their rooms. */
  readonly directory: RoomDirectory | undefined
  /** Undefined if this server has no lobby. */
  readonly lobby: LobbyGateway | undefined
  readonly clockDrift?: { onReport(session: object): void; check(): void }
  /** The time that clients synchronize to, in ms. */
  serverMs(): number
  sessionEnded(session: object): void
  /** An error of the game or the server has kept a person out. */
  joinFailed(identity: unknown, address: string | undefined): void
  peerDropped(code: NetErrorCode): void
}

/** What the client does at the moment. Each phase has its own functions for messages. */
export type Phase =
  /** The client has not said who it is. */
  | { readonly name: 'new' }
  /** The client's hello is being checked. `abort` ends the check if the client disconnects. */
  | { readonly name: 'checked'; readonly abort: AbortController }
  /** The player waits for its room to move to this shard. Its inputs are kept. */
  | { readonly name: 'early'; readonly inputs: PreMigrationInputs }
  | { readonly name: 'playing'; readonly participant: Participant }
  /** Another shard runs the client's room, or the client is in the lobby. All further messages go to `proxy`. */
  | { readonly name: 'proxied'; readonly proxy: ProxyConnection }

/** How the host hands a client's connection over to the lobby. */
import { NetError, type NetErrorCode } from '@tickmesh/shared'
import type { Link, LobbyHello } from '@tickmesh/shared/internal'
import type { LobbyCredentials } from '../connections/lobby-credentials.ts'
import type { ProxyConnection } from '../connections/room-directory.ts'

/** Limits the guesses of a client's address at the codes of rooms and parties. */
export interface CodeLimit {
  /** Counts a code as wrong before it is looked up. Throws TOO_FAST if the address has tried too many. */
  ask(code: string): void
  /** Takes that back, because the room or party exists. */
  found(code: string): void
}

/** What the lobby can do with a client's connection. */
export interface LobbyConnection {
  /** The client's address, as the limits count it. */
  readonly address?: string
  readonly credentials?: LobbyCredentials | undefined
  readonly codes?: CodeLimit
  /** Drops the client because of a message that it sent. */
  refuse(code: NetErrorCode, message: string): void
  /** Closes the connection because the client asked to leave. */
  left(): void
  /** Throws TOO_MANY_CONNECTIONS if no shard has time for another player. */
  refuseIfFull?(): void
  /** Counts a room that the client creates against the limit of its address. Throws if it may create none. */
  opens(): void
  /** Call this after `opens` if the client has created no room after all. */
  opensNone(): void
  /** Closes the connection because its client has come back over another connection. */
  replaced(): void
}

/** Takes over the connections of clients that open the lobby. */
export interface LobbyGateway {
  enter(hello: LobbyHello, link: Link, identity: unknown, connection: LobbyConnection): ProxyConnection
}

export function noLobby(): NetError {
  const problem = 'this server has no lobby.'
  return new NetError('BAD_STATE', problem, 'Set the option `lobby: true` of the server, or join a room by its id.')
}

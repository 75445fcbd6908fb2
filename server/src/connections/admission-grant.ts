/** The result of checking a client's hello: who the client is, and where its room runs. */
import type { LobbyCredentials } from './lobby-credentials.ts'
import type { RemoteRoom } from './room-directory.ts'
import type { Ticket } from './tickets.ts'

export interface AdmissionGrant {
  /** The room for which the client has passed the check. A newcomer enters no other. */
  readonly room?: string
  readonly identity?: unknown
  /** The guest secret that the client should keep. */
  readonly guest?: string | undefined
  /** Set if no database knows the guest. Its client gets `secret` with the welcome, and keeps it. */
  readonly localGuest?: { readonly id: string; readonly secret: string }
  readonly ticket?: Ticket
  /** Set for a client of the lobby, if the server has `authenticate`. */
  readonly credentials?: LobbyCredentials
  /** True for a bot of this process. It gives its seat to a person if the room is full. */
  readonly isBot?: boolean
  readonly botIndex?: number | undefined
  /** True if the client would create no room, but its room sleeps in the database. */
  readonly wakes?: boolean
  /** Set if another shard runs the client's room. The client gets no seat on this shard then. */
  readonly elsewhere?: RemoteRoom
  /** When the hello of a returning player arrived, if it then had to wait for its room. */
  readonly askedMs?: number
}

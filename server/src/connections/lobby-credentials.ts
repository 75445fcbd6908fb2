import type { Identity } from '../store/account-resolver.ts'

/** What `authenticate` got when a client entered the lobby. Quick match asks with it again, for each room that it tries. */
export interface LobbyCredentials {
  readonly auth: string | undefined
  readonly address: string
  /** Only with the option `logins`. */
  readonly identity?: Identity
}

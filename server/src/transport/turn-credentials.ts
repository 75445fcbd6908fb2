/** Credentials for TURN servers that share a secret with the game server, as coturn does with `use-auth-secret`. */
import { createHmac } from 'node:crypto'
import { NetError } from '@tickmesh/shared'
import { checkOptions, type IceServer } from '@tickmesh/shared/internal'

export interface TurnCredentialsOptions {
  /** The secret that the TURN server knows, too: `static-auth-secret` of coturn. */
  readonly secret: string
  /** Such as `['turn:turn.example.com:3478', 'turns:turn.example.com:5349?transport=tcp']`. */
  readonly urls: string | readonly string[]
  /** How long players may begin to use them, in seconds; 3,600 by default. Running connections continue. */
  readonly ttlSeconds?: number
  /** Tells the players apart in the log of the TURN server. */
  readonly user?: string
}

const DEFAULT_TTL_SECONDS = 3_600

/**
 * Returns credentials for the option `iceServers`. The user name is the time at which they expire, and the password is
 * its signature. Give them only to your players, because anyone who has them can relay any traffic through your TURN
 * server.
 */
export function turnCredentials(options: TurnCredentialsOptions, nowMs: number = Date.now()): readonly IceServer[] {
  checkOptions('turnCredentials', options)
  const { secret, urls, ttlSeconds = DEFAULT_TTL_SECONDS, user } = options
  if (secret === '') {
    const remedy = 'Set it to the same value as static-auth-secret of your TURN server.'
    throw new NetError('BAD_ARGUMENT', 'the secret for TURN credentials is empty.', remedy)
  }
  if (!(ttlSeconds > 0)) {
    throw new NetError('BAD_ARGUMENT', `ttlSeconds is ${ttlSeconds}.`, 'Use a number of seconds above 0.')
  }
  const expires = Math.floor(nowMs / 1_000 + ttlSeconds)
  const username = user === undefined ? `${expires}` : `${expires}:${user}`
  const credential = createHmac('sha1', secret).update(username).digest('base64')
  return [{ urls, username, credential }]
}

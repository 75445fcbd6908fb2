/**
 * One log line of the server. It never contains secrets, such as tickets or resume tokens, or raw bytes from a client.
 */
export interface LogLine {
  readonly level: 'info' | 'warn' | 'error'
  /** A short, stable name for filters, such as `room-failed` or `peer-dropped`. */
  readonly event: string
  readonly message: string
  /** The error code, if there is one, such as `TOO_FAST`. */
  readonly code?: string
  readonly room?: string
  readonly player?: string
  /** The game's function that has thrown an error, such as `rules.onTick` or `entities.hero.step`. */
  readonly call?: string
  /** How many more log lines with the same event and code were suppressed. */
  readonly heldBack?: number
  /** The WebSocket implementation. Only in the line `listening`. */
  readonly transport?: string
  /** The port that the server listens on. Only in the line `listening`. */
  readonly port?: number
  /** Whether the server uses TLS itself. Only in the line `listening`. */
  readonly tls?: boolean
  /** The stack trace, if the line reports an error. */
  readonly stack?: string
  /**
   * What was thrown, for an error tracker. No secrets are removed from it, so it is not enumerable: a spread and
   * `JSON.stringify` leave it out. Lines about authentication and logins never have it.
   */
  readonly error?: Error
}

export type Log = (line: LogLine) => void

export function withError(line: LogLine, error: Error | undefined): LogLine {
  return error === undefined ? line : Object.defineProperty(line, 'error', { value: error })
}

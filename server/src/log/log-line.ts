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
}

export type Log = (line: LogLine) => void

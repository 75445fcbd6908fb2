/** Sends at most two chat lines a second, as the lobby accepts. The others wait, also while it is not connected. */
import { NetError } from '@tickmesh/shared'
import { parseLobbyClientMessage } from '@tickmesh/shared/internal'
import type { ClientHost } from '../platform/client-host.ts'

/** Slightly less than the lobby accepts, because lines may arrive closer together than they were sent. */
const AT_ONCE = 5
const EVERY_MS = 550
const MAX_WAITING = 100

export class ChatSendQueue {
  readonly #host: Pick<ClientHost, 'now' | 'at'>
  /** Sends a message, and returns false if there is no connection. */
  readonly #send: (message: object) => boolean
  readonly #waiting: object[] = []
  /** When all lines so far would have been sent, if one line were sent each `EVERY_MS`. */
  #busyUntilMs = Number.NEGATIVE_INFINITY
  #cancel = () => {}

  constructor(host: Pick<ClientHost, 'now' | 'at'>, send: (message: object) => boolean) {
    this.#host = host
    this.#send = send
  }

  /** Throws BAD_ARGUMENT for a line that the lobby would not accept, and TOO_FAST if too many wait. */
  say(channel: string, text: string): void {
    const message = { t: 'say', channel, text }
    const parsed = parseLobbyClientMessage(message)
    if (!parsed.ok) throw new NetError('BAD_ARGUMENT', `invalid chat line: ${parsed.problem}.`, '')
    if (this.#waiting.length >= MAX_WAITING)
      throw new NetError('TOO_FAST', `${MAX_WAITING} chat lines wait already.`, 'Send fewer.')
    this.#waiting.push(message)
    this.flush()
  }

  /** Sends what waits, as far as the pace allows. Call this when the lobby is connected. */
  flush(): void {
    this.#cancel()
    const nowMs = this.#host.now()
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      const dueMs = this.#busyUntilMs - (AT_ONCE - 1) * EVERY_MS
      if (dueMs > nowMs) {
        this.#cancel = this.#host.at(dueMs, () => this.flush())
        return
      }
      if (!this.#send(next)) return
      this.#waiting.shift()
      this.#busyUntilMs = Math.max(this.#busyUntilMs, nowMs) + EVERY_MS
    }
  }

  stop(): void {
    this.#cancel()
  }
}

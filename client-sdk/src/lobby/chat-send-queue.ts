/**
 * Sends at most two chat lines a second, as the lobby accepts. A line is kept until the lobby confirms it, and sent again
 * on the next connection. The lobby recognises it by its number.
 */
import { NetError } from '@tickmesh/shared'
import { parseLobbyClientMessage } from '@tickmesh/shared/internal'
import type { ClientHost } from '../platform/client-host.ts'

/** Slightly less than the lobby accepts. */
const AT_ONCE = 5
const EVERY_MS = 550
const MAX_WAITING = 100

type Host = Pick<ClientHost, 'now' | 'at' | 'random'>

export class ChatSendQueue {
  readonly #host: Host
  /** Sends a message, and returns false if there is no connection. */
  readonly #send: (message: object) => boolean
  readonly #unconfirmed: { readonly n: number }[] = []
  /** How many of those were sent on this connection. */
  #sent = 0
  #lastNumber: number | undefined
  /** When all confirmed lines would have arrived, if one line arrived each `EVERY_MS`. */
  #busyUntilMs = Number.NEGATIVE_INFINITY
  #cancel = () => {}

  constructor(host: Host, send: (message: object) => boolean) {
    this.#host = host
    this.#send = send
  }

  /** Throws BAD_ARGUMENT for a line that the lobby would not accept, and TOO_FAST if too many wait. */
  say(channel: string, text: string): void {
    // A reloaded page keeps its id in the lobby, and must not repeat the numbers of the page before it.
    this.#lastNumber ??= Math.floor(this.#host.random() * 2 ** 31)
    const message = { t: 'say', channel, text, n: ++this.#lastNumber }
    const parsed = parseLobbyClientMessage(message)
    if (!parsed.ok) throw new NetError('BAD_ARGUMENT', `invalid chat line: ${parsed.problem}.`, '')
    if (this.#unconfirmed.length >= MAX_WAITING)
      throw new NetError('TOO_FAST', `${MAX_WAITING} chat lines wait already.`, 'Send fewer.')
    this.#unconfirmed.push(message)
    this.#flush()
  }

  connected(): void {
    this.#sent = 0
    this.#flush()
  }

  /** The lobby has published or refused this line. */
  confirmed(n: number): void {
    const index = this.#unconfirmed.findIndex((line) => line.n === n)
    if (index < 0 || index >= this.#sent) return
    this.#unconfirmed.splice(index, 1)
    this.#sent--
    this.#busyUntilMs = Math.max(this.#busyUntilMs, this.#host.now()) + EVERY_MS
    this.#flush()
  }

  stop(): void {
    this.#cancel()
  }

  /** The lines on their way may all arrive at once, as after a stall. So they count as if they arrived now. */
  #flush(): void {
    this.#cancel()
    while (this.#sent < AT_ONCE) {
      const next = this.#unconfirmed[this.#sent]
      if (next === undefined) return
      const dueMs = this.#busyUntilMs - (AT_ONCE - 1 - this.#sent) * EVERY_MS
      if (dueMs > this.#host.now()) {
        this.#cancel = this.#host.at(dueMs, () => this.#flush())
        return
      }
      if (!this.#send(next)) return
      this.#sent++
    }
  }
}

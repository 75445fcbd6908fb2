/** One connection to a shard's lobby. Sends the hello at once, and reports to its owner when the connection ends. */
import { type CloseReason, NetError } from '@tickmesh/shared'
import {
  CONTROL,
  decodeControl,
  type Lane,
  type Link,
  type LinkReceiver,
  type LobbyServerMessage,
  packControl,
  parseLobbyClientMessage,
  parseLobbyServerMessage,
  parseServerMessage,
  SERVER_CONTROL_LIMITS,
} from '@tickmesh/shared/internal'

export interface LobbyConnectionOwner {
  onMessage(message: LobbyServerMessage): void
  onEnd(connection: LobbyConnection, reason: CloseReason): void
}

export class LobbyConnection implements LinkReceiver {
  readonly #link: Link
  readonly #owner: LobbyConnectionOwner
  /** Set to true by every message. */
  heard = false
  /** True if the server has asked the client to stay away until the player's next input. */
  isParked = false
  #ended = false
  /** The reason that the server gave before it closed the link. */
  #reason: CloseReason | undefined

  constructor(link: Link, owner: LobbyConnectionOwner, hello: object) {
    this.#link = link
    this.#owner = owner
    link.attach(this)
    link.send('reliable', packControl(hello))
  }

  /** Throws BAD_ARGUMENT if the message is invalid, because the shard would close the connection. */
  send(message: object): void {
    const parsed = parseLobbyClientMessage(message)
    if (!parsed.ok) throw new NetError('BAD_ARGUMENT', `invalid lobby request: ${parsed.problem}.`, '')
    if (!this.#ended) this.#link.send('reliable', packControl(message))
  }

  onMessage(_lane: Lane, bytes: Uint8Array): void {
    if (this.#ended) return
    this.heard = true
    const decoded = bytes[0] === CONTROL ? decodeControl(bytes.subarray(1), SERVER_CONTROL_LIMITS) : undefined
    if (decoded?.ok !== true)
      return this.drop({
        code: 'MALFORMED',
        message: 'the lobby sent a message that cannot be decoded. Reload the page.',
      })
    const parsed = parseLobbyServerMessage(decoded.value)
    if (parsed.ok) return this.#owner.onMessage(parsed.message)
    // The message is not about the lobby. `refused` and `bye` say why the server closes the link. Other messages may
    // come from newer servers and are ignored.
    const other = parseServerMessage(decoded.value)
    if (other.ok && (other.message.t === 'refused' || other.message.t === 'bye')) {
      const { code, message } = other.message
      this.isParked = other.message.t === 'bye' && other.message.parked === true
      this.#reason = { code: this.isParked ? 'CONNECTION_LOST' : code, message }
    }
  }

  onClose(reason: CloseReason): void {
    if (this.#ended) return
    this.#ended = true
    this.#owner.onEnd(this, this.#reason ?? reason)
  }

  drop(reason: CloseReason): void {
    if (this.#ended) return
    this.#link.close(reason)
    this.onClose(reason)
  }
}

/**
 * The server's connection to a bot, for control messages only. They arrive at once in both directions, so a bot's
 * attributes and messages keep up with its view even if several ticks run in a row.
 */
import { readServerMessage } from '@tickmesh/client/internal'
import type { CloseReason } from '@tickmesh/shared'
import {
  type Lane,
  type Link,
  type LinkReceiver,
  type Scheduler,
  type ServerMessage,
  VIEW,
} from '@tickmesh/shared/internal'

interface BotEnd {
  /** Runs in the middle of the server's code, so it must not answer. */
  onMessage(message: ServerMessage): void
  onView(bytes: Uint8Array): void
  onClose(reason: CloseReason): void
}

export class BotLink implements Link {
  readonly ordered = true
  readonly bufferedBytes = 0
  isOpen = true
  readonly #scheduler: Scheduler
  readonly #bot: BotEnd
  #server: LinkReceiver | undefined

  constructor(scheduler: Scheduler, bot: BotEnd) {
    this.#scheduler = scheduler
    this.#bot = bot
  }

  attach(server: LinkReceiver): void {
    this.#server = server
  }

  send(_lane: Lane, bytes: Uint8Array): void {
    if (!this.isOpen) return
    if (bytes[0] === VIEW) return this.#bot.onView(bytes)
    const message = readServerMessage(bytes)
    if (message !== undefined) this.#bot.onMessage(message)
  }

  sendToServer(bytes: Uint8Array): void {
    if (this.isOpen) this.#server?.onMessage('reliable', bytes)
  }

  close(reason: CloseReason): void {
    if (!this.isOpen) return
    this.isOpen = false
    // `onClose` must not run while the server is calling the link.
    this.#scheduler.at(this.#scheduler.now(), () => {
      this.#server?.onClose(reason)
      this.#bot.onClose(reason)
    })
  }
}

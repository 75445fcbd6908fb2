/** Ends a room. If the player leaves, the server still gets its last messages. If the match ends, the page sees the end. */
import type { CloseReason } from '@tickmesh/shared'
import { OneShotListeners } from '../api/listeners.ts'
import type { ClientHost } from '../platform/client-host.ts'
import type { RoomClient } from '../play/room-client.ts'
import type { Outbox } from './outbox.ts'
import type { RoomLoop } from './room-loop.ts'
import type { Session } from './session.ts'

/** How long a client that left tries to send its last messages. */
const FAREWELL_MS = 5_000
const LAST_MESSAGES_MS = 20
const LEFT: CloseReason = { code: 'LEFT', message: 'the player left' }

export class RoomShutdown {
  readonly listeners = new OneShotListeners<[reason: CloseReason]>()
  /** True once the server has said why it ends the connection. */
  saidBye = false
  readonly #client: RoomClient
  readonly #host: ClientHost
  readonly #session: Session
  readonly #outbox: Outbox
  readonly #loop: RoomLoop
  /** Why the room has ended, while the screen still shows its last moment. */
  #over: CloseReason | undefined
  #left: Promise<void> = Promise.resolve()
  #resolveLeft = () => {}
  #cancelFarewell = () => {}

  constructor(client: RoomClient, host: ClientHost, session: Session, outbox: Outbox, loop: RoomLoop) {
    this.#client = client
    this.#host = host
    this.#session = session
    this.#outbox = outbox
    this.#loop = loop
  }

  /** Resolves when the link is closed. */
  leave(): Promise<void> {
    if (this.#over !== undefined) this.end(LEFT)
    if (!this.#loop.open) return this.#left
    this.#left = new Promise((resolve) => {
      this.#resolveLeft = resolve
    })
    this.#loop.stop()
    this.#client.sender.flush(this.#host.now())
    this.#sayLast(this.#host.now() + FAREWELL_MS)
    this.listeners.call(LEFT)
    return this.#left
  }

  /** For the page, the room has ended. But the server should get what the player sent before it left. */
  #sayLast(untilMs: number): void {
    const nowMs = this.#host.now()
    const outbox = this.#outbox
    outbox.flush()
    if (outbox.kept.isOwing(this.#session.isLinked) && nowMs < untilMs) {
      this.#cancelFarewell = this.#host.at(nowMs + LAST_MESSAGES_MS, () => this.#sayLast(untilMs))
      return void this.#session.watch(nowMs)
    }
    outbox.flushAll()
    outbox.control({ t: 'leave' })
    this.#disconnect(LEFT)
  }

  end(cause: CloseReason): void {
    const loop = this.#loop
    loop.wake()
    if (loop.open && this.saidBye && this.#over === undefined) {
      this.#over = cause
      this.#session.close(cause)
      const nowMs = this.#host.now()
      const restMs = this.#client.finish(nowMs)
      if (restMs === 0) return this.#showEnd()
      this.#host.at(nowMs + restMs, () => this.#showEnd())
      return
    }
    const reason = this.#over ?? cause
    const wasOpen = loop.open
    if (wasOpen) loop.stop()
    this.#disconnect(reason)
    if (wasOpen) this.listeners.call(reason)
  }

  /** Draws the last moment of the match, and plays its last events, also in a hidden page. Then the room ends. */
  #showEnd(): void {
    this.#client.display.playback.skipToEnd()
    try {
      this.#loop.draw()
    } finally {
      // If the game's code throws, the error reaches the page, and the room ends all the same.
      this.end(LEFT)
    }
  }

  #disconnect(reason: CloseReason): void {
    this.#cancelFarewell()
    this.#session.close(reason)
    this.#resolveLeft()
  }
}

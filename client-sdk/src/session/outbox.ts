/** Sends a room's reliable messages to the server: control messages at once, and the game's when the server is ready. */
import { BEAT, packControl, shortened } from '@tickmesh/shared/internal'
import type { NetcodeCounters } from '../connection/netcode-counters.ts'
import type { Welcome } from './handshake.ts'
import { ReliableSendQueue } from './reliable-send-queue.ts'
import type { Session } from './session.ts'

export class Outbox {
  /** The game's messages. */
  readonly kept: ReliableSendQueue
  readonly #session: Session
  readonly #counts: NetcodeCounters

  constructor(session: Session, counts: NetcodeCounters, welcome: Welcome) {
    this.#session = session
    this.#counts = counts
    this.kept = new ReliableSendQueue(welcome.heard, welcome.ahead)
  }

  control(message: object): void {
    this.#send(packControl(message))
  }

  /** Sends as many of the game's messages as the server is ready for. */
  flush(): void {
    if (this.#session.isLinked) for (const bytes of this.kept.take()) this.#send(bytes)
  }

  /** Sends all messages that wait, because the page may end now. */
  flushAll(): void {
    if (this.#session.isLinked) for (const bytes of this.kept.takeAll()) this.#send(bytes)
  }

  /** Answers a heartbeat. */
  beat(): void {
    this.#send(Uint8Array.of(BEAT))
  }

  #send(long: Uint8Array): void {
    const bytes = this.#session.beatMs === undefined ? long : shortened(long)
    this.#counts.controlOut += bytes.length
    this.#session.link.send('reliable', bytes)
  }
}

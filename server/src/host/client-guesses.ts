/** Counts the codes that one client asks for against the limit of its address (code-guesses.ts). */
import type { HelloMessage } from '@tickmesh/shared/internal'
import type { TooManyGuesses } from '../connections/code-guesses.ts'
import { DEFAULT_ROOM } from './default-room.ts'
import type { CodeLimit } from './lobby-gateway.ts'
import type { PeerInfo } from './peer-info.ts'
import type { SessionHost } from './session-state.ts'

type Host = Pick<SessionHost, 'admission' | 'clock' | 'directory'>

export class ClientGuesses implements CodeLimit {
  readonly #info: PeerInfo
  readonly #host: Host

  constructor(info: PeerInfo, host: Host) {
    this.#info = info
    this.#host = host
  }

  ask(code: string): void {
    const refusal = this.#pay(code)
    if (refusal !== undefined) this.#refuse(refusal)
  }

  found(code: string): void {
    this.#info.budget?.codes.found(code, this.#host.clock.nowMs())
  }

  /**
   * Like `ask`, for the room of a hello. A client with a valid resume token or ticket for that room does not guess, and
   * is never refused. Returns a promise only while it checks a ticket.
   */
  askForRoom(hello: HelloMessage): Promise<void> | undefined {
    const { admission } = this.#host
    const { room = DEFAULT_ROOM, resume, ticket } = hello
    if (room === DEFAULT_ROOM) return undefined
    const hasSeat = resume !== undefined && admission.resumeTokens.roomOf(resume) === room
    const refusal = hasSeat ? undefined : this.#pay(room)
    if (refusal === undefined) return void this.foundIfHere(hello)
    // A player whose room is about to resume here must ask again before its grace period ends.
    if (resume !== undefined) refusal.retryAfterMs = undefined
    if (ticket === undefined) this.#refuse(refusal)
    return admission.checks.checkTicket(ticket, room).then(
      () => {},
      () => this.#refuse(refusal),
    )
  }

  foundIfHere(hello: HelloMessage): void {
    const room = this.#host.admission.roomOf(hello, {})
    if (room !== undefined) this.found(room.id)
  }

  #pay(code: string): TooManyGuesses | undefined {
    const { clock, directory } = this.#host
    return this.#info.budget?.codes.ask(code, directory?.shardCount?.() ?? 1, clock.nowMs())
  }

  #refuse(refusal: TooManyGuesses): never {
    this.#info.guessRefused?.()
    throw refusal
  }
}

/**
 * Parks all clients when none has done anything for a long time, so that forgotten tabs let the server sleep. A parked
 * client is disconnected, and reconnects at its next input. While any client is active, the server stays awake anyway.
 * So spectators and players who wait for their turn stay connected.
 */
import type { CloseReason } from '@tickmesh/shared'
import type { ProxyConnection } from '../connections/room-directory.ts'
import type { Log } from '../log/log-line.ts'
import type { Participant } from '../room/seats/connection-handler-api.ts'

/** What parking uses of a client's session. */
interface Session {
  readonly closing: boolean
  readonly info: { readonly isBot?: boolean }
  readonly phase:
    | { readonly name: 'playing'; readonly participant: Participant }
    | { readonly name: 'proxied'; readonly proxy: ProxyConnection }
    | { readonly name: 'new' | 'checked' | 'early' }
  park(reason: CloseReason): void
}

/** With this code, a player keeps its seat for the grace period. */
const PARKED: CloseReason = {
  code: 'CONNECTION_LOST',
  message: 'You were disconnected after a long time without input.',
}

export class ClientParking {
  /** 0 means never. Undefined means the same, but lets a server that may sleep set its default. */
  afterMs: number | undefined
  /** How many checks have found an active client. The shards of one machine report it to their supervisor. */
  activeChecks = 0
  /** Whether `seats` leaves this room out. */
  ignoresRoom = (_id: string): boolean => false
  readonly #log: Log
  #quietSinceMs: number | undefined
  #parked: Pick<Participant, 'player' | 'roomId'>[] = []

  constructor(afterMs: number | undefined, log: Log) {
    this.afterMs = afterMs
    this.#log = log
  }

  /** How many seats are kept for parked players. */
  get seats(): number {
    return this.#parked.filter(({ player, roomId }) => player.seated && !this.ignoresRoom(roomId)).length
  }

  /** Restarts the wait, as when a client of another shard is active. */
  postpone(): void {
    this.#quietSinceMs = undefined
  }

  /** Call this regularly while there are sessions. */
  check(sessions: Iterable<Session>, nowMs: number): void {
    if (!this.afterMs) return
    if (this.#parked.length > 0)
      this.#parked = this.#parked.filter(({ player }) => player.seated && !player.connection.isOpen)
    let clients = 0
    let isActive = false
    for (const session of sessions) {
      const activity = activityOf(session)
      if (activity === undefined) continue
      clients++
      isActive ||= activity.hasActed
      activity.hasActed = false
    }
    if (isActive) this.activeChecks++
    if (isActive || clients === 0) return this.postpone()
    this.#quietSinceMs ??= nowMs
    if (nowMs - this.#quietSinceMs < this.afterMs) return
    const message = `no client has done anything for ${this.afterMs} ms, so all ${clients} are disconnected until their next input (--park-after-ms).`
    this.#log({ level: 'info', event: 'clients-parked', message })
    this.postpone()
    for (const session of sessions) if (activityOf(session) !== undefined) this.#park(session)
  }

  #park(session: Session): void {
    const { phase } = session
    if (phase.name === 'playing' && phase.participant.player.seat > 0) this.#parked.push(phase.participant)
    session.park(PARKED)
  }
}

/** Undefined for bots, for clients that enter or leave, and for those whose room runs on another shard, which parks them. */
function activityOf({ phase, info, closing }: Session): { hasActed: boolean } | undefined {
  if (closing || info.isBot === true) return undefined
  if (phase.name === 'proxied') return phase.proxy.activity
  return phase.name === 'playing' && !phase.participant.ended ? phase.participant.player.input.idle : undefined
}

/**
 * Decides when an unused server may exit, on a host that starts it again for the next request. The host's proxy cannot
 * decide that, because it sees neither WebRTC nor unfinished work.
 */

import type { Saves } from '../features/saves/saves.ts'
import type { ClientParking } from '../host/client-parking.ts'
import type { RoomHost } from '../host/room-host.ts'

/** The default of `parkAfterMs` is this multiple of `ops.sleepAfterMs`. */
const PARK_AFTER_DELAYS = 3

export interface IdleServer {
  readonly host: Pick<RoomHost, 'stats' | 'runner' | 'bots'>
  readonly parking?: ClientParking
  /** Whether the next server resumes the matches, so that a drain need not wait for them. */
  readonly keepsMatches?: boolean
  readonly outboxFile?: Pick<Saves['outbox'], 'isBusy'> | undefined
  readonly saves?: Pick<Saves, 'unsavedRooms' | 'database' | 'outbox'> | undefined
}

export class IdleShutdownMonitor {
  readonly #server: IdleServer
  readonly #afterMs: number
  #usedMs: number | undefined

  constructor(server: IdleServer, afterMs: number) {
    this.#server = server
    this.#afterMs = afterMs
    const { parking, host } = server
    if (parking === undefined) return
    parking.afterMs ??= PARK_AFTER_DELAYS * afterMs
    parking.ignoresRoom = (id) => host.runner.rooms.get(id)?.closePolicy.isOnlyForTimers === true
  }

  /** Call this for each request and connection, except health checks and metrics. */
  visited(): void {
    this.#usedMs = undefined
  }

  /** Call this regularly. */
  maySleep(nowMs: number): boolean {
    const { host, keepsMatches, parking } = this.#server
    const wouldLoseSeats = keepsMatches !== true && host.bots.seatsOfPeople > (parking?.seats ?? 0)
    if (this.#usedMs === undefined || host.stats.connections > 0 || wouldLoseSeats) this.#usedMs = nowMs
    // Work does not restart the wait. Otherwise a room in which only bots play could keep the server up for ever.
    return nowMs - this.#usedMs >= this.#afterMs && !this.#hasWork()
  }

  #hasWork(): boolean {
    const { host, saves, outboxFile } = this.#server
    const { rooms, unfinished } = host.runner
    // The shutdown saves, but would give up on a database that is away.
    if (saves?.database.problem !== undefined && rooms.size + saves.unsavedRooms > 0) return true
    if (!unfinished.isEmpty || saves?.outbox.isBusy === true || outboxFile?.isBusy === true) return true
    return [...rooms.values()].some(({ parts, lifecycle }) => parts.effects.size + lifecycle.calls.running > 0)
  }
}

/** Removes banned clients who are inside already: players, kept seats, spectators and visitors of the lobby. */
import type { Bans } from '../connections/bans.ts'
import type { ServerRoom } from '../room/room.ts'
import type { StoredBans } from '../store/stored-bans.ts'
import type { Session } from './session.ts'

export class BanSweep {
  readonly #bans: Bans
  readonly #sessions: Iterable<Session>
  readonly #rooms: ReadonlyMap<string, ServerRoom>
  #swept: ReadonlySet<string> | undefined

  constructor(bans: Bans, sessions: Iterable<Session>, rooms: ReadonlyMap<string, ServerRoom>) {
    this.#bans = bans
    this.#sessions = sessions
    this.#rooms = rooms
  }

  get stored(): StoredBans | undefined {
    return this.#bans.stored
  }

  /** Puts the bans of a database in force. */
  follow(stored: StoredBans): void {
    this.#bans.stored = stored
    stored.onChange = () => this.#sweep()
  }

  /** A room from another shard may have players who were banned on its way. The next `check` removes them. */
  roomArrives(): void {
    this.#swept = undefined
  }

  /** Call this often, because the lobby does not report changes of its bans. */
  check(): void {
    if (this.#bans.ofLobby !== this.#swept) this.#sweep()
  }

  #sweep(): void {
    const bans = this.#bans
    this.#swept = bans.ofLobby
    if (bans.isEmpty) return
    for (const { seats, time } of this.#rooms.values())
      for (const { who, connection } of seats.players) {
        const reason = bans.against(who.identity) ?? bans.against(connection.client.address)
        if (reason === undefined) continue
        time.handle.rouse()
        connection.end(reason)
      }
    for (const session of this.#sessions) {
      const reason = bans.against(session.identity) ?? bans.against(session.info.address)
      if (reason !== undefined) session.drop(session.isEntering ? 'JOIN_REFUSED' : reason.code, reason.message)
    }
  }
}

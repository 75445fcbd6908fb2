/**
 * The players and attributes of a replay as a room has them, and the seat that counts as the page's own. A replay changes
 * its attributes in place. In a room, each change makes a new object, and what has not changed stays the same one.
 */
import { NetError, type Replay, type Seat } from '@tickmesh/shared'
import { Listeners } from '../api/listeners.ts'
import type { RoomPlayer } from '../api/room.ts'
import { frozen, readOnlyMap } from '../platform/read-only.ts'
import { shareUnchanged } from '../platform/structural-sharing.ts'

export class RecordedPlayers {
  readonly listeners = new Listeners<[]>()
  readonly playerListeners = new Listeners<[]>()
  attributes: Readonly<Record<string, unknown>> = frozen({})
  players: ReadonlyMap<Seat, RoomPlayer> = readOnlyMap([])
  seat: Seat = 0
  readonly #replay: Replay
  #wanted: Seat = 0
  #seenChanges = -1

  constructor(replay: Replay, seat: Seat) {
    this.#replay = replay
    this.update()
    this.follow(seat)
  }

  follow(seat: Seat): void {
    const { maxPlayers } = this.#replay.journal.game
    if (!Number.isInteger(seat) || seat < 0 || seat > maxPlayers) {
      const problem = `the seat is ${seat}, but the game has the seats 1 to ${maxPlayers}.`
      throw new NetError('BAD_ARGUMENT', problem, 'Pass one of them, or 0 for a spectator.')
    }
    this.#wanted = seat
    if (!this.#chooseSeat()) return
    // Pages mark their own player in lists, and React renders a list again only for a new map.
    this.players = readOnlyMap(this.players)
    this.listeners.call()
  }

  /** Call this when the replay has moved. */
  update(): void {
    const replay = this.#replay
    if (this.#seenChanges === replay.attributeChanges) return
    this.#seenChanges = replay.attributeChanges
    const { attributes, players } = this
    const now = [...replay.players.values()].map(({ seat, id, attributes }) =>
      shareUnchanged(players.get(seat), { seat, id, connected: true, attributes: structuredClone(attributes) }),
    )
    const cameOrLeft = now.length !== players.size || now.some(({ seat, id }) => players.get(seat)?.id !== id)
    if (cameOrLeft || now.some((player) => players.get(player.seat) !== player))
      this.players = readOnlyMap(now.map((player) => [player.seat, frozen(player)]))
    this.attributes = frozen(shareUnchanged(attributes, structuredClone(replay.attributes)))
    this.#chooseSeat()
    if (this.players !== players || this.attributes !== attributes) this.listeners.call()
    if (cameOrLeft) this.playerListeners.call()
  }

  /** Returns true if the seat has changed. */
  #chooseSeat(): boolean {
    const before = this.seat
    const [first = this.#wanted] = this.players.keys()
    this.seat = this.#wanted === 0 || this.players.has(this.#wanted) ? this.#wanted : first
    return this.seat !== before
  }
}

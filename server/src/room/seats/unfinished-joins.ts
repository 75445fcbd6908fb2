/** Calls `onLeave` in a resumed room for each `async` `onJoin` that had committed a change when it was interrupted. */
import type { CloseReason } from '@tickmesh/shared'
import type { Log } from '../../log/log-line.ts'
import type { Match } from '../match/match.ts'
import { isPresent } from '../match/seat-presence.ts'
import { newSession } from '../players/session-state.ts'
import type { ResumeContext, StateNote, StateOwner } from '../state/replicated-state-api.ts'
import { ReplicatedTable } from '../state/replicated-table.ts'
import { whoIs } from './replicated-player-sessions.ts'
import type { Seats } from './seats.ts'
import { UNFINISHED_JOINS } from './unfinished-joins-state.ts'

interface UnfinishedJoinsParts {
  readonly match: Match
  readonly seats: Seats
  readonly log: Log
}

const INTERRUPTED: CloseReason = { code: 'ROOM_LOST', message: 'The room was interrupted during this join.' }

export class UnfinishedJoins implements StateOwner {
  readonly state = UNFINISHED_JOINS
  readonly #table = new ReplicatedTable(UNFINISHED_JOINS)
  readonly #parts: UnfinishedJoinsParts

  constructor(parts: UnfinishedJoinsParts) {
    this.#parts = parts
  }

  /** The table changes only at the end of a tick, as the copy's characters do. */
  note(notes: StateNote[], which: 'all' | 'changes'): void {
    if (which === 'changes' && this.#table.size + this.#parts.seats.pendingJoins.size > 0) this.#update()
    this.#table.note(notes, which)
  }

  #update(): void {
    const { match, seats, log } = this.#parts
    const joining = match.isOver ? [] : seats.pendingJoins.players
    const unfinished = joining.filter((player) => seats.pendingJoins.owesLeave(player))
    for (const { seat, who } of this.#table.values())
      if (!unfinished.some(({ id }) => id === who.id)) this.#table.delete(seat)
    for (const player of unfinished) {
      const { seat, attributes } = player
      if (this.#table.get(seat)?.attributes !== attributes.now)
        this.#table.set({ seat, who: whoIs(player, log), attributes: attributes.now })
    }
  }

  adopt({ stateTables, conversion }: ResumeContext): void {
    const { match, seats } = this.#parts
    for (const { seat, who, attributes } of stateTables.rowsOf(UNFINISHED_JOINS)) {
      if (seat > match.game.maxPlayers || !isPresent(match.sim, seat)) continue
      const player = seats.restore(seat, who, newSession(seat, who), undefined)
      // Its ticket stays valid, and `keepEntities` does not apply.
      player.hasSat = false
      // An upgrade converts only the attributes of the players who are in the room.
      if (conversion?.hasChanged !== true) player.attributes.adopt(attributes)
      seats.reconnecting.missing.delete(player)
      seats.leave(player, INTERRUPTED)
    }
  }
}

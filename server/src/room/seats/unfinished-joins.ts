/** Stored matches of 0.9.0 and earlier can have a player whose `onJoin` has written, but not finished. It gets `onLeave`. */
import type { CloseReason } from '@tickmesh/shared'
import type { Match } from '../match/match.ts'
import { isPresent } from '../match/seat-presence.ts'
import { newSession } from '../players/session-state.ts'
import type { ResumeContext, StateOwner } from '../state/replicated-state-api.ts'
import type { Seats } from './seats.ts'
import { UNFINISHED_JOINS } from './unfinished-joins-state.ts'

interface UnfinishedJoinsParts {
  readonly match: Match
  readonly seats: Seats
}

const INTERRUPTED: CloseReason = { code: 'ROOM_LOST', message: 'The room was interrupted during this join.' }

export class UnfinishedJoins implements StateOwner {
  readonly state = UNFINISHED_JOINS
  readonly #parts: UnfinishedJoinsParts

  constructor(parts: UnfinishedJoinsParts) {
    this.#parts = parts
  }

  note(): void {}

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

/**
 * Keeps players who connect to this shard before their room has moved here. Each waits, and gets its seat as soon as
 * the room runs here. If a player connects twice, the newer connection replaces the older one.
 */
import { type CloseReason, NetError } from '@tickmesh/shared'
import type { HelloMessage } from '@tickmesh/shared/internal'
import type { RoomReplica } from '../room/backup/room-replica.ts'
import { SESSIONS } from '../room/players/session-state.ts'
import { playerOf, ResumeTokens } from './resume-tokens.ts'

export interface PreMigrationConnection {
  /** Called when the room runs here: gives the player its seat. */
  enter(): void
  /** Called when the room does not move here after all, or when the same player connected again. */
  sendAway(reason: CloseReason): void
  /** False until the player's first input has come over this connection. */
  hasInputs?(): boolean
}

interface Expected {
  readonly replica: RoomReplica
  readonly arrivals: Map<string, PreMigrationConnection>
}

/** How long this shard's copy may compute missing ticks, which may contain a newer token, before a check, in ms. */
const REPLAY_MS = 4
const CALLED_OFF: CloseReason = {
  code: 'NOT_READY',
  message: 'the room does not move to this shard after all. Stay connected to the current shard.',
}
const AGAIN: CloseReason = {
  code: 'REPLACED',
  message: 'This player connected again, so this older connection was closed. Use the newer one.',
}

export class PreMigrationConnections {
  private readonly rooms = new Map<string, Expected>()

  /** Announces that a room is about to move here. Without a `replica`, the migration is cancelled. */
  expect(room: string, replica: RoomReplica | undefined): void {
    const known = this.rooms.get(room)
    if (replica !== undefined) {
      this.rooms.set(room, { replica, arrivals: known?.arrivals ?? new Map() })
      return
    }
    this.rooms.delete(room)
    for (const arrival of [...(known?.arrivals.values() ?? [])]) arrival.sendAway(CALLED_OFF)
  }

  count(room: string): number {
    return this.rooms.get(room)?.arrivals.size ?? 0
  }

  /**
   * Returns how many of the waiting players send their inputs here. A client starts to do so one round trip after
   * its hello. If the room moved earlier, the inputs of that time would go to the old shard only, and be missing here.
   */
  countSending(room: string): number {
    const arrivals = [...(this.rooms.get(room)?.arrivals.values() ?? [])]
    return arrivals.filter((arrival) => arrival.hasInputs?.() !== false).length
  }

  /** Registers a waiting player, or throws NOT_READY or RESUME_REFUSED. The returned function removes it again. */
  arrive({ room = '', resume = '' }: HelloMessage, arrival: PreMigrationConnection): () => void {
    const expected = this.rooms.get(room)
    if (expected === undefined) {
      throw new NetError(
        'NOT_READY',
        `the room "${room}" is not about to move to this shard.`,
        'Stay connected to the current shard.',
      )
    }
    const { replica, arrivals } = expected
    const id = playerOf(resume)
    if (!knows(replica, id, resume)) {
      const problem = `the resume token belongs to no player of the room "${room}".`
      throw new NetError('RESUME_REFUSED', problem, 'Stay connected to the current shard.')
    }
    arrivals.get(id)?.sendAway(AGAIN)
    arrivals.set(id, arrival)
    return () => {
      if (arrivals.get(id) === arrival) arrivals.delete(id)
    }
  }

  /** Lets all waiting players in, because the room now runs here. */
  enter(room: string): void {
    const arrivals = [...(this.rooms.get(room)?.arrivals.values() ?? [])]
    this.rooms.delete(room)
    for (const arrival of arrivals) arrival.enter()
  }
}

function knows(replica: RoomReplica, id: string, resume: string): boolean {
  replica.replay(REPLAY_MS)
  for (const { who, secrets } of replica.stateTables.of(SESSIONS).values())
    if (who.id === id) return ResumeTokens.fits(resume, id, secrets)
  return false
}

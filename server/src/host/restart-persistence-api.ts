/** What the host asks of the part that carries a single server's matches into the next process. */

import type { CloseReason } from '@tickmesh/shared'
import type { EpochTriple, HelloMessage } from '@tickmesh/shared/internal'
import type { CrashRecord } from '../features/saves/blamed-rows.ts'
import type { ServerRoom } from '../features/server-room.ts'
import type { EffectRules } from '../room/api/side-effect-api.ts'
import type { MovingRoom } from '../room/backup/upgrade-room.ts'
import type { EffectDispatcher } from '../room/effects/effect-dispatcher.ts'
import type { StandbyStream } from '../room/match/standby-stream.ts'
import type { ServerPlayer } from '../room/players/player.ts'

/** How long clients wait for the next server. A host may need more than a minute to start a container. */
export const RESTART_MS = 180_000

/** Drops all rooms and clients of the host, without calling the rules. */
export type Vacate = (reason: CloseReason) => void

/** A room's journal and standbys. */
export interface RoomCopies {
  /** Another room continues the match, from the last tick that the copies have. */
  continueWith(room: ServerRoom): void
  /** Replaces the journal with this state. If it is still the journal that the room resumed from, that needs `evenInherited`. */
  rewrite(state: () => MovingRoom, evenInherited?: boolean): void
}

export interface RoomKeeper {
  /** Set if the previous server ran in this process, as under `tickmesh dev`. Its effects' calls may still run. */
  readonly effectKeys?: EffectDispatcher | undefined
  attach(vacate: Vacate): void
  /**
   * Resolves when a client may enter this room, or without one, when all stored rooms have resumed. Undefined if that is so
   * already. Throws or rejects with NOT_READY.
   */
  ready(room?: string): Promise<void> | undefined
  /**
   * Call this before an operator changes a room or its saved rows. Resumes the rooms that no server runs, but takes none
   * from another server, because the host may not route players here. Rejects with NOT_READY if that takes too long,
   * or if `room` waits for memory; without it, if any room does.
   */
  resumeStored(room?: string): Promise<void>
  /** Throws RESUME_REFUSED with the reason if the client returns to a match that could not resume. */
  refuseIfEnded(hello: HelloMessage): void
  /** Gives a new room its journal. Throws NOT_READY while another server may run a room with this id. */
  open(
    id: string,
    make: (kept: { epoch: EpochTriple; standby: StandbyStream; copies?: RoomCopies }) => ServerRoom,
  ): ServerRoom
  /** The room has ended, and adds nothing to its journal any more. */
  ended(id: string): void
  /** Names the match or the effect whose code runs now, in case that crashes the process. */
  running(id?: string): void
  /** Whether this effect has crashed an earlier process. */
  isBlamed?(effectId: string): boolean
  readonly rowCrashes?: RowCrashes | undefined
}

/** The guard that notes this process's crashes. It calls `rowsOf` while a match's code crashes or hangs. */
export interface RowCrashes extends CrashRecord {
  rowsOf: (room: string, matchId: string) => readonly string[]
}

/** The match of a crash file. */
export interface ReplayedMatch {
  /** Gives a new client the seat of one of its players, whichever room it asks for. Undefined if none is left. */
  admit<Result>(hello: HelloMessage, takeOver: (room: ServerRoom, player: ServerPlayer) => Result): Result | undefined
  /** Returns functions that only log, in place of the server's own effects. */
  skip(effects: EffectRules | undefined): EffectRules
}

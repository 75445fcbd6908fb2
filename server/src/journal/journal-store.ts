/**
 * Where a server keeps the journals of its rooms, so that they resume after it, or all shards, restarted. After a crash,
 * the newest ticks may be missing.
 */
import type { MovingRoom } from '../room/backup/upgrade-room.ts'
import type { Keyframe, TickRecord } from '../room/match/standby-stream.ts'
import { chooseCopy, type RecordedCopy } from './choose-copy.ts'
import { type CopyClaim, compareEpochs, type RoomEpoch } from './owner-epoch.ts'

export type NoteJournal = (
  event:
    | `journal-${'damaged' | 'unreadable' | 'failed' | 'replaced' | 'saved' | 'slow'}`
    | 'room-not-restored'
    | 'room-displaced'
    | 'replay-failed',
  message: string,
) => void

export interface StoredJournal {
  readonly keyframe: MovingRoom
  /** What happened in each tick after the keyframe, without gaps. */
  readonly records: readonly TickRecord[]
}

/** A room that does not run, wherever its journal is. */
export interface StoppedRoom {
  readonly id: string
  readonly epoch: RoomEpoch
  readonly journal: StoredJournal
  /** The bytes that the journal was read from, if they can be stored as they are. */
  readonly file?: Uint8Array | undefined
}

export function claimOf({ id, epoch, journal: { keyframe, records } }: StoppedRoom): CopyClaim {
  return { id, epoch, tick: records.at(-1)?.tick ?? keyframe.tick }
}

export function isAmong(claims: readonly CopyClaim[], room: StoppedRoom): boolean {
  return claims.some(({ id, epoch }) => id === room.id && compareEpochs(epoch, room.epoch) === 0)
}

/** Passes what the journals record to `chooseCopy`. */
export function chooseJournal(...rooms: readonly (StoppedRoom | undefined)[]): StoppedRoom | undefined {
  return chooseCopy(rooms.map((room) => room && { ...claimOf(room), layout: layoutOf(room.journal), room }))?.room
}

function layoutOf({ keyframe, records }: StoredJournal): NonNullable<RecordedCopy['layout']> {
  if (records.length > 0) return 'ticks'
  return keyframe.back === undefined ? 'keyframe' : 'keyframe-with-way-back'
}

export interface JournalProgress {
  /** True while the disk is slow or fails. The output of every tick then has to `sync`. */
  readonly isBehind: boolean
  /** Whether a later owner on the same disk has deleted or taken this journal since `handOff`. */
  readonly isSuperseded: boolean
  /** True while no output waits for ticks that change only the world. They then need no record until `beforeWrite`. */
  readonly mayDefer?: boolean
  /** Calls `record` before each regular write, and before the last one. */
  beforeWrite?(record: () => void): void
  /** Call this when the room stops for a migration. If it stays after all, begin another journal. */
  handOff(): void
  /** Calls `written` once the file has the state of the room under this owner. Call this when the journal has begun. */
  whenWritten(written: () => void): void
}

/** An ended match whose effects or last save may be unfinished. */
export interface EndedJournal {
  readonly id: string
  readonly epoch: RoomEpoch
  readonly journal: StoredJournal
  readonly file: EndedFile | undefined
}

export interface EndedFile {
  /** Where `setAside` puts it. */
  readonly asidePath: string
  remove(): unknown
  setAside(): unknown
}

type Begin<Result> = (room: string, epoch: RoomEpoch, keyframe: () => Keyframe, inherits?: boolean) => Result

export interface JournalStore {
  readonly files?: {
    /** Each journal that another process has left is taken once. */
    readonly ended: {
      take(): Iterable<EndedJournal>
      put(room: StoppedRoom): boolean
      dropEffect(room: string, effectId: string): unknown
    }
    /** Like `receive`, for a shard that has yet to join its cluster, and so has no lease. */
    put(room: StoppedRoom): boolean
    /** Frees the room id of a stored match that has ended. Undefined if it has no file, or if that fails. */
    retire(room: string): EndedFile | undefined
    /** Replaces a stored journal by this one, and leaves it to `ended`. Returns false if that fails. */
    retireAs(room: StoppedRoom): boolean
    /** Takes the journal of the sibling from which the room has migrated. That needs no free space. */
    adoptFromSibling(room: string): void
    /** Reads the journals of this cluster generation that absent siblings have, and that are not known yet. */
    findLateOrphans(generation: number, isWanted: (room: string) => boolean): CopyClaim[]
    /** Whether the room's journal is in this server's folder now. */
    has(room: string): boolean
  }
  /**
   * Call this when a room starts to run here. `keyframe` returns the room's complete state. The store calls it
   * immediately, and again from time to time, between two ticks. If the room `inherits` its stored journal, that stays
   * as it is until the room has completed a tick.
   */
  readonly began: Begin<JournalProgress> | Begin<void>
  /** Replaces the room's ticks by this state, which another version can read. By default, an inherited journal stays. */
  rewrite?(room: string, state: () => MovingRoom, evenInherited?: boolean): void
  record(room: string, record: TickRecord): void
  /** Like `record` for a tick without an idle period or a new level. Copies the first `length` bytes of `journal`. */
  copy?(room: string, journal: Uint8Array, length: number, session: Uint8Array): void
  /**
   * Set if output waits for the journal. Returns undefined if the room's records so far would already survive a crash of
   * the process. Otherwise it resolves between two ticks, when they would.
   */
  readonly sync?: ((room: string) => Promise<void> | undefined) | undefined
  /** True if the journal replaces a standby, so that output waits for every tick. */
  readonly syncsAll?: boolean
  /**
   * Call this when the room has ended, or when another shard runs it. The journal stays until `finished` resolves, so
   * that the next process can finish the room's effects and its last save.
   */
  ended(room: string, finished?: Promise<void>): void
  /**
   * Call this when the room is closed because this shard has left the cluster. Its journal is kept: if all shards were
   * restarted, the room continues from it. `last` is its final state, which replaces the journal's ticks. Resolves
   * with false if the disk has failed.
   */
  shelved(room: string, last?: MovingRoom): Promise<boolean> | Promise<void> | void
  /** The stored rooms that do not run here: from before this shard started, or stored by `shelved` since. */
  readonly found: readonly CopyClaim[]
  load(room: string): StoredJournal | undefined
  /** Stores a journal from another place, unless this one has a newer one. Returns false if that fails. */
  receive?(room: StoppedRoom): boolean
  /** Whether the journal is from a shard on the same disk that has just left the cluster. */
  isOrphan?(room: string): boolean
  /** Call this before a stored room resumes. On a shared disk, no other shard finds its journal afterwards. */
  adopt?(room: string): void
  /** Deletes a stored journal that is not needed any more. */
  drop(room: string): void
  /**
   * Call this if the match of a stored journal does not come back. Nothing loads the journal again, but it is kept for
   * the operator. Returns where, or '' if this store keeps none.
   */
  setAside(room: string): string
}

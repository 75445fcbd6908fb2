/** The interfaces between a shard's rooms, the room host and the cluster. */

import type { CloseReason } from '@tickmesh/shared'
import type { EpochTriple } from '@tickmesh/shared/internal'
import type { NoteEvent } from '../../core/cluster-events.ts'
import type { Membership } from '../../core/membership.ts'
import type { ServerRoom } from '../../features/server-room.ts'
import type { Crash } from '../../host/recovery/recovery-states.ts'
import type { RoomCopies } from '../../host/restart-persistence-api.ts'
import type { JournalStore } from '../../journal/journal-store.ts'
import type { MatchHistory } from '../../journal/match-history.ts'
import type { ResumeOptions } from '../../journal/resume-journal.ts'
import type { LobbyApi } from '../../lobby/state/lobby-api.ts'
import type { RoomReplica } from '../../room/backup/room-replica.ts'
import type { Keyframe, StandbyStream } from '../../room/match/standby-stream.ts'
import type { Headroom } from '../../tick/headroom.ts'
import type { MigrationCallbacks } from '../migration/migration-api.ts'
import type { OwnershipCallbacks } from '../ownership/api.ts'
import type { Ownership } from '../ownership/ownership.ts'
import type { CrashNotices } from '../standby/crash-notices.ts'
import type { StandbyApi } from '../standby/standby.ts'
import type { StandbyCallbacks } from '../standby/standby-api.ts'

export interface HostedRoom {
  /** The version that the players of a new room have. */
  readonly version?: string | undefined
  readonly epoch: EpochTriple
  readonly created: Readonly<Record<string, unknown>>
  readonly standby: StandbyStream
  /** @internal */
  readonly isRestarted?: boolean
  /** @internal */
  readonly isStored?: boolean
  /** @internal */
  readonly crash?: Crash | undefined
  /** @internal */
  readonly copies?: RoomCopies
}

/** What the cluster uses of a room. */
export type HostedServerRoom = Pick<
  ServerRoom,
  'match' | 'seats' | 'notifier' | 'backup' | 'lifecycle' | 'committed' | 'saves' | 'parts' | 'ending'
>

/** The room host of this server, which creates, restores and closes rooms. */
export interface KeptHost {
  openRoom(id: string, room: HostedRoom): HostedServerRoom
  openReplica(keyframe: Keyframe): RoomReplica
  restoreRoom(id: string, room: HostedRoom, replica: RoomReplica, late?: Uint8Array): HostedServerRoom
  /** Lets players connect to a room before it moves here. Pass undefined to accept no more players. */
  expectRoom(id: string, replica: RoomReplica | undefined): void
  /** How many players have already connected here to a room that will move here. */
  arrived(id: string): number
  /** Closes a room that runs elsewhere from now on. Its players connect again. None of the game's functions is called. */
  dropRoom(id: string, reason: CloseReason): void
  /** Closes a room that another shard runs now, and sends its players to that shard. */
  handOver(id: string, place: { readonly url: string; readonly epoch: EpochTriple }): void
  roomNamed(id: string): HostedServerRoom | undefined
  readonly formerFeeds?: { readonly areWatched: boolean }
  /** How busy the host is, from 0 to 1 (full). */
  readonly load: number
}

/** All functions that the cluster's protocols call on their shard. */
export interface ShardCallbacks extends OwnershipCallbacks, StandbyCallbacks, MigrationCallbacks {}

export interface HostingNode {
  readonly life: string
  readonly lobby: LobbyApi
  readonly standby: StandbyApi
  readonly rooms: Pick<Ownership, 'lateJournals'>
  readonly view: Membership | undefined
}

export interface HostingOptions extends ResumeOptions {
  readonly host: KeptHost & Pick<ResumeOptions['host'], 'recovery'>
  /** @internal */
  readonly headroom?: Headroom
  /** @internal */
  readonly crashNotices?: Pick<CrashNotices, 'mustWait'> | undefined
  /** Returns this shard's node in the cluster, or undefined while the shard is not in the cluster. */
  readonly life: () => HostingNode | undefined
  /** Must be the clock that the cluster node uses. */
  readonly nowMs: () => number
  readonly hasSeveralGames?: boolean
  /** Whether any shard could take a room of this version, if this one drains. */
  readonly hasTarget?: (version: string | undefined) => boolean
  /** Whether shards proxy clients to each other. Clients then never get the address of another shard. */
  readonly carries?: boolean
  /** Called after the use of a protocol of the node, which may now have something to do earlier than planned. */
  readonly wake: () => void
  readonly note: NoteEvent
  /** Writes journals to disk, so that rooms can resume after all shards were restarted. */
  readonly store?: JournalStore
  /** @internal Set if the journals are on a disk that no other shard reads. */
  readonly history?: MatchHistory | undefined
  /** Called when a room starts to run here. Players who wait for it can join now. */
  readonly onOpened?: (room: string) => void
  /** Called on the room's coordinator when a room was lost together with all its standbys. */
  readonly onLost?: (room: string) => void
}

/** What happened to rooms on this shard, for operators. */
export interface HostingCounts {
  readonly takenOver: number
  /** How many ticks the last takeover had to compute before the room could resume. */
  readonly replayedTicks: number
  /** How long the last takeover took. */
  readonly replayMs: number
  /** How long the slowest takeover took. */
  readonly replayMaxMs: number
  readonly lost: number
}

export const NO_HOSTING: HostingCounts = { takenOver: 0, replayedTicks: 0, replayMs: 0, replayMaxMs: 0, lost: 0 }

/** Turns a replayed journal into a single keyframe. */
import type { CloseReason } from '@tickmesh/shared'
import type { EpochTriple } from '@tickmesh/shared/internal'
import type { ServerRoom } from '../features/server-room.ts'
import type { RoomReplica } from '../room/backup/room-replica.ts'
import type { Keyframe, StandbyStream } from '../room/match/standby-stream.ts'
import { RoomStandbyStream } from './standby-stream.ts'

interface Restored {
  readonly epoch: EpochTriple
  readonly created: Readonly<Record<string, unknown>>
  readonly standby: StandbyStream
  readonly isRestarted: boolean
}

export interface RestoringHost {
  restoreRoom(id: string, room: Restored, replica: RoomReplica): Pick<ServerRoom, 'backup'>
  dropRoom(id: string, reason: CloseReason): void
}

/** Returns the state of a copy, for which it restores the room for a moment. No hook of the game runs. */
export function compactToKeyframe(host: RestoringHost, id: string, replica: RoomReplica): Keyframe {
  const standby = new RoomStandbyStream('inputs', () => {})
  const room = host.restoreRoom(
    id,
    { epoch: [0, 0, 0], created: replica.head.created, standby, isRestarted: true },
    replica,
  )
  try {
    return room.backup.keyframe('for-restart')
  } finally {
    host.dropRoom(id, { code: 'NOT_READY', message: 'The match is paused.' })
  }
}

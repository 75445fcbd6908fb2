/** Every stop freezes its rooms, writes their journals, and releases them. This is the first step, after `quiesceRooms`. */

import { messageOf } from '@tickmesh/shared/internal'
import { UPDATING } from '../host/quiesce-rooms.ts'
import type { RoomHost } from '../host/room-host.ts'
import type { Log } from '../log/log-line.ts'
import type { MovingRoom } from '../room/backup/upgrade-room.ts'
import type { RoomStandbyStream } from './standby-stream.ts'

/** Returns the room's last state, which any version can convert. If there is none, the match ends. */
export function freezeRoom(
  { runner, games }: Pick<RoomHost, 'runner' | 'games'>,
  id: string,
  log: Log,
): MovingRoom | undefined {
  const room = runner.roomNamed(id)
  if (room === undefined) return undefined
  try {
    room.lifecycle.stop()
    return room.backup.original ?? games.upgrader.withWayBack(room.backup.keyframe('for-restart'))
  } catch (error) {
    const message = `the match ends, because its state cannot be written: ${messageOf(error)}`
    log({ level: 'error', event: 'match-not-resumed', message, room: id })
    runner.closeRoom(id, { code: 'SERVER_STOPPING', message: 'The match has ended with an update. Join again.' })
    return undefined
  }
}

/**
 * Returns the state of a room that has ended, but is not finished, so that the next server can finish it. If the end is
 * committed, this server tries, too. Its effects have the same ids in both.
 */
export function freezeEnded(
  host: Pick<RoomHost, 'games'>,
  id: string,
  stream: RoomStandbyStream,
  log: Log,
): MovingRoom | undefined {
  const ending = stream.room?.ending
  if (ending?.state !== 'committing' && ending?.state !== 'finishing') return undefined
  const state = stateOfEnded(host, id, stream, log)
  ending.abandon(UPDATING)
  return state
}

export function stateOfEnded(
  { games }: Pick<RoomHost, 'games'>,
  id: string,
  stream: RoomStandbyStream,
  log: Log,
): MovingRoom | undefined {
  try {
    return games.upgrader.withWayBack(stream.keyframe('for-restart'))
  } catch (error) {
    const message = `only the same version can finish the ended match, because its state cannot be written: ${messageOf(error)}`
    return void log({ level: 'error', event: 'journal-failed', message, room: id })
  }
}

/** Every stop freezes its rooms, writes their journals, and releases them. This is the first step, after `quiesceRooms`. */
import { messageOf } from '@tickmesh/shared/internal'
import type { RoomHost } from '../host/room-host.ts'
import type { Log } from '../log/log-line.ts'
import type { MovingRoom } from '../room/backup/upgrade-room.ts'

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
    return games.upgrader.withWayBack(room.backup.keyframe('for-restart'))
  } catch (error) {
    const message = `the match ends, because its state cannot be written: ${messageOf(error)}`
    log({ level: 'error', event: 'match-not-resumed', message, room: id })
    runner.closeRoom(id, { code: 'SERVER_STOPPING', message: 'The match has ended with an update. Join again.' })
    return undefined
  }
}

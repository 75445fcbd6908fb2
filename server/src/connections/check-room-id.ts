/** Checks a room's id that the game's own code has given. */
import { NetError } from '@tickmesh/shared'
import { isRoomId } from '@tickmesh/shared/internal'

export function checkRoomId(id: string): void {
  if (!isRoomId(id))
    throw new NetError('BAD_ARGUMENT', `"${id}" is not a valid room id.`, 'Use 1 to 64 letters, digits, "_" and "-".')
}

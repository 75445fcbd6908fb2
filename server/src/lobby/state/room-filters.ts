/** Decides which of the listed rooms a lobby client sees. */
import type { LobbyFilter } from '@tickmesh/shared'
import { isRoomCode } from '../../core/invite-code.ts'
import type { ListedRoom } from './lobby-api.ts'

type Value = string | number | boolean

/**
 * No list shows private rooms, and quick matches never lead to them. By default, the private rooms are those whose id has the
 * form of a code: friends may open the link to such a room again after it has ended, and thereby create it anew.
 */
export function isPrivate({ id, attributes }: Pick<ListedRoom, 'id' | 'attributes'>): boolean {
  return attributes.private === undefined ? isRoomCode(id) : attributes.private === true
}

export function matcherOf({ states, freeSeats, ...filter }: LobbyFilter): (room: ListedRoom) => boolean {
  const attributes = Object.entries(filter.attributes ?? {})
  const prefixes = Object.entries(filter.prefixes ?? {}).map(([name, prefix]) => [name, prefix.toLowerCase()] as const)
  return (room) => {
    if (states !== undefined && !states.includes(room.state)) return false
    if (freeSeats !== undefined && (room.state !== 'open' || room.maxPlayers - room.players < freeSeats)) return false
    for (const [name, value] of attributes) if (attributeOf(room, name) !== value) return false
    for (const [name, prefix] of prefixes) {
      const text = name === 'id' ? room.id : attributeOf(room, name)
      if (typeof text !== 'string' || !text.toLowerCase().startsWith(prefix)) return false
    }
    return true
  }
}

function attributeOf(room: ListedRoom, name: string): Value | undefined {
  return Object.hasOwn(room.attributes, name) ? room.attributes[name] : undefined
}

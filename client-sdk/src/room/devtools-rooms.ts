/**
 * During development, a browser's console has the page's open rooms as `tickmesh.rooms`, for example
 * `tickmesh.rooms[0].stats`. Tests of whole pages read them, too. The console also warns if a page joins a room twice.
 */
import type { Room } from '../api/room.ts'

type ShownRoom = Pick<Room<never>, 'id' | 'seat' | 'url' | 'onClose'>

interface Console {
  tickmesh?: { readonly rooms: ShownRoom[] }
}

const localPlayers = new WeakMap<ShownRoom, number>()

export function exposeToDevtools(room: ShownRoom, warn?: (problem: string) => void, localPlayer = 1): void {
  const page = globalThis as Console
  page.tickmesh ??= { rooms: [] }
  const { rooms } = page.tickmesh
  const { id, seat, url } = room
  const twin = rooms.find(
    (other) => other.id === id && other.url === url && other.seat > 0 && localPlayers.get(other) === localPlayer,
  )
  if (twin !== undefined && seat > 0)
    warn?.(
      `this client joined the room "${id}" twice, so it has two players there, in the seats ${twin.seat} and ${seat}. If that was a double click, disable the button while \`join\` runs, or cancel the first \`join\` by its \`signal\`. If the players share this device, give each its own \`localPlayer\`.`,
    )
  localPlayers.set(room, localPlayer)
  rooms.push(room)
  room.onClose(() => void rooms.splice(rooms.indexOf(room), 1))
}

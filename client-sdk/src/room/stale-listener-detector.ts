/** In a page of a dev server, names a listener that still uses a room after the page has joined the next one. */
import type { CompiledGame } from '@tickmesh/shared/internal'
import type { ClientHost } from '../platform/client-host.ts'
import type { RoomObserver } from './joined-room.ts'

/** React removes the listeners of the old room only when it has rendered the new one. */
const SWITCH_MS = 1_000
/** Each earlier room has the same leftover, and one warning is enough. */
const warned = new WeakSet<CompiledGame>()

/** Until there is a next room, a press on the ended room is no mistake: the player cannot know. */
export function staleListenerDetector(game: CompiledGame, host: ClientHost): RoomObserver {
  let leftoverFromMs = Number.POSITIVE_INFINITY
  return {
    onNextRoom() {
      leftoverFromMs = host.now() + SWITCH_MS
    },
    onCall(call, name) {
      if (host.now() <= leftoverFromMs || warned.has(game)) return
      warned.add(game)
      host.warn?.(
        `room.${call}("${name}") was called on an ended room, but the client joined the next one. Remove each listener when its room ends: room.onClose(input.onPress(…)).`,
      )
    },
  }
}

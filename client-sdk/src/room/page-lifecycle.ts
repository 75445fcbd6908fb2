/** Keeps or frees a player's seat when its page is left, reloaded, or shown again. */

import type { ClientPage } from '../platform/client-host.ts'
import type { SavedSession } from '../session/saved-session.ts'
import { isVersionMismatch } from '../session/version-mismatch.ts'
import type { JoinedRoom } from './joined-room.ts'

/**
 * A page that the browser may show again, by its Back button, loses its links and keeps its seat. So does a page that
 * is reloaded, if `staysOnReload`. Any other page leaves the room, which frees the seat at once. A page that is
 * refused for its version always keeps the seat for the next page, because the match may go on in the new version.
 */
export function observePageLifecycle(
  page: ClientPage,
  room: JoinedRoom,
  saved: SavedSession,
  staysOnReload = false,
): void {
  const { session, messages } = room.protocol
  let isAway = false
  const save = (isRefused?: boolean): boolean => {
    const { resumable, where } = session
    const { epoch, url, standbys } = where
    if (resumable === undefined) return false
    const { id, created } = room
    const urls = isRefused ? where.known : [url, ...standbys]
    return saved.keep({ ...resumable, room: id, epoch, heard: messages.heard, urls, created }, isRefused)
  }
  const stops = [
    page.onHide((mayReturn = false) => {
      room.protocol.outbox.flushAll()
      const isSaved = (mayReturn || staysOnReload) && save()
      if (!mayReturn && !isSaved) return void room.leave()
      isAway = mayReturn
      if (mayReturn) session.suspend()
    }),
    page.onReturn(() => {
      saved.remove()
      if (isAway) session.wake()
      isAway = false
    }),
    page.onOnline?.(() => session.networkChanged()),
  ]
  room.onClose(({ code }) => {
    if (isVersionMismatch(code)) save(true)
    for (const stop of stops) stop?.()
  })
}

/** Under `tickmesh dev`, each further tab of a browser plays as a guest of its own, so that an author can test alone. */
import type { AdmissionGrant } from '../connections/admission-grant.ts'
import type { ServerRoom } from '../features/server-room.ts'
import type { Log } from '../log/log-line.ts'
import type { Identity } from '../store/account-resolver.ts'

const SECOND_TAB =
  'a further tab of one browser plays as another guest. That is so only under tickmesh dev: elsewhere, it takes over the seat of the first tab.'

/** A tab that was closed leaves its guest, and so its seat, to the next one. */
export function withGuestOfTab(grant: AdmissionGrant, room: ServerRoom | undefined, log: Log): AdmissionGrant {
  const { id, isGuest }: Partial<Identity> = Object(grant.identity)
  if (room === undefined || id === undefined || isGuest !== true) return grant
  // A character or a rating must not depend on the order in which the tabs were opened.
  if (room.saves?.characters !== undefined || room.ranked !== undefined) return grant
  const accountOfTab = (tab: number) => (tab === 1 ? id : `${id}-${tab}`)
  let tab = 1
  while (room.seats.free.heldBy(accountOfTab(tab))?.connection.isOpen === true) tab++
  if (tab === 1) return grant
  if (tab === 2) log({ level: 'info', event: 'second-tab', message: SECOND_TAB, room: room.id })
  return { ...grant, identity: { ...Object(grant.identity), id: accountOfTab(tab) } }
}

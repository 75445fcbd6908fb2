/**
 * Makes the saved seats of erased accounts anonymous. Such a seat stays until its room wakes, because the other players
 * may depend on its `onLeave`.
 */
import type { IncrementalWork } from '@tickmesh/shared/internal'
import { ReplicaStateTables } from '../../room/backup/replica-state-tables.ts'
import { packNotes, unpackNotes } from '../../room/backup/state-change-codec.ts'
import type { MovingRoom } from '../../room/backup/upgrade-room.ts'
import { SAVED_SEATS, type SavedSeat } from '../../room/seats/saved-seats-state.ts'
import type { StateNote } from '../../room/state/replicated-state-api.ts'
import { accountOf } from '../../store/account.ts'
import type { Content } from '../../store/store-api.ts'
import { keyframeOf, packWorld } from './stored-world.ts'

type IsErased = (account: string, seat: SavedSeat) => boolean

/** Takes the text of a world. Returns undefined if it has no such seat, or is damaged. */
export function* withErasedSeats(text: string, isErased: IsErased): IncrementalWork<Content | undefined> {
  let world: MovingRoom
  // A world in pieces still has the seats that have ended since its first line.
  let hadSeat = false
  try {
    world = yield* keyframeOf(text, ({ session }) => {
      hadSeat ||= erasedSeatsIn(unpackNotes(session) ?? [], isErased).length > 0
    })
  } catch {
    return undefined
  }
  const notes = unpackNotes(world.session) ?? []
  const erased = erasedSeatsIn(notes, isErased)
  if (erased.length === 0) return hadSeat ? yield* packWorld(world) : undefined
  const kept = notes.filter(([kind, seat]) => !(kind in SAVED_SEATS.checks && erased.some((one) => one.seat === seat)))
  const session = packNotes([...kept, ...erased.map((seat) => SAVED_SEATS.noteOf(anonymous(seat)))])
  return yield* packWorld({ ...world, session })
}

export function savedSeatsIn(notes: readonly StateNote[]): SavedSeat[] {
  const ofSeats = notes.filter(([kind]) => kind in SAVED_SEATS.checks)
  if (ofSeats.length === 0) return []
  const tables = new ReplicaStateTables()
  tables.apply(ofSeats)
  return tables.rowsOf(SAVED_SEATS)
}

function erasedSeatsIn(notes: readonly StateNote[], isErased: IsErased): SavedSeat[] {
  return savedSeatsIn(notes).filter((seat) => {
    const account = accountOf(seat.who.identity)
    return account !== undefined && isErased(account, seat)
  })
}

/** The rules may have the player's id in their state. Its time is over, so it leaves when the room wakes. */
function anonymous({ seat, who: { id }, team, leavesWith }: SavedSeat): SavedSeat {
  const who = { id, identity: { id: `erased-${seat}`, isGuest: true }, options: {} }
  return { seat, who, attributes: {}, team, graceMs: 0, awaySinceMs: 0, isErased: true, leavesWith }
}

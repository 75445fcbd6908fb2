/**
 * Makes the saved seats and kicks of erased accounts anonymous. Such a seat stays until its room wakes, because the other
 * players may depend on its `onLeave`.
 */
import type { IncrementalWork } from '@tickmesh/shared/internal'
import { ReplicaStateTables } from '../../room/backup/replica-state-tables.ts'
import { packNotes, unpackNotes } from '../../room/backup/state-change-codec.ts'
import type { MovingRoom } from '../../room/backup/upgrade-room.ts'
import { anonymousKick, KICKS, type KickRow } from '../../room/seats/kicks-state.ts'
import { SAVED_SEATS, type SavedSeat } from '../../room/seats/saved-seats-state.ts'
import type { StateNote } from '../../room/state/replicated-state-api.ts'
import type { Table } from '../../room/state/replicated-table.ts'
import { accountOf } from '../../store/account.ts'
import type { Content } from '../../store/store-api.ts'
import { keyframeOf, packWorld, type WorldPeople } from './stored-world.ts'

type IsErased = (account: string, row: Pick<SavedSeat, 'joinedMs'>) => boolean

/** Takes the text of a world. Returns undefined if it has no such seat or kick, or is damaged. */
export function* withErasedSeats(text: string, isErased: IsErased): IncrementalWork<Content | undefined> {
  const isSeatErased = (seat: SavedSeat) => {
    const account = accountOf(seat.who.identity)
    return account !== undefined && isErased(account, seat)
  }
  const isKickErased = (kick: KickRow) => kick.account !== undefined && isErased(kick.account, kick)
  const namesErased = ({ session }: MovingRoom) => {
    const { seats, kicks } = peopleIn(unpackNotes(session) ?? [])
    return seats.some(isSeatErased) || kicks.some(isKickErased)
  }
  let world: MovingRoom
  // A world in pieces still has the seats and kicks that have ended since its first line.
  let hasNamed = false
  try {
    world = yield* keyframeOf(text, (older) => {
      hasNamed ||= namesErased(older)
    })
  } catch {
    return undefined
  }
  if (!namesErased(world)) return hasNamed ? yield* packWorld(world) : undefined
  const notes = unpackNotes(world.session) ?? []
  const people = peopleIn(notes)
  const seats = people.seats.map((seat) => (isSeatErased(seat) ? anonymous(seat) : seat))
  const kicks = people.kicks.map((kick) => (isKickErased(kick) ? anonymousKick(kick) : kick))
  const session = packNotes(withRows(withRows(notes, SAVED_SEATS, seats), KICKS, kicks))
  return yield* packWorld({ ...world, session })
}

export function peopleIn(notes: readonly StateNote[]): WorldPeople {
  const tables = new ReplicaStateTables()
  tables.apply(notes.filter(([kind]) => kind in SAVED_SEATS.checks || kind in KICKS.checks))
  return { seats: tables.rowsOf(SAVED_SEATS), kicks: tables.rowsOf(KICKS) }
}

/** Replaces all rows of one table. */
export function withRows<Row>(notes: readonly StateNote[], table: Table<Row>, rows: readonly Row[]): StateNote[] {
  return [...notes.filter(([kind]) => !(kind in table.checks)), ...rows.map((row) => table.noteOf(row))]
}

/** The rules may have the player's id in their state. Its time is over, so it leaves when the room wakes. */
function anonymous({ seat, who: { id }, team, leavesWith }: SavedSeat): SavedSeat {
  const who = { id, identity: { id: `erased-${seat}`, isGuest: true }, options: {} }
  return { seat, who, attributes: {}, team, graceMs: 0, awayTick: 0, isErased: true, leavesWith }
}

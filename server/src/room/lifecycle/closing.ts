/** Tells the copies that the match ends with this tick. No shard plays it on then, but its effects still have to run. */
import { NAME } from '../state/note-values.ts'
import type { RoomPart } from '../state/room-part.ts'
import { table } from '../state/table.ts'
import type { RoomEnd } from './room-end.ts'

export const CLOSING = table<{ message: string }>({
  kind: 'closing',
  lasts: 'session',
  isEarly: true,
  fields: { message: NAME },
  most: 1,
})

export function keptClosing(end: Pick<RoomEnd, 'reason' | 'adopt'>): RoomPart {
  return {
    state: CLOSING,
    note(notes) {
      if (end.reason !== undefined) notes.push(CLOSING.noteOf({ message: end.reason.message.slice(0, 1000) }))
    },
    adopt({ ledger, match }) {
      for (const { message } of ledger.rowsOf(CLOSING)) end.adopt({ code: 'ROOM_CLOSED', message }, match.tick)
    },
  }
}

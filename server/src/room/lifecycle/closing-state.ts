/** Tells the copies that the match ends with this tick. No shard plays it on then, but its effects still have to run. */

import type { StateOwner } from '../state/replicated-state-api.ts'
import { table } from '../state/replicated-table.ts'
import { NAME } from '../state/state-change-validators.ts'
import type { RoomClosePolicy } from './room-close-policy.ts'

export const CLOSING = table<{ message: string }>({
  kind: 'closing',
  lasts: 'session',
  isEarly: true,
  fields: { message: NAME },
  max: 1,
})

export function closingState(end: Pick<RoomClosePolicy, 'reason' | 'adopt'>): StateOwner {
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

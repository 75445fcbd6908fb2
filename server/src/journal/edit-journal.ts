/** Changes the states of a stored journal, without running any code of the game. */
import { packNotes, unpackNotes } from '../room/backup/state-change-codec.ts'
import { EFFECTS } from '../room/effects/replicated-side-effects.ts'
import { CLOSING } from '../room/lifecycle/closing-state.ts'
import type { StateNote } from '../room/state/replicated-state-api.ts'
import type { StoredJournal } from './journal-store.ts'
import { replicaStatesOf } from './resume-journal.ts'

/** Returns the journal with this effect marked as done, or undefined if it is not pending there. */
export function withoutEffect(journal: StoredJournal, id: string): StoredJournal | undefined {
  return replicaStatesOf(journal).of(EFFECTS).has(id) ? withNote(journal, EFFECTS.offNoteOf(id)) : undefined
}

/** Returns the journal of a match that ends with its last tick. */
export function withEndDue(journal: StoredJournal, message: string): StoredJournal {
  const isClosing = replicaStatesOf(journal).rowsOf(CLOSING).length > 0
  return isClosing ? journal : withNote(journal, CLOSING.noteOf({ message, stage: 'due' }))
}

function withNote({ keyframe, records }: StoredJournal, note: StateNote): StoredJournal {
  const last = records.at(-1)
  const session = packNotes([...(unpackNotes((last ?? keyframe).session) ?? []), note])
  return last === undefined
    ? { keyframe: { ...keyframe, session }, records }
    : { keyframe, records: [...records.slice(0, -1), { ...last, session }] }
}

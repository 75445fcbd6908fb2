import { packNotes, unpackNotes } from '../room/backup/state-change-codec.ts'
import { EFFECTS } from '../room/effects/replicated-side-effects.ts'
import type { StoredJournal } from './journal-store.ts'
import { replicaStatesOf } from './resume-journal.ts'

/** Returns the journal with this effect marked as done, or undefined if it is not pending there. */
export function withoutEffect(journal: StoredJournal, id: string): StoredJournal | undefined {
  if (!replicaStatesOf(journal).of(EFFECTS).has(id)) return undefined
  const { keyframe, records } = journal
  const last = records.at(-1)
  const session = packNotes([...(unpackNotes((last ?? keyframe).session) ?? []), EFFECTS.offNoteOf(id)])
  return last === undefined
    ? { keyframe: { ...keyframe, session }, records }
    : { keyframe, records: [...records.slice(0, -1), { ...last, session }] }
}

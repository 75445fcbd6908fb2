/**
 * A checkpoint fits only the rows and effects of its own time. So when checkpoints stop, the copies keep all of these as
 * they last fitted, until a save is confirmed. A match that cannot resume is then saved from them, and keeps its answers.
 *
 * That includes the ids of the saves known then. If a later save has reached the database, the fence refuses the fallback.
 */
import { ReplicaStateTables } from '../../room/backup/replica-state-tables.ts'
import { packNotes, unpackNotes } from '../../room/backup/state-change-codec.ts'
import { EFFECTS } from '../../room/effects/replicated-side-effects.ts'
import { SESSIONS } from '../../room/players/session-state.ts'
import { ASIDE, PIECE_BYTES } from '../../room/state/orphaned-data-state.ts'
import { OWNED_EFFECTS } from '../../room/state/owned-effects-state.ts'
import type { Rows, StateNote } from '../../room/state/replicated-state-api.ts'
import type { Table } from '../../room/state/replicated-table.ts'
import { FALLBACK, NEWER_FIELDS, RUN, SAVED_ROWS, WORLD_CHECKPOINT } from '../../room/state/save-session-state.ts'

/** Returns the rows of `FALLBACK` that keep the last checkpoint of a copy. */
export function fallbackPieces(copy: Rows) {
  if (copy.rowsOf(WORLD_CHECKPOINT).length === 0) return copy.rowsOf(FALLBACK)
  const notesOf = <Row>(state: Table<Row>) => copy.rowsOf(state).map(state.noteOf)
  const bytes = packNotes([
    ...copy.rowsOf(SESSIONS).map(({ seat, who }): StateNote => ['who', seat, who]),
    ...[notesOf(RUN), notesOf(SAVED_ROWS), notesOf(NEWER_FIELDS), notesOf(WORLD_CHECKPOINT)].flat(),
    ...[notesOf(EFFECTS), notesOf(OWNED_EFFECTS), notesOf(ASIDE)].flat(),
  ])
  return Array.from({ length: Math.ceil(bytes.length / PIECE_BYTES) }, (_, at) => ({
    at,
    bytes: bytes.subarray(at * PIECE_BYTES, (at + 1) * PIECE_BYTES),
  }))
}

/** Returns undefined if the copy has no fallback, or a damaged one. */
export function readFallback(copy: Rows): ReplicaStateTables | undefined {
  const pieces = copy.rowsOf(FALLBACK)
  const all = new Uint8Array(pieces.reduce((sum, { bytes }) => sum + bytes.length, 0))
  let length = 0
  for (const { bytes } of pieces) {
    all.set(bytes, length)
    length += bytes.length
  }
  return tablesOf(all)
}

export function tablesOf(packedNotes: Uint8Array | undefined): ReplicaStateTables | undefined {
  const notes = packedNotes && unpackNotes(packedNotes)
  const tables = new ReplicaStateTables()
  return notes !== undefined && notes.length > 0 && tables.apply(notes) ? tables : undefined
}

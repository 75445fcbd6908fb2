/**
 * A last save that is ready to be sent, for a room that may be unable to make its own. The copies keep it until a later
 * save is confirmed: when a world with `upgrade.back` resumes, and when an ended room reverts to it.
 *
 * It has the ids of the saves known at its tick. So if a later save has reached the database, the fence refuses it.
 */
import { decodeControl, encodeControl, is, listOf, optional, readerOf, record } from '@tickmesh/shared/internal'
import { ReplicaStateTables } from '../../room/backup/replica-state-tables.ts'
import { packNotes, unpackNotes } from '../../room/backup/state-change-codec.ts'
import { EFFECTS } from '../../room/effects/replicated-side-effects.ts'
import { PIECE_BYTES } from '../../room/state/orphaned-data-state.ts'
import { OWNED_EFFECTS } from '../../room/state/owned-effects-state.ts'
import type { ResumeContext, Rows, StateNote, StateOwner } from '../../room/state/replicated-state-api.ts'
import { ReplicatedTable, type Table } from '../../room/state/replicated-table.ts'
import { FALLBACK, knownSavesOf, RUN, SAVED_ROWS } from '../../room/state/save-session-state.ts'
import { SETTLED_DELIVERIES } from '../../room/state/settled-deliveries-state.ts'
import { COUNT, STRING } from '../../room/state/state-change-validators.ts'
import type { Content } from '../../store/store-api.ts'

export interface PreparedSave {
  readonly tick: number
  /** The save session, its rows and the pending effects at that tick. */
  readonly stateTables: ReplicaStateTables
  readonly contents: ReadonlyMap<string, Content>
}

const MAX_BYTES = 1_073_741_824
const LIMITS = { maxBytes: MAX_BYTES, maxDepth: 4, maxElements: MAX_BYTES, maxStringBytes: MAX_BYTES }
const ROW = record<Pick<Content, 'version' | 'data' | 'conversion'> & { key: string }>({
  key: STRING,
  version: COUNT,
  data: STRING,
  conversion: optional(STRING),
})
const readPacked = readerOf(
  record({
    tick: COUNT,
    notes: is((value): value is Uint8Array => value instanceof Uint8Array),
    rows: listOf(ROW, Number.POSITIVE_INFINITY),
  }),
)

export class FallbackSave implements StateOwner {
  readonly state = FALLBACK
  readonly #table = new ReplicatedTable(FALLBACK)
  readonly #ticks: { readonly confirmed: number }
  /** A save of this tick makes the fallback useless. */
  #tick = 0

  constructor(ticks: { readonly confirmed: number }) {
    this.#ticks = ticks
  }

  /** `sentAs`: the id of the last save that writes this fallback. The fence must accept a repeat, or its effects are lost. */
  keep({ tick, stateTables, contents }: PreparedSave, sentAs?: string): void {
    const notesOf = <Row>(state: Table<Row>) => stateTables.rowsOf(state).map(state.noteOf)
    const session = sentAs === undefined ? [notesOf(RUN), notesOf(SAVED_ROWS)] : sentNotes(stateTables, sentAs)
    const notes = packNotes([...session, notesOf(EFFECTS), notesOf(OWNED_EFFECTS), notesOf(SETTLED_DELIVERIES)].flat())
    const rows = [...contents].map(([key, content]) => ({ key, ...content }))
    const bytes = encodeControl({ tick, notes, rows }, LIMITS)
    this.#clear()
    this.#tick = tick
    for (let at = 0; at * PIECE_BYTES < bytes.length; at++)
      this.#table.set({ at, bytes: bytes.slice(at * PIECE_BYTES, (at + 1) * PIECE_BYTES) })
  }

  #clear(): void {
    for (const { at } of this.#table.values()) this.#table.delete(at)
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    if (which === 'changes' && this.#table.size > 0 && this.#ticks.confirmed >= this.#tick) this.#clear()
    this.#table.note(notes, which)
  }

  adopt(arrival: ResumeContext): void {
    this.#tick = arrival.match.tick
    this.#table.adopt(arrival)
  }
}

/** The save session and its rows, once the save `id` may have freed them. */
function sentNotes(copy: Rows, id: string): StateNote[][] {
  const runs = copy
    .rowsOf(RUN)
    .map((run) => ({ ...run, known: [...knownSavesOf(run), id], knownWithOutbox: undefined }))
  return [runs.map(RUN.noteOf), copy.rowsOf(SAVED_ROWS).map((row) => SAVED_ROWS.noteOf({ ...row, isLeft: true }))]
}

/** Returns undefined if the copy has no fallback, or a damaged one. */
export function readFallback(copy: Rows): PreparedSave | undefined {
  const pieces = copy.rowsOf(FALLBACK)
  const all = new Uint8Array(pieces.reduce((sum, { bytes }) => sum + bytes.length, 0))
  let length = 0
  for (const { bytes } of pieces) {
    all.set(bytes, length)
    length += bytes.length
  }
  const decoded = decodeControl(all, LIMITS)
  const packed = decoded.ok ? readPacked(decoded.value) : undefined
  const stateTables = tablesOf(packed?.notes)
  if (packed === undefined || stateTables === undefined) return undefined
  return { tick: packed.tick, stateTables, contents: new Map(packed.rows.map(({ key, ...content }) => [key, content])) }
}

export function tablesOf(packedNotes: Uint8Array | undefined): ReplicaStateTables | undefined {
  const notes = packedNotes && unpackNotes(packedNotes)
  const tables = new ReplicaStateTables()
  return notes !== undefined && notes.length > 0 && tables.apply(notes) ? tables : undefined
}

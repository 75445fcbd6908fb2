/** A replicated table of a save session, whose rows each belong to one character. */
import type { StateNote } from '../../room/state/replicated-state-api.ts'
import type { Table } from '../../room/state/replicated-table.ts'

export class OwnedRows<Row extends { readonly id: string; readonly owner: string }> {
  readonly #table: Table<Row>
  /** The oldest comes first. */
  readonly #rows = new Map<string, Row>()
  /** The same, by the key of their character. */
  readonly #byOwner = new Map<string, Map<string, Row>>()
  /** The ids of the rows whose newest state the standbys lack. */
  readonly #unnoted = new Set<string>()
  /** The rows as of the last tick, for a new standby. Its keyframe has the characters of that moment, too. */
  readonly #noted = new Map<string, StateNote>()

  constructor(table: Table<Row>) {
    this.#table = table
  }

  get all(): Row[] {
    return [...this.#rows.values()]
  }

  get size(): number {
    return this.#rows.size
  }

  get(id: string): Row | undefined {
    return this.#rows.get(id)
  }

  of(owner: string): Row[] {
    return [...(this.#byOwner.get(owner)?.values() ?? [])]
  }

  set(row: Row): void {
    this.#rows.set(row.id, row)
    this.#byOwner.set(row.owner, (this.#byOwner.get(row.owner) ?? new Map()).set(row.id, row))
    this.#unnoted.add(row.id)
  }

  delete(id: string): void {
    const owner = this.#rows.get(id)?.owner
    if (owner === undefined) return
    const own = this.#byOwner.get(owner)
    own?.delete(id)
    if (own?.size === 0) this.#byOwner.delete(owner)
    this.#rows.delete(id)
    this.#unnoted.add(id)
  }

  /** Deletes the rows of a character that the save session no longer holds. */
  forget(owner: string): void {
    for (const { id } of this.of(owner)) this.delete(id)
  }

  /** Without `notes`, only forgets the changes. */
  note(notes: StateNote[] | undefined, which: 'all' | 'changes'): void {
    if (which === 'all') for (const note of this.#noted.values()) notes?.push(note)
    if (which === 'all' || this.#unnoted.size === 0) return
    for (const id of notes === undefined ? [] : this.#unnoted) {
      const row = this.#rows.get(id)
      const note = row === undefined ? this.#table.offNoteOf(id) : this.#table.noteOf(row)
      notes?.push(note)
      if (row === undefined) this.#noted.delete(id)
      else this.#noted.set(id, note)
    }
    this.#unnoted.clear()
  }
}

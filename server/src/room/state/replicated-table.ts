/** The usual kind of a room's state: a table of rows. A copy keeps it by `table`, and the room itself in `ReplicatedTable`. */
import { readerOf, record } from '@tickmesh/shared/internal'
import type { ResumeContext, RoomState, StateNote, StateOwner } from './replicated-state-api.ts'

interface TableOptions<Row extends object> extends Pick<RoomState<Row>, 'lasts' | 'isEarly' | 'mayWait' | 'refusal'> {
  /** The kind of the note that sets a row. The row's values follow, in the order of `fields`. */
  readonly kind: string
  /** The kind of the note that removes a row. The row's key follows. Default: `kind` with `-off`. */
  readonly off?: string
  /** Add new fields at the end, and make them optional, because stored matches lack them. */
  readonly fields: Parameters<typeof record<Row>>[0]
  /** Default: the first field. */
  readonly keyOf?: (row: Row) => unknown
  /** A copy with more rows is damaged. With 1, each note replaces the only row. */
  readonly max: number
  /** If true, a new row in a full table replaces the oldest. */
  readonly forgetsOldest?: boolean
}

export interface Table<Row> extends RoomState<Row> {
  noteOf(row: Row): StateNote
  offNoteOf(key: unknown): StateNote
  keyOf(row: Row): unknown
  readonly max: number
}

/** Rows are in the order in which they were last set. */
export function table<Row extends object>(options: TableOptions<Row>): Table<Row> {
  const { kind, off = `${kind}-off`, fields, max, forgetsOldest = max === 1 } = options
  const names = Object.keys(fields) as (keyof Row)[]
  const { keyOf = (row: Row) => row[names[0] as keyof Row] } = options
  const read = readerOf(record(fields))
  const rowOf = (values: readonly unknown[]) => read(Object.fromEntries(names.map((name, at) => [name, values[at]])))
  return {
    ...options,
    keyOf,
    checks: { [kind]: (values) => rowOf(values) !== undefined, [off]: (values) => values.length > 0 },
    fold(rows, [noted, ...values]) {
      const row = noted === kind ? rowOf(values) : undefined
      rows.delete(row === undefined ? values[0] : keyOf(row))
      if (row !== undefined) rows.set(keyOf(row), row)
      if (forgetsOldest && rows.size > max) rows.delete(rows.keys().next().value)
      return rows.size <= max
    },
    noteOf(row) {
      const values: unknown[] = names.map((name) => row[name])
      while (values.length > 1 && values.at(-1) === undefined) values.pop()
      return [kind, ...values.map((value) => value ?? null)]
    },
    offNoteOf: (key) => [off, key],
  }
}

/** The rows of a table in a running room. By itself, this is all that a simple state needs to resume with its match. */
export class ReplicatedTable<Row extends object, Kept extends Row = Row> implements StateOwner {
  readonly state: Table<Row>
  revision = 0
  readonly #rows = new Map<unknown, Kept>()
  /** The keys of the rows that the standbys lack, the oldest change first. Undefined in a room without standbys. */
  #changed: Set<unknown> | undefined
  #local: WeakSet<Kept> | undefined

  constructor(state: Table<Row>) {
    this.state = state
  }

  get size(): number {
    return this.#rows.size
  }

  get(key: unknown): Kept | undefined {
    return this.#rows.get(key)
  }

  values(): IterableIterator<Kept> {
    return this.#rows.values()
  }

  set(row: Kept): void {
    const key = this.state.keyOf(row)
    this.#rows.set(key, row)
    this.revision++
    this.touch(key)
  }

  delete(key: unknown): boolean {
    if (this.#rows.size === 0 || !this.#rows.delete(key)) return false
    this.revision++
    this.touch(key)
    return true
  }

  /** Adds a row that the copies get from another part, or not at all. Remove it with `forget`. */
  setLocal(row: Kept): void {
    this.#local ??= new WeakSet()
    this.#local.add(row)
    this.#rows.set(this.state.keyOf(row), row)
  }

  /** Undoes `setLocal`: the copies get the row from this table. */
  share(row: Kept): void {
    this.#local?.delete(row)
    this.set(row)
  }

  /** Removes a row, but not from the copies. */
  forget(key: unknown): boolean {
    this.#changed?.delete(key)
    return this.#rows.delete(key)
  }

  /** Call this after changing a row in place. The standbys get the change, but it causes no save. */
  touch(key: unknown): void {
    this.#changed?.delete(key)
    this.#changed?.add(key)
  }

  /** Removes a row from the copies, but not from this table. Returns false if that has happened before. */
  keepLocal(row: Kept): boolean {
    this.#local ??= new WeakSet()
    if (this.#local.has(row)) return false
    this.#local.add(row)
    this.revision++
    this.touch(this.state.keyOf(row))
    return true
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    const { state } = this
    if (which === 'all') {
      for (const row of this.#rows.values()) if (!this.#local?.has(row)) notes.push(state.noteOf(row))
      return
    }
    this.#changed ??= new Set()
    if (this.#changed.size === 0) return
    for (const key of this.#changed) {
      const row = this.#rows.get(key)
      notes.push(row === undefined || this.#local?.has(row) ? state.offNoteOf(key) : state.noteOf(row))
    }
    this.#changed.clear()
  }

  adopt(this: ReplicatedTable<Row>, { stateTables }: ResumeContext): void {
    for (const row of stateTables.rowsOf(this.state)) this.set(row)
  }
}

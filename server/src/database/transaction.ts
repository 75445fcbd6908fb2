/**
 * An operation is written once for both databases, as fixed statements, which need no answer of the server in
 * between. They are PostgreSQL's SQL, and sqlite-store.ts replaces the few words that SQLite lacks.
 * `:name` is a parameter. `:now` is the database's clock, and `:drawn` a new random id.
 */
import type { Given, Operation, Result } from '../store/store-api.ts'

export type Value = string | number | null
export type Row = Readonly<Record<string, unknown>>

/** A statement that returns rows. */
interface Read {
  /** The key of the rows in the answer. */
  readonly as: string
  readonly sql: string
  /** Commits without the later steps, if the statement returns some rows, or none. */
  readonly endsIf?: 'some' | 'none'
  /** The statement runs only if the `Read` of this name has returned rows. That spares PostgreSQL the planning. */
  readonly needs?: string
}

/** The rows of each `Read` that has run, by its `as`. */
export type Found = Readonly<Record<string, readonly Row[] | undefined>>

export interface Statements {
  /** A `list` is an array, and reaches the database as JSON. */
  readonly parameters: Readonly<Record<string, 'text' | 'number' | 'list'>>
  /** Whether the answer waits for the disk. Otherwise a power cut may undo the transaction, until a durable one follows. */
  readonly isDurable: boolean
  readonly steps: readonly (string | Read)[]
}

export interface Transaction<Name extends Operation> extends Statements {
  /** Returns the parameters that are not simply fields of `given`. */
  derive?(given: Given<Name>): object
  result(found: Found, given: Given<Name>): Result<Name>
}

export type Transactions<Names extends Operation> = { readonly [Name in Names]: Transaction<Name> }

export const PARAMETER = /:([a-z]\w*)/g

/** Returns the values in the order of `parameters`. */
export function valuesOf<Name extends Operation>(transaction: Transaction<Name>, given: Given<Name>) {
  const all: Row = { ...(given as object | null), ...transaction.derive?.(given) }
  const values: Record<string, Value> = {}
  for (const [name, kind] of Object.entries(transaction.parameters))
    values[name] = kind === 'list' ? JSON.stringify(all[name], storable) : (storable(name, all[name] ?? null) as Value)
  return values
}

/** PostgreSQL refuses NUL and half a surrogate pair, and SQLite would cut the text off. */
function storable(_name: string, value: unknown): unknown {
  return typeof value === 'string' ? value.replace(/[\0\p{Cs}]/gu, '\ufffd') : value
}

/** Gives rows the type that their statement's columns have. */
export function typed<Columns>(rows: readonly Row[] = []): readonly Columns[] {
  return rows as readonly Columns[]
}

/** SQL for a table with a row for each object of a list. `columns` has their SQL types. */
export function tableOf(list: string, columns: Readonly<Record<string, string>>): string {
  const fields = Object.entries(columns).map(([name, type]) => `CAST(value ->> '${name}' AS ${type}) AS ${name}`)
  return `(SELECT ${fields.join(', ')} FROM jsonb_array_elements(${list}))`
}

/** Copies tables between two databases of either kind, batch by batch, and checks what has arrived. */
import { createHash } from 'node:crypto'
import type { Row } from './transaction.ts'

export interface Table {
  readonly name: string
  readonly columns: readonly string[]
}

export interface DescribedTable extends Table {
  /** The declared type of each column, in its own database. */
  readonly types: Readonly<Record<string, string>>
  /** The columns of the primary key, in its order. */
  readonly key: readonly string[]
}

export interface Tables {
  /** Gives all rows, in batches of a few megabytes, and in any order. */
  batches(table: Table): Iterable<readonly Row[]> | AsyncIterable<readonly Row[]>
  insert(table: Table, rows: readonly Row[]): void | Promise<void>
}

export const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`
export const columnsOf = ({ columns }: Pick<Table, 'columns'>): string => columns.map(quoted).join(', ')

/** The type that both databases have for a declared one. Values of all other types are copied as their text. */
export function portableType(declared = ''): 'bigint' | 'double precision' | 'text' {
  if (/^(smallint|int|integer|bigint)$/i.test(declared)) return 'bigint'
  return /^(real|float|double|double precision)$/i.test(declared) ? 'double precision' : 'text'
}

/** Statements that give a database the tables and columns that it lacks. They create primary keys, but no other constraint or index. */
export function addMissing(wanted: readonly DescribedTable[], present: readonly Table[]): string[] {
  return wanted.flatMap(({ name, columns, types, key }) => {
    const definitionOf = (column: string) => `${quoted(column)} ${portableType(types[column])}`
    const existing = present.find((table) => table.name === name)
    if (existing === undefined) {
      const primaryKey = key.length > 0 ? [`PRIMARY KEY (${columnsOf({ columns: key })})`] : []
      return `CREATE TABLE ${quoted(name)} (${[...columns.map(definitionOf), ...primaryKey].join(', ')})`
    }
    const missing = columns.filter((column) => !existing.columns.includes(column))
    return missing.map((column) => `ALTER TABLE ${quoted(name)} ADD COLUMN ${definitionOf(column)}`)
  })
}

/** `to` must be empty. */
export async function copyTables(tables: readonly Table[], from: Tables, to: Tables): Promise<void> {
  for (const table of tables) {
    const sent = await sumOf(table, from, (rows) => to.insert(table, rows))
    if (sent !== (await sumOf(table, to))) throw differs(table)
  }
}

export async function compareTables(tables: readonly Table[], one: Tables, other: Tables): Promise<void> {
  for (const table of tables) if ((await sumOf(table, one)) !== (await sumOf(table, other))) throw differs(table)
}

/** Adds up a hash of each row, so their order does not matter. A number counts like its text. */
async function sumOf(table: Table, tables: Tables, use?: (rows: readonly Row[]) => unknown): Promise<bigint> {
  let sum = 0n
  for await (const rows of tables.batches(table)) {
    for (const row of rows) {
      const text = JSON.stringify(table.columns.map((column) => row[column]?.toString()))
      sum += createHash('sha256').update(text).digest().readBigUInt64BE()
    }
    await use?.(rows)
  }
  return sum
}

function differs({ name }: Table): Error {
  return new Error(
    `The copy of the table ${name} differs from the original. Check the disk, and the database's encoding and triggers.`,
  )
}

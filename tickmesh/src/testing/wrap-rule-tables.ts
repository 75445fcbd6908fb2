/** Wraps the functions in the tables of the rules, such as `commands`, for tools that watch a match. */
import { isAsyncFunction } from '@tickmesh/shared/internal'

type AnyFunction = (...args: never[]) => unknown
type Table = Readonly<Record<string, unknown>>

const TABLES = ['commands', 'messages', 'timers', 'effects', 'answers']

/** Returns the tables that have changed. `wrap` gets each function bound to its table. */
export function wrapRuleTables(
  rules: object,
  wrap: (table: string, name: string, run: AnyFunction) => AnyFunction,
): Record<string, Table> {
  const tableOf = (table: string): Table => Object(Reflect.get(rules, table))
  const tables: Record<string, Table> = {}
  for (const table of TABLES) {
    const functions = tableOf(table)
    for (const [name, run] of Object.entries(functions)) {
      if (typeof run !== 'function') continue
      // The server must see that a handler of an answer is `async`.
      if (table === 'answers' && isAsyncFunction(run)) continue
      tables[table] = { ...functions, ...tables[table], [name]: wrap(table, name, run.bind(functions)) }
    }
  }
  return tables
}

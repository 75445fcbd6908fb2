/** Wraps the functions in the tables of the rules, such as `commands`, for tools that watch a match. */

type AnyFunction = (...args: never[]) => unknown
type Table = Readonly<Record<string, unknown>>

const TABLES = ['commands', 'messages', 'timers', 'effects', 'answers']

/** Returns the tables that have changed. `wrap` gets each function bound to its table. */
export function wrapRuleTables(
  rules: object,
  wrap: (table: string, name: string, run: AnyFunction) => AnyFunction,
): Record<string, Table> {
  const tableOf = (table: string): Table => Object(Reflect.get(rules, table))
  // Before edition 5, `answers` may also have what is no handler.
  const isHandler = (name: string, run: unknown) =>
    Object.hasOwn(tableOf('effects'), name) && Object.prototype.toString.call(run) !== '[object AsyncFunction]'
  const tables: Record<string, Table> = {}
  for (const table of TABLES) {
    const functions = tableOf(table)
    for (const [name, run] of Object.entries(functions)) {
      if (typeof run !== 'function' || (table === 'answers' && !isHandler(name, run))) continue
      tables[table] = { ...functions, ...tables[table], [name]: wrap(table, name, run.bind(functions)) }
    }
  }
  return tables
}

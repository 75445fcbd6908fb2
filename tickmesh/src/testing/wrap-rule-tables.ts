/** Wraps the functions in the tables of the rules, such as `commands`, for tools that watch a match. */
import { isAsyncFunction, serverDefaults } from '@tickmesh/shared/internal'

type AnyFunction = (...args: never[]) => unknown
type Table = Readonly<Record<string, unknown>>

const TABLES = ['commands', 'messages', 'timers', 'effects', 'answers']

/** Returns the tables that have changed. `wrap` gets each function bound to its table. */
export function wrapRuleTables(
  game: { readonly edition: number },
  rules: object,
  wrap: (table: string, name: string, run: AnyFunction) => AnyFunction,
): Record<string, Table> {
  const tableOf = (table: string): Table => Object(Reflect.get(rules, table))
  // Before edition 5, `answers` is the game's own property. From then on, the server must see that a handler is `async`.
  const isHandler = (run: unknown) => serverDefaults(game).reservesAnswers && !isAsyncFunction(run)
  const tables: Record<string, Table> = {}
  for (const table of TABLES) {
    const functions = tableOf(table)
    for (const [name, run] of Object.entries(functions)) {
      if (typeof run !== 'function' || (table === 'answers' && !isHandler(run))) continue
      tables[table] = { ...functions, ...tables[table], [name]: wrap(table, name, run.bind(functions)) }
    }
  }
  return tables
}

/**
 * Takes choices away from PostgreSQL's planner. Its statistics may say that a table has one row, which is usual for a
 * queue. It would then read the whole table, and run a subquery or go through a list once for each row.
 */

/** Each statement has an index, and each join looks rows up by it. */
export const DISABLED_PLANS = [
  'enable_seqscan',
  'enable_bitmapscan',
  'enable_hashjoin',
  'enable_mergejoin',
  'enable_material',
  'jit',
]

const COLUMN_IN = /(?<!\bNOT|\)) IN \((?=\s*SELECT\b)/
const EXISTS = /\bEXISTS \(/
const DELETE_PAIRS = /^DELETE FROM (\w+) WHERE \((\w+), (\w+)\) IN \(/
const JOIN = /\b(\w+\.\w+) = (\w+\.\w+)\b(?!\s*[-+*/|]| COLLATE)/g

/**
 * Rewrites a statement into one with the same result, which has only one order of joins:
 *
 * - `x IN (SELECT …)` runs its subquery once, and then searches by `x`. So does `DELETE … WHERE (x, y) IN (SELECT …)`.
 * - `EXISTS (…)` runs its subquery for each row.
 * - `a.x = b.y` searches `a` by `x` for each row of `b`.
 */
export function withFixedPlan(statement: string): string {
  let sql = replaceSubqueries(statement, COLUMN_IN, (query) => ` = ANY (ARRAY(${query}))`)
  sql = replaceSubqueries(sql, EXISTS, (query) => `EXISTS (${query} OFFSET 0)`)
  sql = replaceSubqueries(sql, DELETE_PAIRS, (query, [, table, x, y]) => {
    const isPair = `${table}.${x} = pairs.x AND (${y} = pairs.y) IS TRUE`
    return `DELETE FROM ${table} USING (${query}) AS pairs (x, y) WHERE ${isPair}`
  })
  return sql.replace(JOIN, '$1 = ANY (ARRAY[$2])')
}

/** `opening` ends with a subquery's parenthesis. Replaces all from there up to the closing one, also within subqueries. */
function replaceSubqueries(sql: string, opening: RegExp, replace: (query: string, found: string[]) => string): string {
  const found = opening.exec(sql)
  if (found === null) return sql
  const start = found.index + found[0].length
  let end = start
  for (let depth = 1; depth > 0 && end < sql.length; end++) depth += Number(sql[end] === '(') - Number(sql[end] === ')')
  const query = replaceSubqueries(sql.slice(start, end - 1), opening, replace)
  return sql.slice(0, found.index) + replace(query, found) + replaceSubqueries(sql.slice(end), opening, replace)
}

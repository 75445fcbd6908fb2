/** Reads figures back from a table of docs/benchmarks, so that the README can quote only what the pages say. */

const cellsOf = (line: string) =>
  line
    .split('|')
    .slice(1, -1)
    .map((cell) => cell.trim())

/** Returns the rows of each table, headings first. An empty first cell continues the one above it. */
function tablesOf(text: string): string[][][] {
  return (text.match(/(?:^\|.*\n)+/gm) ?? []).map((table) => {
    let group = ''
    return table
      .trim()
      .split('\n')
      .map(cellsOf)
      .map(([first, ...rest]) => {
        group = first || group
        return [group, ...rest]
      })
  })
}

/**
 * Finds the table that has this column, and in it the row whose cells begin with `row`, as in "`lte` | WebSocket".
 * `table` is the first heading, if several tables have both.
 */
export function findCell(text: string, row: string, column: string, table?: string): string | undefined {
  for (const [headings = [], ...rows] of tablesOf(text)) {
    const cell = rows.find((cells) => cells.join(' | ').startsWith(row))?.[headings.indexOf(column)]
    if (cell !== undefined && (table === undefined || table === headings[0])) return cell
  }
  return undefined
}

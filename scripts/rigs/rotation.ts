/** Decides which rows of a matrix run at a commit. CONTRIBUTING.md, "Matrices", has the rules. */
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** One line for each row that has ever failed: `path > name`. */
export const FAILED_ROWS = 'scripts/prove/failed-rows.txt'

/**
 * Deals the rows into groups of equal size. A row joins the group that has the fewest of its words, so that each group
 * gets the different values of every column, and not just one transport or one game.
 */
export function dealt(names: readonly string[], turns: number): number[][] {
  const groups = names.slice(0, turns).map(() => ({ rows: [] as number[], words: [] as string[] }))
  for (const [row, name] of names.entries()) {
    const words = name.split(/[\s,:]+/)
    const overlapWith = (group: (typeof groups)[number]) => group.words.filter((word) => words.includes(word)).length
    const [best] = groups.toSorted((a, b) => a.rows.length - b.rows.length || overlapWith(a) - overlapWith(b))
    best?.rows.push(row)
    best?.words.push(...words)
  }
  return groups.map(({ rows }) => rows)
}

/**
 * Returns the last commit that changed more than docs and recorded times, so that those do not change the rows that
 * were tried. Any other text than a commit also selects rows, so a copy without Git always gets the same ones.
 */
export function commitOf(root: string, revision = 'HEAD'): string {
  const args = ['rev-list', '-1', revision, '--', '.', ':!*.md', ':!*.tsv']
  const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8' })
  return status === 0 ? stdout.trim() : revision
}

/** Returns the indexes of the rows that run. Each matrix draws its own turn, so one inside another is not locked to it. */
export function rowsInTurn(names: readonly string[], turns: number, commit: string): number[] {
  const groups = dealt(names, turns)
  const drawn = createHash('sha1').update(`${commit} ${names[0]}`).digest().readUInt32BE()
  return groups[drawn % groups.length] ?? []
}

export function readFailedRows(root: string): string[] {
  const file = join(root, FAILED_ROWS)
  return existsSync(file) ? (readFileSync(file, 'utf8').match(/[^\r\n]+/g) ?? []) : []
}

/** Returns the lines that tell the reader of a test run about the rows that are new in the list. */
export function addFailedRows(root: string, rows: readonly string[]): string[] {
  const known = readFailedRows(root)
  const added = [...new Set(rows)].filter((row) => !known.includes(row))
  if (added.length > 0) writeFileSync(join(root, FAILED_ROWS), `${[...known, ...added].sort().join('\n')}\n`)
  return added.map((row) => `added to ${FAILED_ROWS}: ${row}`)
}

/** Keeps the README short. Lines count as they do for `wc`. */
import type { SourceFile } from './source-file.ts'

const MAX_README_LINES = 100

export function overBudget(files: readonly SourceFile[]): string[] {
  const readme = files.find(({ path }) => path === 'README.md')?.lines ?? []
  const lines = readme.join('\n').trimEnd().split('\n').length
  return lines > MAX_README_LINES ? [`README.md has ${lines} lines. Cut ${lines - MAX_README_LINES}.`] : []
}

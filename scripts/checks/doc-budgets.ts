/** Keeps the README and the guide short. Words and lines count as they do for `wc`. */
import type { SourceFile } from './source-file.ts'

const MAX_README_LINES = 100
const MAX_GUIDE_WORDS = 17_999

export function overBudget(files: readonly SourceFile[]): string[] {
  const textOf = (paths: RegExp) => files.flatMap(({ path, lines }) => (paths.test(path) ? lines : [])).join('\n')
  const readme = textOf(/^README\.md$/).trimEnd()
  const lines = readme.split('\n').length
  const words = textOf(/^docs\/guide\/.*\.md$/).match(/\S+/g)?.length ?? 0
  const problems: string[] = []
  if (lines > MAX_README_LINES) problems.push(`README.md has ${lines} lines. Cut ${lines - MAX_README_LINES}.`)
  if (words > MAX_GUIDE_WORDS)
    problems.push(`docs/guide has ${words} words. Cut ${words - MAX_GUIDE_WORDS}, or move details to the manual.`)
  return problems
}

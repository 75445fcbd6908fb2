import { expect, it } from 'vitest'
import { overBudget } from '../checks/doc-budgets.ts'

const files = (extra: number) => [
  { path: 'README.md', lines: 'line\n'.repeat(100 + extra).split('\n') },
  { path: 'docs/guide/a.md', lines: ['word '.repeat(9_000)] },
  { path: 'docs/guide/b.md', lines: ['word '.repeat(8_999 + extra)] },
  { path: 'docs/guide/c.ts', lines: ['not counted'] },
  { path: 'docs/manual/d.md', lines: ['word '.repeat(200_000)] },
]

it('the README may have 100 lines, the guide under 18,000 words, and the manual any number', () => {
  expect(overBudget(files(0))).toEqual([])
  expect(overBudget(files(1))).toEqual([
    'README.md has 101 lines. Cut 1.',
    'docs/guide has 18000 words. Cut 1, or move details to the manual.',
  ])
})

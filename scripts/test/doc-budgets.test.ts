import { expect, it } from 'vitest'
import { overBudget } from '../checks/doc-budgets.ts'

const files = (extra: number) => [
  { path: 'README.md', lines: 'line\n'.repeat(100 + extra).split('\n') },
  { path: 'docs/a.md', lines: ['word '.repeat(70_000)] },
  { path: 'docs/guide/b.md', lines: ['word '.repeat(70_000 + extra)] },
  { path: 'docs/test/c.ts', lines: ['not counted'] },
]

it('the budgets allow their last line and word, and no more', () => {
  expect(overBudget(files(0))).toEqual([])
  expect(overBudget(files(1))).toEqual([
    'README.md has 101 lines. Cut 1.',
    'The pages in docs have 140001 words. Cut 1.',
  ])
})

import { expect, it } from 'vitest'
import { overBudget } from '../checks/doc-budgets.ts'

const readme = (lines: number) => [{ path: 'README.md', lines: 'line\n'.repeat(lines).split('\n') }]

it('the README may have 100 lines', () => {
  expect(overBudget(readme(100))).toEqual([])
  expect(overBudget(readme(101))).toEqual(['README.md has 101 lines. Cut 1.'])
})

import { expect, it, onTestFinished, vi } from 'vitest'
import { pairwise } from '../rigs/rounds.ts'

const VALUES = [0, 1, 2]
const ROWS = VALUES.flatMap((a) => VALUES.flatMap((b) => VALUES.flatMap((c) => VALUES.map((d) => [a, b, c, d]))))

function rowsWith(seed: string | undefined) {
  vi.stubEnv('SEARCH_SEED', seed)
  onTestFinished(() => void vi.unstubAllEnvs())
  return pairwise(ROWS)
}

it('any two values of different columns meet in a few rows', () => {
  const rows = rowsWith(undefined)
  expect(rows.length).toBeLessThan(ROWS.length / 4)
  for (let left = 0; left < 4; left++)
    for (let right = 0; right < left; right++)
      expect(new Set(rows.map((row) => `${row[left]} ${row[right]}`)).size).toBe(9)
})

it('a search gets all rows', () => expect(rowsWith('1')).toEqual(ROWS))

import { describe, expect, it } from 'vitest'
import { median, percentile, round } from '../src/figures.ts'
import { shortName } from '../src/size/size.ts'
import { charactersBySource } from '../src/size/source-map.ts'

describe('figures', () => {
  it('a percentile is the smallest value that at least this share of the values does not exceed', () => {
    expect(percentile([5, 1, 4, 2, 3], 0.5)).toBe(3)
    expect(percentile([5, 1, 4, 2, 3], 0.99)).toBe(5)
    expect(percentile([5, 1, 4, 2, 3], 0)).toBe(1)
    expect(median([10, 2])).toBe(2)
    expect(percentile([], 0.5)).toBeNaN()
  })

  it('rounds to a number of digits', () => {
    expect(round(1.2345, 2)).toBe(1.23)
  })
})

describe('weighing a bundle', () => {
  it('counts each character for the source of the last mapping before it', () => {
    // `mappings` says: line 1 is from a.ts, but from column 4 on from b.ts. Line 2 is from b.ts, but from column 2 on
    // from a.ts.
    const map = { sources: ['a.ts', 'b.ts'], mappings: 'AAAA,ICAA;EDAA' }
    expect([...charactersBySource('aaaabbb\nbbaa', map)]).toEqual([
      ['a.ts', 4 + 3],
      ['b.ts', 3 + 1 + 2],
    ])
  })

  it('shortens module paths to the same names on every machine', () => {
    expect(shortName('/some/where/node_modules/msgpackr/pack.js')).toBe('msgpackr/pack.js')
    expect(shortName('../../../../shared/src/wire/hash.ts')).toBe('shared/src/wire/hash.ts')
  })
})

import { expect, it } from 'vitest'
import { silenceLimitMs } from '../../src/supervisor/silence-limit.ts'

const [busy, empty, debugged] = [{ hangMs: 40_000 }, { hangMs: 300_000 }, { hangMs: 0 }]

it.each([
  ['a shard with players', 39_000, busy, empty],
  ['an empty shard beside one with players', 39_000, empty, busy],
  ['a shard of an empty server', 299_000, empty, empty],
  ['an empty shard beside a starting one', 299_000, empty, undefined],
  ['a debugged shard', Number.POSITIVE_INFINITY, debugged, busy],
  ['the sibling of a debugged shard', 39_000, busy, debugged],
  ['a starting shard', 121_000, undefined, busy],
])('%s may be silent for %d ms', (_name, limitMs, pulse, sibling) => {
  expect(silenceLimitMs({ pulse }, [{ pulse }, { pulse: sibling }])).toBe(limitMs)
})

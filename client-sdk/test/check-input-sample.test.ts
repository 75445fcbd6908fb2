import type { CompiledGame } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { checkedSample } from '../src/diagnostics/check-input-sample.ts'
import type { ClientHost } from '../src/platform/client-host.ts'
import { pond } from './pond-game.ts'

function warningsOf(values: unknown, game: CompiledGame = pond, development = true): string[] {
  const warnings: string[] = []
  const host = { warn: (problem: string): void => void warnings.push(problem) } as ClientHost
  const sample = checkedSample(game, () => values as Record<string, unknown>, { development }, host)
  for (let tick = 0; tick < 3; tick++) expect(sample()).toBe(values)
  return warnings
}

it.for<[string, unknown]>([
  ['returns "x", but the game has no such input', { x: 1 }],
  ['returns "mvoe", but the game has no such input', { mvoe: { x: 1 } }],
  ['returns "fier"', { move: { x: 1 }, fier: true }],
  ['"move" needs { x, y }', { move: [1, 0] }],
  ['"move" needs { x, y }', { move: { left: true } }],
  ['Remove `async`', Promise.resolve({})],
  ['() => ({ move })', undefined],
  ['() => ({ move })', null],
])('a wrong sample is reported once, and only in development: %s', ([text, values]) => {
  expect(warningsOf(values)).toEqual([expect.stringContaining(text)])
  expect(warningsOf(values, pond, false)).toEqual([])
})

it('a sample without any input is reported in a game that has only presses', () => {
  expect(warningsOf({ shoot: true }, { ...pond, levels: [] })).toEqual([expect.stringContaining('"shoot"')])
})

it.for([{}, { fire: true }, { move: { x: 1 }, pointer: 3 }])('the sample %j is accepted', (values) => {
  expect(warningsOf(values)).toEqual([])
})

/** Tests how the simulation checks the effects of a match, such as saved scores. */
import { expect, it } from 'vitest'
import { Invariants } from './src/invariants.ts'
import { MatchEffects } from './src/play/match-effects.ts'
import type { Beginning } from './src/play/match-versions.ts'
import { Matches } from './src/play/matches.ts'
import { Trace } from './src/trace.ts'

function makeEffects() {
  const invariants = new Invariants(new Trace(), () => 0)
  const effects = new MatchEffects('match-1', 0xab, invariants)
  const store = (tick: number, number: number, sentTick = 100) =>
    effects.stored(`${effects.prefix}${tick}/0`, number, sentTick)
  return { effects, store, rules: () => invariants.violations.map(({ rule }) => rule) }
}

it('an effect that is sent again with the same id is counted, and is no violation', () => {
  const { effects, store, rules } = makeEffects()
  store(5, 1)
  store(5, 1)
  expect([effects.count, effects.repeated, rules()]).toEqual([1, 1, []])
  expect(effects.problem(1)).toBeUndefined()
  expect(effects.problem(2)).toContain('effect 2 of 2')
  expect(effects.problem(0)).toContain('only 0')
})

it('an effect of a tick that is not committed, and one with two ids, are violations', () => {
  const { store, rules } = makeEffects()
  store(8, 1, 7)
  store(9, 1)
  expect(rules()).toEqual(['effect of a tick that is not committed', 'effect has two ids'])
})

it('a match without an excuse may not lose the tick of an effect, or use its id for another', () => {
  const { effects, store, rules } = makeEffects()
  store(8, 1)
  effects.resumedAfter(8)
  expect(rules()).toEqual([])
  effects.resumedAfter(7)
  store(8, 2)
  expect(rules()).toEqual(['effect of a lost tick', 'two effects have one id'])
})

it('with an excuse, effects of lost ticks may come again with another id', () => {
  const { effects, store, rules } = makeEffects()
  store(5, 1)
  store(8, 2)
  effects.undoAfter(6)
  expect(effects.count).toBe(1)
  store(8, 2)
  store(9, 2)
  expect([effects.count, effects.repeated, rules()]).toEqual([2, 0, []])
})

it.each([
  { tick: 90, isExcused: true, violations: 0 },
  { tick: 110, isExcused: true, violations: 1 },
  { tick: 90, isExcused: false, violations: 1 },
])('after an older copy has ended, a saved effect still counts as committed if it was: %o', (row) => {
  const invariants = new Invariants(new Trace(), () => 0)
  const ignore = () => undefined
  const matches = new Matches(invariants, { keepsMatches: true, paysLost: false }, ignore, ignore)
  const epoch = { generation: 1, view: 1, k: 1 }
  const at = (tick: number) => ({ base: { tick }, head: { publicSeed: 0xab } }) as Beginning
  matches.opened('town', epoch, at(120))
  matches.of('town')?.committed(epoch, 100, true)
  if (row.isExcused) matches.excuseAll('restored volume')
  matches.beginAnew('town', epoch, at(40), 'restart')
  matches.ended('town', 'ended')
  matches.tookEffect('town', `town/000000ab/${row.tick}/0`, 1)
  expect(invariants.violations).toHaveLength(row.violations)
})

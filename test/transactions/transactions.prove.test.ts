/** A call that throws has changed nothing. */
import { readFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { searchRounds, searchSeed } from '../../scripts/rigs/rounds.ts'
import { expectUndone } from './expect-undone.ts'
import { IN_RULES, IN_STEPS, IN_WORLD, READ_ONLY } from './operations.ts'
import { ALL_KINDS, type Call, everything, formsOf, kindOf, OTHER_RULES, type Scenario, scenarios } from './scenario.ts'

/** `npm run check` keeps this list equal to the sources. The client's `Room` comes before the server's. */
const PUBLIC_NAMES = readFileSync(new URL('../../scripts/checks/public-names.txt', import.meta.url), 'utf8').split('\n')

function membersOf(type: string): string[] {
  const line = PUBLIC_NAMES.findLast((line) => new RegExp(`^type ${type}\\??: `).test(line)) ?? ''
  return line.replaceAll('?', '').split(/[:,] /).slice(1).sort()
}

describe('the property knows the whole API', () => {
  const operations = Object.keys({ ...IN_WORLD, ...IN_STEPS, ...IN_RULES }).map((name) => name.split(/[.,]/))

  it.each(Object.entries(READ_ONLY))('each member of %s has an operation, or is read-only', (type, readOnly) => {
    const written = operations.flatMap(([owner, member = '']) => (owner === type ? member : []))
    expect([...new Set(written), ...(readOnly.match(/\w+/g) ?? [])].sort()).toEqual(membersOf(type))
  })

  it('each member of Rules is a kind of call, or gets no room', () => {
    const called = new Set(ALL_KINDS.flatMap((kind) => kindOf(kind).rule ?? []))
    expect([...called, ...OTHER_RULES.split(' ')].sort()).toEqual(membersOf('Rules'))
  })
})

describe('a call that throws has changed nothing', () => {
  it.each(ALL_KINDS)('after every operation, in %s', async (kind) => {
    const { failures, succeeded } = await expectUndone(everything(kind))
    expect(failures.size).toBe(1)
    // Some operations need a player, or are refused in such a call.
    expect(succeeded.size).toBeGreaterThan(50)
  })

  const SETTINGS: readonly Partial<Scenario>[] = [
    { hasInterest: true },
    { development: true, room: 'persistent' },
    { room: 'ranked' },
  ]

  // The kinds take turns in the settings.
  const inEachForm = ALL_KINDS.flatMap((kind) => formsOf(kind).map((form) => [kind, form] as const))
  it.each(inEachForm)('in another setting, in %s, if that is %s', async (kind, form) => {
    const scenario = { ...everything(kind), ...SETTINGS[ALL_KINDS.indexOf(kind) % SETTINGS.length] }
    // These forms must fail without a throw of their own.
    const ending = form === 'wrapped' || form === 'helper' ? 'returns' : 'throws'
    const calls = scenario.calls.map((call, at): Call => (at === 0 ? { ...call, form, ending } : call))
    await expectUndone({ ...scenario, calls })
  })

  it('at any point of any sequence of calls', () =>
    fc.assert(
      fc.property(scenarios, async (scenario) => void (await expectUndone(scenario))),
      { seed: searchSeed(2), numRuns: searchRounds(50, 50, 5_000) },
    ))
})

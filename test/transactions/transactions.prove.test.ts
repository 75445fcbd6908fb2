/** The long search of transactions.test.ts, and the proof that it notices each operation. */
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { searchRounds, searchSeed } from '../../scripts/rigs/rounds.ts'
import { differenceOf, expectUndone } from './expect-undone.ts'
import { play } from './play.ts'
import {
  ALL_KINDS,
  type Call,
  everything,
  type Kind,
  kindOf,
  RULES_OPERATIONS,
  type Scenario,
  STEP_OPERATIONS,
  scenarios,
} from './scenario.ts'

const SLOW = { timeout: 3_600_000 }
const SETTINGS: readonly Partial<Scenario>[] = [
  { hasInterest: true },
  { development: true, room: 'persistent' },
  { room: 'ranked' },
]

describe('a call that throws has changed nothing', () => {
  it('at any point of any sequence of calls', SLOW, () =>
    fc.assert(
      fc.property(scenarios, async (scenario) => void (await expectUndone(scenario))),
      { seed: searchSeed(2), numRuns: searchRounds(300, 300, 5_000) },
    ),
  )

  it.each(ALL_KINDS)('after every operation, in %s, in every setting and in a later stretch', SLOW, async (kind) => {
    const scenario = everything(kind)
    const later = scenario.calls.map((call): Call => ({ ...call, stretches: [[['Room.emit', 1]], ...call.stretches] }))
    for (const setting of SETTINGS) await expectUndone({ ...scenario, ...setting })
    if (!kindOf(kind).isNeverAsync) await expectUndone({ ...scenario, calls: later })
  })
})

describe('the comparison', () => {
  /** These change nothing that outlasts their call. `setLevel` throws in a running room. */
  const WITHOUT_TRACE = /raycast|contacts|StepContext.*andom|setLevel/
  const REFUSED_IN_RULES = /until it is full|beyond the edge/
  const WATCH: Call = { kind: 'message', stretches: [[['Player.watch', 0]]], ending: 'returns', pauseTicks: 1 }

  async function notesOf(kind: Kind, room: Scenario['room'], ...names: string[]): Promise<string[]> {
    const call: Call = { kind, stretches: [names.map((name) => [name, 2])], ending: 'returns' }
    const { notes } = await play({ ...everything(kind), room, calls: [WATCH, { ...WATCH, stretches: [[]] }, call] })
    return notes.filter((note) => !/^\d+: call /.test(note))
  }

  it.each([
    ['message', RULES_OPERATIONS],
    ['step', STEP_OPERATIONS],
  ] as const)('notices each operation of a %s that commits', SLOW, async (kind, names) => {
    const without = { ordinary: await notesOf(kind, 'ordinary'), ranked: await notesOf(kind, 'ranked') }
    const unnoticed: string[] = []
    for (const name of names) {
      const room = name === 'Room.rate' ? 'ranked' : 'ordinary'
      if (differenceOf(await notesOf(kind, room, name), without[room]) === undefined) unnoticed.push(name)
    }
    const isRefused = (name: string) => kind === 'message' && REFUSED_IN_RULES.test(name)
    expect(unnoticed).toEqual(names.filter((name) => WITHOUT_TRACE.test(name) || isRefused(name)))
  })
})

/** Tests the property of transactions.prove.test.ts: its comparison with the twin would notice each operation. */
import { describe, expect, it } from 'vitest'
import { differenceOf } from './expect-undone.ts'
import { play } from './play.ts'
import { type Call, everything, type Kind, RULES_OPERATIONS, type Scenario, STEP_OPERATIONS } from './scenario.ts'

describe('the comparison', () => {
  /** These change nothing that outlasts their call. `setLevel` throws in a running room. */
  const WITHOUT_TRACE = /raycast|contacts|StepContext.*andom|setLevel/
  const REFUSED_IN_RULES = /until it is full|beyond the edge/
  const WATCH: Call = { kind: 'message', operations: [['Player.watch', 0]], ending: 'returns', pauseTicks: 1 }

  async function notesOf(kind: Kind, room: Scenario['room'], ...names: string[]): Promise<string[]> {
    const call: Call = { kind, operations: names.map((name) => [name, 2]), ending: 'returns' }
    const { notes } = await play({ ...everything(kind), room, calls: [WATCH, { ...WATCH, operations: [] }, call] })
    return notes.filter((note) => !/^\d+: call /.test(note))
  }

  it.each([
    ['message', RULES_OPERATIONS],
    ['step', STEP_OPERATIONS],
  ] as const)('notices each operation of a %s that commits', async (kind, names) => {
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

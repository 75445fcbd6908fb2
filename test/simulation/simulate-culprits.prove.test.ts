/** Tests the simulation of calls that throw, and of joins that lose their welcome. */
import { expect, it } from 'vitest'
import { Transaction } from '../../server/src/room/match/transaction.ts'
import { FailedCalls } from '../../server/src/room/rules/failed-calls.ts'
import { expectFound } from './finding-bugs.ts'
import { runSimulation } from './src/run.ts'
import { replacing, type SeededBug } from './src/seeded-bug.ts'

const SLOW = { timeout: 300_000 }
/** A run without any faults is gentle, and has fewer bugs. */
const THROWING = {
  features: ['culprits', 'interest', 'secrets', 'saves', 'bank', 'timers', 'lists'],
  faults: ['reorder'],
  shards: 3,
} as const

it('keeps all rooms, connections, gold and secrets through throws in every kind of call', SLOW, async () => {
  const features = THROWING.features.filter((name) => name !== 'bank')
  const result = await runSimulation({ ...THROWING, features, seed: 1, minutes: 1 })
  expect(result.violations, result.lastEvents.join('\n')).toEqual([])
  expect(result.reconnects).toBe(0)
  for (const [name, count] of Object.entries(result.culprits ?? { culprits: 0 })) expect(count, name).toBeGreaterThan(0)
})

it('counts each join once, although its welcome is lost', SLOW, async () => {
  const result = await runSimulation({
    ...THROWING,
    features: ['saves', 'bank', 'lost-welcomes'],
    seed: 1,
    minutes: 0.5,
  })
  expect(result.violations, result.lastEvents.join('\n')).toEqual([])
  expect(result['lost-welcomes']?.lost).toBeGreaterThan(3)
})

const BUGS: readonly SeededBug[] = [
  {
    ...THROWING,
    name: 'a call that throws keeps its changes',
    what: 'half a trade stays',
    breaks: 'throw left a trace',
    withinSeeds: 5,
    plant: replacing(Transaction.prototype, 'rollBack', () => Transaction.prototype.commit),
  },
  {
    ...THROWING,
    name: 'output does not wait for its call to commit',
    what: 'players get the messages of a call that is undone',
    breaks: 'throw left a trace',
    withinSeeds: 5,
    plant: replacing(Transaction.prototype, 'onCommit', () => (run) => run()),
  },
  {
    ...THROWING,
    name: 'a timer that throws fails its room',
    what: 'all players reconnect',
    breaks: 'error in a room',
    withinSeeds: 5,
    plant: replacing(
      FailedCalls.prototype,
      'add',
      (real) =>
        function (this: FailedCalls, name, error, player, details) {
          if (name.startsWith('timers.')) throw error
          real.call(this, name, error, player, details)
        },
    ),
  },
]

for (const bug of BUGS) it(`finds the seeded bug that ${bug.name}`, SLOW, () => expectFound(bug))

/**
 * Checks the rules for memberships and leases in small clusters, by trying all possible orders of events. Also puts
 * bugs into the rules on purpose, and checks that they are found. `membership-model.ts` says what the model simplifies.
 */
import { describe, expect, it } from 'vitest'
import { rounds } from '../../../../scripts/rigs/rounds.ts'
import { MEMBERSHIP_RULES, type MembershipRules } from '../../../src/cluster/membership/lease-rules.ts'
import { explore, type Model } from './explore.ts'
import { type Mistake, type ViewCase, ViewModel } from './membership-model.ts'

/** A lease lasts 2 ticks, or 3 on a slow clock. So a takeover waits 3 ticks. */
const base = { rules: MEMBERSHIP_RULES, times: { leaseMs: 2, clockBound: 1.25 }, messages: 1 }
const owner = [[0, 1, 2]]
const ownerGoes: ViewCase = { ...base, lives: 3, views: [owner, [[1, 2]]], homes: [0, 1] }
const homeGoes: ViewCase = { ...base, lives: 3, views: [owner, [[0, 1]]], homes: [2, 0] }
const grown: ViewCase = { ...base, lives: 3, views: [[[0]], owner, [[1, 2]]], homes: [0, 1, 2] }
const replaced: ViewCase = {
  ...base,
  lives: 4,
  views: [owner, [[0, 1, 3]], [[1, 3]]],
  homes: [0, 1, 1],
  behind: [2],
}
const thenJoined: ViewCase = { ...base, lives: 4, views: [owner, [[1, 2]], [[1, 2, 3]]], homes: [0, 2, 3] }
const wasRemoved: ViewCase = { ...base, lives: 3, views: [owner, [[1, 2]], owner], homes: [0, 1, 1] }
const four = [[0, 1, 2, 3]]
const swapped: ViewCase = {
  ...base,
  lives: 4,
  views: [four, four, [[1, 2, 3]]],
  voters: [
    [0, 1, 2],
    [0, 1, 3],
    [1, 2, 3],
  ],
  homes: [0, 0, 1],
}
/** The voters change as given, while all three shards stay members. Then the owner is removed. */
const withVoters = (...voters: readonly (readonly number[])[]): ViewCase => ({
  ...base,
  lives: 3,
  views: [...voters.map(() => owner), [[1, 2]]],
  voters: [...voters, [1, 2]],
  homes: [...voters.map(() => 0), 1],
})

/**
 * Each entry has a description, a scenario, and a number of states. The model checker must find more states than that.
 * Otherwise the model lacks some steps.
 */
const cases: readonly (readonly [string, ViewCase, number])[] = [
  ['a voter is swapped for another member, and then the owner is removed', swapped, 200_000],
  ['the owner stops being a voter, and is then removed', withVoters([0, 1], [1, 2]), 5_000],
  ['a voter is dropped without a successor, and then the owner is removed', withVoters([0, 1, 2], [0, 1]), 20_000],
  ['a voter is swapped out and in again, and then the owner is removed', withVoters([1], [2], [1]), 5_000],
  ['the owner dies, or is removed while it is alive', { ...ownerGoes, messages: 2, deaths: 1 }, 60_000],
  ['the owner is removed while it is alive, and its clock is slow', { ...ownerGoes, messages: 2, slow: [0] }, 90_000],
  ['the owner stalls and is removed', { ...ownerGoes, stalls: 1 }, 20_000],
  [
    'a third shard joins, and the owner is removed',
    { ...base, lives: 3, views: [[[0, 1]], owner, [[1, 2]]], homes: [1, 2, 2] },
    30_000,
  ],
  ['two shards join one, and remove it', grown, 60_000],
  ['one shard replaces another, and then the owner is removed', replaced, 180_000],
  [
    'the owner dies while another shard joins',
    { ...base, lives: 4, views: [owner, [[1, 2, 3]]], homes: [0, 3], deaths: 1 },
    50_000,
  ],
  ['the owner is removed, and then a new shard is the coordinator', thenJoined, 70_000],
  [
    'the owner is removed, and then the next owner',
    { ...base, lives: 3, views: [owner, [[1, 2]], [[2]]], homes: [0, 1, 2] },
    130_000,
  ],
  ['the owner is removed during a move', { ...ownerGoes, homes: [2, 1], handOvers: 1 }, 110_000],
  ['the coordinator is removed during a move', { ...homeGoes, handOvers: 1 }, 15_000],
  [
    'another member is removed during a move',
    { ...ownerGoes, views: [owner, [[0, 2]]], homes: [2, 2], handOvers: 1 },
    15_000,
  ],
  ['a membership contains a shard that was removed before', wasRemoved, 25_000],
]

/**
 * Bugs that the test puts into the rules on purpose, to see that the model checker finds them. Each entry replaces one
 * rule by a wrong one.
 */
const wrongRules: readonly (readonly [string, ViewCase, Partial<MembershipRules>])[] = [
  ['a grant counts under any membership', replaced, { grantCounts: () => true }],
  [
    'a voter grants leases until it installs the next membership',
    ownerGoes,
    { mayGrant: (installed, _voted, asked) => MEMBERSHIP_RULES.mayGrant(installed, undefined, asked) },
  ],
  [
    'a lease counts from the answer',
    ownerGoes,
    { grantEndMs: (_sentMs, answeredMs, { leaseMs }) => answeredMs + leaseMs },
  ],
  [
    'rooms of a shard that refuses connections are taken over at once',
    ownerGoes,
    {
      takeoverWaitMs: (ages, evidence, times) =>
        evidence.refused ? 0 : MEMBERSHIP_RULES.takeoverWaitMs(ages, evidence, times),
    },
  ],
  ['a new voter ignores leases from the membership before', replaced, { newestGrantMs: (lastGrantMs) => lastGrantMs }],
  [
    'a member that becomes a voter ignores earlier leases',
    withVoters([1], [2]),
    { newestGrantMs: (lastGrantMs) => lastGrantMs },
  ],
  ['one grant is enough for a lease', ownerGoes, { leaseEndMs: (ends) => Math.max(Number.NEGATIVE_INFINITY, ...ends) }],
]

/** Bugs that the test puts into the simulated shards on purpose, to see that the model checker finds them. */
const wrongShards: readonly (readonly [Mistake, ViewCase])[] = [
  ['self-grants-after-vote', ownerGoes],
  ['acts-after-stall-without-looking', { ...ownerGoes, stalls: 1 }],
  ['names-before-all-claims', { ...homeGoes, homes: [2, 1] }],
  ['joiner-takes-over-at-once', thenJoined],
  ['word-of-an-older-view', { ...homeGoes, handOvers: 1 }],
  ['removed-life-returns', wasRemoved],
  ['former-voter-grants', withVoters([1], [2])],
  ['former-voter-votes', withVoters([1], [2])],
]

function violationOf(viewCase: ViewCase): readonly string[] {
  const { violation } = explore(new ViewModel(viewCase), { maxStates: 1_000_000 })
  expect(violation?.what).toMatch(/act at once|was removed|epoch that is over/)
  return violation?.steps ?? []
}

describe('two shards never run a room at the same time, even if', () => {
  // A short test run checks only the last scenarios of the list, which are the smallest.
  it.each(cases.slice(-rounds(2, cases.length)))('%s', (_name, viewCase, floor) => {
    const { violation, states } = explore(new ViewModel(viewCase), { maxStates: 1_000_000 })
    expect(violation).toBeUndefined()
    expect(states).toBeGreaterThan(floor)
  })
})

describe('the model checker finds the seeded bug', () => {
  it.each(wrongRules.slice(-rounds(1, wrongRules.length)))('%s', (_name, viewCase, wrong) => {
    expect(violationOf({ ...viewCase, rules: { ...MEMBERSHIP_RULES, ...wrong } }).length).toBeGreaterThan(5)
  })

  it('the wait before a takeover ignores the clock bound, which only shows if a clock is slow', () => {
    const unbound = { ...ownerGoes, times: { leaseMs: 2, clockBound: 1 } }
    expect(violationOf({ ...unbound, slow: [0] }).join()).toContain('a tick passes, but not for 0')
    expect(explore(new ViewModel(unbound), { maxStates: 1_000_000 }).violation).toBeUndefined()
  })

  it.each(wrongShards.slice(0, rounds(1, wrongShards.length)))('%s', (mistake, viewCase) => {
    expect(violationOf({ ...viewCase, mistake }).length).toBeGreaterThan(5)
  })
})

describe('the model checker', () => {
  const counting = (bad: number): Model<number> => ({
    initial: [1],
    successors(state, emit) {
      if (state < 100) emit(state + 1, 'one more')
      if (state < 100) emit(state * 2, 'doubled')
    },
    violation: (state) => (state === bad ? `it is ${bad}` : undefined),
    key: (state) => String(state),
  })

  it('reports a shortest path to a violation', () => {
    const { violation } = explore(counting(12), { maxStates: 1_000 })
    expect(violation).toEqual({ what: 'it is 12', steps: ['one more', 'one more', 'doubled', 'doubled'] })
  })

  it('visits each state once, and throws if there are too many', () => {
    const all = explore(counting(-1), { maxStates: 1_000 })
    expect(all.violation).toBeUndefined()
    expect(all.states).toBe(149)
    expect(() => explore(counting(-1), { maxStates: 100 })).toThrow('nothing is proven')
  })
})

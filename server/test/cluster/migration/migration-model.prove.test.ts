/**
 * Moves a room in several small test scenarios, and checks every state that the real move protocol can reach. Then the
 * test puts bugs into the rules of the protocol on purpose, and checks that each of them is found. `migration-model.ts` says
 * what is simplified.
 */
import { describe, expect, it } from 'vitest'
import { rounds } from '../../../../scripts/rigs/rounds.ts'
import { MOVE_RULES, type MoveRules } from '../../../src/cluster/migration/migration-rules.ts'
import { explore, type Model } from '../model/explore.ts'
import { type MoveCase, MoveModel, type MoveState } from './migration-model.ts'

const all = [0, 1, 2]
const base: MoveCase = { rules: MOVE_RULES, views: [all], homes: [2], holder: 2 }
const same: MoveCase = { ...base, views: [all, all], homes: [2, 2] }
const targetDies: MoveCase = { ...base, views: [all, [0, 2]], homes: [2, 2], crashes: [1] }
const targetGoes: MoveCase = { ...base, views: [all, [0, 2]], homes: [2, 0] }

/**
 * Each entry has a description, the test scenario, and the number of states that the checker must exceed. If it finds
 * fewer states, the model lacks some steps.
 */
const cases: readonly (readonly [string, MoveCase, number])[] = [
  ['only messages are lost, and the owner is told to abort', { ...base, aborts: true, ticks: 2 }, 3_500],
  ['the owner is the coordinator, and the target is the standby', { ...base, homes: [0], holder: 1, ticks: 2 }, 2_000],
  ['the membership changes, but no shard is removed', same, 10_000],
  ['the target dies', targetDies, 19_000],
  ['the target is removed while it is alive', targetGoes, 12_000],
  ['the target dies, which is the only standby', { ...targetDies, holder: 1 }, 13_000],
  ['the owner dies', { ...base, views: [all, [1, 2]], homes: [2, 1], crashes: [0] }, 24_000],
  ['the owner is removed while it is alive', { ...base, views: [all, [1, 2]], homes: [0, 2] }, 15_000],
  ['the coordinator dies', { ...base, views: [all, [0, 1]], homes: [2, 1], crashes: [2] }, 13_000],
  ['an upgrade, in which messages are lost', { ...base, isUpgrade: true, aborts: true, ticks: 2 }, 1_000],
  ['an upgrade, whose target dies', { ...targetDies, isUpgrade: true }, 5_000],
  [
    'an upgrade, whose owner dies',
    { ...base, isUpgrade: true, views: [all, [1, 2]], homes: [2, 1], crashes: [0] },
    5_000,
  ],
]

/** Bugs that the test puts in on purpose. Each one replaces a rule of the move protocol by a wrong one. */
const mistakes: readonly (readonly [string, MoveCase, Partial<MoveRules>])[] = [
  ['the target accepts a handoff from another membership', same, { acceptsMembership: () => true }],
  [
    'the target accepts a handoff that it has already answered',
    base,
    { mayOpen: (facts) => MOVE_RULES.mayOpen({ ...facts, answered: undefined }) },
  ],
  [
    'the target continues before it has the last ticks',
    { ...base, ticks: 2 },
    { mayOpen: (facts) => MOVE_RULES.mayOpen({ ...facts, tick: facts.held?.tick ?? 0 }) },
  ],
  ['the target runs the room, but says that the move is cancelled', base, { answerToCancel: () => 'cancelled' }],
  ['the old owner continues without an answer', base, { mayGoOn: () => true }],
  ['the old owner continues under its old epoch', base, { epochToGoOn: ({ epoch }) => epoch }],
  ['the old owner deletes the only other copy', { ...targetDies, holder: 1 }, { mayForget: () => true }],
]

/**
 * Adds a check to the model: when all faults end, the room must recover. This is slow, so only every `each`-th state is
 * checked.
 */
function settling(model: MoveModel, each: number): Model<MoveState> {
  let looked = 0
  return {
    initial: model.initial,
    successors: (state, emit) => model.successors(state, emit),
    key: (state) => model.key(state),
    violation: (state) => model.violation(state) ?? (looked++ % each === 0 ? model.unsettled(state) : undefined),
  }
}

describe('moves', () => {
  // A short run checks only the first scenarios, which are the smallest.
  it.each(cases.slice(0, rounds(2, cases.length)))(
    'keep a room on one shard with all its committed ticks: %s',
    (_name, about, atLeast) => {
      const { states, violation } = explore(settling(new MoveModel(about), 200), { maxStates: 100_000 })
      expect(violation).toBeUndefined()
      expect(states).toBeGreaterThan(atLeast)
    },
  )

  it('can succeed, be refused, or be interrupted by a change of membership, and the model reaches all of this', {
    tags: ['long'],
  }, () => {
    const reached = new Set<string>()
    const model = new MoveModel(same)
    const watch = (state: MoveState) => {
      const [owner, target] = state.shards
      if (target?.running && owner?.halted === undefined && owner?.memory.outgoing.size === 0) reached.add('moved')
      if (owner?.running && owner.running.epoch.k > 1) reached.add('goes on under another epoch')
      if (owner?.memory.stranded.size === 1) reached.add('in the air')
      if (target?.memory.early.size === 1) reached.add('a word that overtook its records')
      // A violation ends the search.
      return reached.size === 4 ? 'all were reached' : undefined
    }
    explore(
      {
        initial: model.initial,
        successors: (state, emit) => model.successors(state, emit),
        key: (state) => model.key(state),
        violation: watch,
      },
      { maxStates: 100_000 },
    )
    expect([...reached].sort()).toEqual([
      'a word that overtook its records',
      'goes on under another epoch',
      'in the air',
      'moved',
    ])
  })

  it.each(mistakes.slice(0, rounds(2, mistakes.length)))(
    'the model checker finds the seeded bug: %s',
    (_name, about, change) => {
      const model = new MoveModel({ ...about, rules: { ...MOVE_RULES, ...change } })
      const found = explore(model, { maxStates: 100_000 }).violation
      expect(found ?? explore(settling(model, 1), { maxStates: 100_000 }).violation).toBeDefined()
    },
  )
})

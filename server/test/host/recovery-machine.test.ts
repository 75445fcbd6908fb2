/** Every state of a room's recovery against every event. */
import { describe, expect, it } from 'vitest'
import { DeployTracker } from '../../src/host/recovery/deploy-tracker.ts'
import { decide, isRefused } from '../../src/host/recovery/recovery-machine.ts'
import type { Facts, RecoveryEvent, RecoveryState } from '../../src/host/recovery/recovery-states.ts'

type Row = [facts: Partial<Facts>, changes: Record<string, string | undefined>]

const FACTS: Facts = { nowMs: 1_000, tick: 500, tickRate: 10, release: 'old', maySuspend: true }
const STATES: Record<string, RecoveryState> = {
  stored: { name: 'stored' },
  running: { name: 'running' },
  once: { name: 'retrying', failures: 1, failedTick: 401 },
  twice: { name: 'retrying', failures: 2, failedTick: 401 },
  recovered: { name: 'retrying', failures: 2, failedTick: 400 },
  held: { name: 'held', untilMs: 1_001, mayRestore: true },
  expired: { name: 'held', untilMs: 1_000, mayRestore: false },
  ending: { name: 'ending', mayRestore: true },
  bare: { name: 'ending', mayRestore: false },
  over: { name: 'over' },
}
const EVENTS: Record<string, RecoveryEvent> = {
  arrived: { name: 'arrived', crash: undefined },
  blamed: { name: 'arrived', crash: 'blamed' },
  loop: { name: 'arrived', crash: 'loop' },
  threw: { name: 'threw', hasLastGood: true },
  broke: { name: 'threw', hasLastGood: false },
  newcomer: { name: 'newcomer' },
  wanted: { name: 'row-wanted' },
  closed: { name: 'closed' },
  time: { name: 'time' },
}

/** The outcome of each pair that changes anything. "bare" means without `onRestore`. */
function table(facts: Partial<Facts>) {
  const pairs = Object.entries(STATES).flatMap((from) =>
    Object.entries(EVENTS).map((event) => [...from, ...event] as const),
  )
  return Object.fromEntries(
    pairs.flatMap(([from, before, name, event]) => {
      const { state, action } = decide(Object.freeze(before), event, { ...FACTS, ...facts })
      const words = [
        action,
        state.name,
        'failures' in state && state.failures,
        'mayRestore' in state && !state.mayRestore && 'bare',
      ].filter(Boolean)
      return state === before && action === 'none' ? [] : [[`${from} ${name}`, words.join(' ')]]
    }),
  )
}

const WITHOUT_DEPLOY = {
  'stored arrived': 'none running',
  'running broke': 'close over',
  'held newcomer': 'enter ending',
  'held wanted': 'enter ending',
  'held closed': 'enter ending',
  'expired closed': 'enter ending bare',
  'expired newcomer': 'enter ending bare',
  'expired wanted': 'enter ending bare',
  'expired time': 'enter ending bare',
  'ending threw': 'rewind ending bare',
  'ending broke': 'close over',
  'bare threw': 'close over',
  'bare broke': 'close over',
  'stored blamed': 'enter ending bare',
  'stored loop': 'enter ending',
  'running threw': 'rewind retrying 1',
  'once threw': 'rewind retrying 2',
  'once broke': 'close over',
  'twice threw': 'rewind ending',
  'twice broke': 'close over',
  'recovered threw': 'rewind retrying 1',
  'recovered broke': 'close over',
  'recovered time': 'none running',
}

it.each<Row>([
  [{ release: 'old' }, {}],
  [{ release: 'maybe-new' }, { 'twice threw': 'rewind held' }],
  [
    { release: 'new' },
    { 'twice threw': 'rewind held', 'stored blamed': 'enter held bare', 'stored loop': 'none running' },
  ],
  [{ release: 'new', maySuspend: false }, { 'stored loop': 'none running' }],
])('every state answers every event, with %j', (facts, changes) => {
  expect(table(facts)).toEqual({ ...WITHOUT_DEPLOY, ...changes })
})

it('only the copy of a match that is blamed again is refused', () => {
  const kinds = ['blamed', 'blamed-again', 'loop'] as const
  expect(kinds.map((kind) => isRefused({ kind, strikes: 0, why: '' }))).toEqual([false, true, false])
})

it.each([
  [{ name: 'suspected' }, 'old', 'none retrying 1'],
  [{ name: 'suspected' }, 'edited', 'none retrying 1'],
  [{ name: 'suspected' }, 'new', 'rewind held, and then enter retrying'],
] as const)('after one failure, %j in a release that is %s leads to: %s', (event, release, outcome) => {
  const before = { name: 'retrying', failures: 1, failedTick: 401 } as const
  const { state, action } = decide(before, event, { ...FACTS, release })
  const later = decide(state, { name: 'time' }, { ...FACTS, nowMs: 200_000 })
  const then = later.action === 'none' ? '' : `, and then ${later.action} ${later.state.name}`
  expect(`${action} ${state.name}${'failures' in state ? ` ${state.failures}` : ''}${then}`).toBe(outcome)
})

it('a new player does not end a held match that can play on', () => {
  const held = { name: 'held', untilMs: 9_000, mayRestore: true, mayResume: true } as const
  expect(decide(held, { name: 'newcomer' }, FACTS)).toMatchObject({ state: { name: 'retrying' }, action: 'enter' })
})

describe('a process', () => {
  it.each([
    ['other code', 'b', { code: 'a' }, 'new', 'old'],
    ['a release that records no code', 'b', {}, 'new', 'old'],
    ['its own code', 'b', { code: 'b', isStopped: true }, 'old', 'old'],
    ['its own code, which has crashed after its deploy', 'b', { code: 'b', deployedMs: 990_000 }, 'new', 'old'],
    ['its own code, long after its deploy', 'b', { code: 'b', deployedMs: 0 }, 'old', 'old'],
    ['a stopped game that is not built', undefined, { isStopped: true }, 'new', 'old'],
    ['a crashed game that is not built', undefined, {}, 'maybe-new', 'old'],
  ])('that gets a match from %s knows whether a rollback could help', (_, code, head, now, later) => {
    const deploys = new DeployTracker(code)
    deploys.arrived(head, false, 1_000_000)
    expect([deploys.release(1_000_000, 0), deploys.release(1_180_000, 180_000)]).toEqual([now, later])
  })
})

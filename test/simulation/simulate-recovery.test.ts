/** Tests the simulation of payouts, throws and bad releases. */
import { describe, expect, it } from 'vitest'
import { DeployTracker } from '../../server/src/host/recovery/deploy-tracker.ts'
import { EffectIds } from '../../server/src/room/effects/effect-ids.ts'
import { SideEffectQueue } from '../../server/src/room/effects/side-effect-queue.ts'
import { RoomClosePolicy } from '../../server/src/room/lifecycle/room-close-policy.ts'
import { expectFound } from './finding-bugs.ts'
import { closeRoom } from './src/game/feature-context.ts'
import { PayoutLedger } from './src/play/payout-ledger.ts'
import { runSimulation } from './src/run.ts'
import { replacing, type SeededBug } from './src/seeded-bug.ts'

const LONG = { tags: ['long'] }
const PAYING = {
  features: ['shared-disk', 'payouts'],
  faults: ['crash'],
  shards: 3,
  withinSeeds: 80,
} as const
const THROWING = ['shared-disk', 'payouts', 'throws'] as const

const BUGS: readonly SeededBug[] = [
  {
    ...PAYING,
    name: 'the ids of payouts count the effects of their room',
    what: 'a resumed match uses an id again, so the backend skips a payout',
    breaks: 'two payouts have one id',
    faults: ['move', 'delay'],
    plant: replacing(
      EffectIds.prototype,
      'on',
      () =>
        function (this: EffectIds) {
          return this.inTick(0)
        },
    ),
  },
  {
    ...PAYING,
    name: 'an ended match calls onRestore',
    what: 'the hook could start effects',
    breaks: 'hook ran after the end',
    plant: replacing(
      RoomClosePolicy.prototype,
      'endAt',
      (real) =>
        function (this: RoomClosePolicy, tick, reason) {
          real.call(this, tick, reason, false)
        },
    ),
  },
  {
    ...PAYING,
    name: 'a resumed room forgets its effects',
    what: 'a payout is lost',
    breaks: 'cluster did not recover',
    firstSeed: 28,
    plant: replacing(SideEffectQueue.prototype, 'adopt', () => () => {}),
  },
  {
    ...PAYING,
    name: 'no release counts as new',
    what: 'a bad release ends its matches before the rollback',
    breaks: 'failing room is not suspended',
    features: THROWING,
    faults: [],
    plant: replacing(DeployTracker.prototype, 'release', () => () => 'old'),
  },
]

describe('the simulation of recovery', () => {
  it('pays once for each id, and reports a payout with two ids, and an id with two payouts', () => {
    const rules: string[] = []
    const ledger = new PayoutLedger((rule) => rules.push(rule))
    ledger.book('a', 'Ann leaves')
    ledger.book('a', 'Ann leaves')
    expect([ledger.count, ledger.repeated, rules]).toEqual([1, 1, []])
    ledger.book('b', 'Ann leaves')
    ledger.book('a', 'Bob leaves')
    expect([rules, ledger.has('Bob leaves')]).toEqual([['paid twice', 'two payouts have one id'], false])
  })

  it.each([
    ['throws at once', 1, 'holds'],
    ['throws later', 3, 'holds'],
    ['crashes past the limit', 6, 'crashLoops'],
  ])('keeps all seats on shards through the rollback of a release that %s', LONG, async (_, seed, count) => {
    const result = await runSimulation({ seed, shards: 3, minutes: 0.25, faults: [], features: THROWING })
    expect(result.violations, result.lastEvents.join('\n')).toEqual([])
    expect(result.throws?.[count]).toBeGreaterThan(0)
  })

  it('keeps all seats on shards through the rollback of a release whose views throw', LONG, async () => {
    const features = [...THROWING, 'views'] as const
    const result = await runSimulation({ seed: 2, shards: 3, minutes: 0.25, faults: [], features })
    expect(result.violations, result.lastEvents.join('\n')).toEqual([])
    expect(result.throws?.holds).toBeGreaterThan(0)
  })

  it.each([50, 4_000])('pays for an end if its shard dies, and is back after %i ms', LONG, async (backMs) => {
    const { violations, payouts } = await runSimulation({
      ...{ seed: 1, shards: 3, minutes: 0.3, faults: [], features: PAYING.features },
      script({ time, machines, play: { stage } }) {
        time.at(6_000, () => closeRoom(stage, 'match-1'))
        stage.failures.onPayout = (index) => {
          stage.failures.onPayout = () => {}
          time.at(time.now() + 300, () => machines[index]?.crash('crashes'))
          time.at(time.now() + 300 + backMs, () => machines[index]?.start())
        }
      },
    })
    expect([violations, payouts?.excused]).toEqual([[], 0])
    expect(payouts?.paid).toBeGreaterThan(2)
  })

  for (const bug of BUGS) it(`finds the seeded bug that ${bug.name}`, LONG, () => expectFound(bug))
})

import { expect, it } from 'vitest'
import { FailureDetector } from '../../../src/cluster/membership/failure-detector.ts'
import { SlowShardTracker } from '../../../src/cluster/membership/slow-shard-tracker.ts'
import type { Membership } from '../../../src/core/membership.ts'

const MEMBERS = ['aa', 'bb'].map((life) => ({ life })) as unknown as Membership['members']

it('a member that has no lease for two seconds is new evidence, which makes voters tell each other at once', () => {
  const detector = new FailureDetector('aa', { evidenceMs: 2_000, askEveryMs: 100 }, new SlowShardTracker('aa'))
  detector.setMembership({ cluster: 'c', generation: 1, number: 1, members: MEMBERS, voters: ['aa', 'bb'] }, 0)
  const ask = (seq: number, leaselessMs: number) => {
    const view = { generation: 1, number: 1 }
    detector.onLeaseRequest(
      'bb',
      { kind: 'ask', view, seq, gotSeq: seq - 1, leaselessMs, lateMs: 0, takesLonger: false },
      seq * 100,
    )
    detector.advance(100, true)
  }
  let seq = 0
  for (; seq < 30; seq++) ask(seq, 0)
  const { version } = detector
  for (let leaselessMs = 0; leaselessMs < 2_000; leaselessMs += 100) ask(seq++, leaselessMs)
  expect([detector.evidenceAgainst('bb'), detector.version]).toEqual([undefined, version])
  for (let times = 0; times < 5; times++) ask(seq++, 2_000 + 100 * times)
  expect([detector.evidenceAgainst('bb'), detector.suspects(), detector.version]).toEqual([
    'leaseless',
    ['bb'],
    version + 1,
  ])
  ask(seq, 0)
  expect(detector.evidenceAgainst('bb')).toBeUndefined()
})

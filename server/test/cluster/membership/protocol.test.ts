import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { rounds } from '../../../../scripts/rigs/rounds.ts'
import { MembershipHistory } from '../../../src/cluster/consensus/membership-history.ts'
import { chooseVoters } from '../../../src/cluster/membership/choose-voters.ts'
import { MEMBERSHIP_RULES, type MembershipRules } from '../../../src/cluster/membership/lease-rules.ts'
import { type HistoryMessage, parseMembershipMessage } from '../../../src/cluster/membership/messages.ts'
import { rememberedQuorums } from '../../../src/cluster/membership/saved-membership.ts'
import { compareMemberships } from '../../../src/core/membership.ts'
import { Machine, Rig } from './rig.ts'

function namesOf(machine: Machine): string {
  return (machine.membership.view?.members ?? [])
    .map(({ name }) => name)
    .sort()
    .join(' ')
}

function three(seed = 1, rules: MembershipRules = MEMBERSHIP_RULES): [Rig, Machine, Machine, Machine] {
  const rig = new Rig({ seed, rules })
  const [a, b, c] = rig.grow(3)
  if (!a || !b || !c) throw new Error('three')
  return [rig, a, b, c]
}

it('no voter suspects a new member because it has long waited to join', () => {
  const [rig, a] = three()
  const late = new Machine(rig, 'late', { kind: 'join' })
  late.start(late.membership)
  rig.run(6_000)
  rig.gossip()
  const evidence = new Set<string | undefined>()
  for (let ms = 0; ms < 3_000; ms += 5) {
    rig.run(5)
    for (const member of a.membership.status(0).members) evidence.add(member.evidence)
  }
  expect([namesOf(a), [...evidence]]).toEqual(['late m0 m1 m2', [undefined]])
})

describe('the size of a cluster', () => {
  const SIZES = [
    [1, 0],
    [2, 0],
    [3, 1],
    [5, 2],
    [9, 3],
    [50, 3],
  ] as const
  // The largest cluster takes too long for CI.
  for (const [size, survives] of SIZES.slice(0, rounds(SIZES.length - 1, SIZES.length))) {
    it(`a cluster of ${size} gets leases, and survives the failure of ${survives}`, { tags: ['long'] }, () => {
      const rig = new Rig({ seed: size })
      const machines = rig.grow(size)
      expect(machines.every((machine) => rig.holds(machine))).toBe(true)
      expect(machines[0]?.membership.view?.voters.length).toBe(Math.min(7, size))
      expect(machines[0]?.membership.status(0).survives).toBe(survives)
      // Crash voters, because the failure of a voter matters most.
      const voters = machines.filter(({ shardId }) => machines[0]?.membership.view?.voters.includes(shardId))
      for (const voter of voters.slice(0, survives)) rig.crash(voter)
      rig.run(6_000)
      const left = machines.filter(({ alive }) => alive)
      for (const machine of left) expect(machine.membership.view?.members.length).toBe(size - survives)
      expect(left.every((machine) => rig.holds(machine))).toBe(true)
    })
  }

  it('a cluster of two logs that it cannot fail over, and does not', () => {
    const rig = new Rig()
    const [a, b] = rig.grow(2)
    if (!a || !b) throw new Error('two')
    expect(a.notes.join()).toContain('two shards: if one fails, the other one pauses its rooms')
    rig.crash(b)
    rig.run(10_000)
    expect(namesOf(a)).toBe('m0 m1')
    expect(rig.holds(a)).toBe(false)
  })
})

describe('the removal of members', () => {
  it('removes a silent member within three seconds', { tags: ['long'] }, () => {
    for (let seed = 1; seed <= 10; seed++) {
      const rig = new Rig({ seed })
      const [a, b, c] = rig.grow(5)
      if (!a || !b || !c) throw new Error('five')
      rig.crash(a)
      expect(rig.until(() => [b, c].every((one) => !namesOf(one).includes('m0')), 5_000)).toBeLessThan(3_000)
    }
  })

  it('removes a member that refuses connections within 1.5 seconds, but still waits for its lease to end', () => {
    const [rig, a, b, c] = three()
    rig.refuses = true
    rig.crash(c)
    expect(rig.until(() => namesOf(a) === 'm0 m1', 3_000)).toBeLessThan(1_500)
    expect(a.membership.takeoverFromMs - a.local(rig.nowMs)).toBeGreaterThan(0)
    expect(rig.holds(b)).toBe(true)
  })

  it('keeps a member that only one voter cannot reach', () => {
    const [rig, a, b, c] = three()
    const { view: membership } = a.membership
    rig.loss = (from, to) => ((from === a && to === c) || (from === c && to === a) ? 1 : undefined)
    rig.run(30_000)
    for (const one of [a, b, c]) {
      expect(one.membership.view).toEqual(membership)
      expect(rig.holds(one)).toBe(true)
    }
  })

  it('removes no member in ten minutes of 30 % packet loss in each direction', { tags: ['long'] }, () => {
    const rig = new Rig({ seed: 6 })
    const machines = rig.grow(5)
    const membership = machines[0]?.membership.view
    rig.weather.loss = 0.3
    rig.run(600_000)
    for (const one of machines) expect(one.membership.view).toEqual(membership)
  })

  it('removes no member when the whole network fails for a while', () => {
    const [rig, a, b, c] = three()
    const { view: membership } = a.membership
    rig.split([[a], [b], [c]])
    rig.run(8_000)
    expect([a, b, c].some((one) => rig.holds(one))).toBe(false)
    rig.heal()
    rig.run(4_000)
    for (const one of [a, b, c]) {
      expect(one.membership.view).toEqual(membership)
      expect(rig.holds(one)).toBe(true)
    }
  })

  it('keeps a shard that stalls for a second, and removes one that stalls for five', () => {
    const [rig, a, b, c] = three()
    c.stall(1_000)
    rig.run(990)
    expect(rig.holds(c)).toBe(false)
    rig.run(500)
    expect(rig.holds(c)).toBe(true)
    c.stall(5_000)
    rig.run(7_000)
    expect(namesOf(a)).toBe('m0 m1')
    expect(c.removed).toBeDefined()
    expect(b.removed).toBeUndefined()
  })

  it('removes the smaller part of a split cluster, which has lost its leases by then', () => {
    const rig = new Rig({ seed: 4 })
    const machines = rig.grow(5)
    rig.split([machines.slice(0, 3), machines.slice(3)])
    rig.run(5_000)
    expect(machines.map((machine) => rig.holds(machine))).toEqual([true, true, true, false, false])
    rig.heal()
    rig.run(3_000)
    expect(machines.map(({ removed }) => removed !== undefined)).toEqual([false, false, false, true, true])
  })
})

describe('votes and leases', () => {
  /** Shards a and b vote to remove c, which is alive. Shard b does not learn that the vote has succeeded. */
  function decideUnheard(rules: MembershipRules): Machine {
    const [rig, a, b, c] = three(2, rules)
    const carry = rig.carry.bind(rig)
    rig.carry = (from, to, message, lane) => {
      if (from !== a || message.kind !== 'chain') carry(from, to, message, lane)
    }
    rig.loss = (from, to) =>
      from === a && a.membership.view?.number !== b.membership.view?.number && to !== a ? 1 : undefined
    for (let i = 0; i < 100 && namesOf(a) !== 'm0 m1'; i++) {
      a.membership.connectionRefused(c.shardId, a.local(rig.nowMs))
      b.membership.connectionRefused(c.shardId, b.local(rig.nowMs))
      rig.run(10)
    }
    expect(namesOf(a)).toBe('m0 m1')
    rig.run(3_000)
    expect(rig.holds(c)).toBe(false)
    return b
  }

  it('a voter that has voted for the next membership grants no more leases, whether it knows the result or not', () => {
    decideUnheard(MEMBERSHIP_RULES)
    const mayGrant: MembershipRules['mayGrant'] = (installed, _voted, asked) =>
      compareMemberships(installed, asked) === 0
    expect(() => decideUnheard({ ...MEMBERSHIP_RULES, mayGrant })).toThrow(/may take over/)
  })

  it('a change that removes no member does not interrupt leases', () => {
    const [rig, a, b, c] = three()
    c.membership.describe({ draining: true, weight: 3 }, c.local(rig.nowMs))
    while (a.membership.view?.members.find(({ life: shardId }) => shardId === c.shardId)?.draining !== true) {
      expect([a, b, c].every((one) => rig.holds(one))).toBe(true)
      rig.run(5)
      expect(rig.nowMs).toBeLessThan(30_000)
    }
  })

  it('a member that leaves is removed at once, and its rooms can be taken over without waiting', () => {
    const [rig, a, b, c] = three()
    c.membership.leave(c.local(rig.nowMs))
    expect(rig.holds(c)).toBe(false)
    expect(
      rig.until(() => namesOf(a) === 'm0 m1' && namesOf(b) === 'm0 m1' && c.removed !== undefined, 2_000),
    ).toBeLessThan(1_000)
    expect(a.membership.takeoverFromMs).toBeLessThan(a.local(rig.nowMs))
  })

  it('rooms can be taken over without waiting if the process is proven to have ended', () => {
    const [rig, a, b, c] = three()
    rig.crash(c)
    b.membership.endProven(c.shardId, b.local(rig.nowMs))
    expect(rig.until(() => namesOf(a) === 'm0 m1', 2_000)).toBeLessThan(1_000)
    expect(a.membership.takeoverFromMs).toBeLessThan(a.local(rig.nowMs))
  })

  it('a restarted shard takes the place of its old process within two seconds', () => {
    const [rig, a, b, c] = three()
    const again = rig.restart(c)
    expect(rig.until(() => rig.holds(again) && namesOf(a) === 'm0 m1 m2', 3_000)).toBeLessThan(2_000)
    expect(rig.holds(b)).toBe(true)
  })
})

describe('bootstrap', () => {
  const list = { kind: 'list', names: ['m0', 'm1', 'm2'] } as const

  it('needs a majority of the listed shards, and later ones join', () => {
    const rig = new Rig()
    const a = rig.add('m0', list)
    rig.run(10_000)
    expect(a.membership.view).toBeUndefined()
    const b = rig.add('m1', list)
    rig.until(() => rig.holds(a) && rig.holds(b), 5_000)
    const c = rig.add('m2', list)
    rig.until(() => rig.holds(c), 5_000)
    expect(c.membership.view?.generation).toBe(a.membership.view?.generation)
  })

  it('after a full restart, waits for enough of the former voters, and takes a higher generation', () => {
    const [rig, a, b, c] = three()
    const before = a.membership.view?.generation ?? 0
    for (const one of [a, b, c]) rig.crash(one)
    const alone = rig.restart(a)
    rig.run(10_000)
    expect(alone.membership.view).toBeUndefined()
    expect(alone.notes.join()).toContain('delete the saved membership')
    const second = rig.restart(b)
    rig.until(() => rig.holds(alone) && rig.holds(second), 10_000)
    expect(alone.membership.view?.generation).toBeGreaterThan(before)
  })

  it('a shard leaves its membership when a majority of the voters has restarted', () => {
    const rig = new Rig({ seed: 5 })
    const machines = ['m0', 'm1', 'm2'].map((name) => rig.add(name, list))
    rig.until(() => machines.every((one) => rig.holds(one)), 10_000)
    const [a, b, c] = machines as [Machine, Machine, Machine]
    const again = [rig.restart(a), rig.restart(b)]
    rig.until(() => again.every((one) => rig.holds(one)), 15_000)
    expect(c.removed).toBeDefined()
  })

  it('needs voters of the newest saved membership, and of the one before if the newest may not have been decided', () => {
    const old = { generation: 7, number: 3, voterNames: ['a', 'b', 'c'] }
    const voted = { ...old, nextVoterNames: ['c', 'd', 'e'] }
    expect(rememberedQuorums([old, voted])).toEqual([
      ['c', 'd', 'e'],
      ['a', 'b', 'c'],
    ])
    expect(rememberedQuorums([old, voted, { generation: 7, number: 4, voterNames: ['c', 'd', 'e'] }])).toEqual([
      ['c', 'd', 'e'],
    ])
    expect(rememberedQuorums([])).toEqual([])
  })
})

it('a shard that leaves a cluster of two tells the other one, even if it has decided its removal itself', () => {
  for (let seed = 1; seed <= 20; seed++) {
    const rig = new Rig({ seed })
    const [stays, leaves] = rig.grow(2)
    leaves?.membership.leave(leaves.local(rig.nowMs))
    rig.run(3_000)
    expect(stays?.membership.view?.members.map(({ name }) => name)).toEqual(['m0'])
  }
})

describe('the membership history', () => {
  const member = (i: number) => ({
    life: i.toString(16).padStart(16, '0'),
    name: `m${i}`,
    address: `m${i}:1`,
    url: '',
    zone: i % 2 ? 'x' : 'y',
    weight: 10,
    draining: false,
    since: i,
  })

  it('sends up to 64 changes to a shard that is behind, or the whole membership if it lacks more', () => {
    const sent: HistoryMessage[] = []
    const chain = new MembershipHistory((_, message) => sent.push(message))
    chain.start({ cluster: 'c', generation: 1, number: 1, members: [member(1)], voters: [member(1).life] }, [])
    for (let i = 2; i <= 80; i++)
      chain.extend({ removals: [], joins: [member(i)], changes: [], voters: [member(1).life] })
    for (const [index, number] of [16, 15, 80].entries()) chain.sendCatchUp(`${index}`, { generation: 1, number }, 5, 0)
    expect(sent).toMatchObject([{ kind: 'chain', restMs: 5, changes: { length: 64 } }, { kind: 'whole' }])
  })

  it('sends a shard only one message in 250 ms', () => {
    const sent: string[] = []
    const chain = new MembershipHistory((to, { kind }) => sent.push(`${to} ${kind}`))
    chain.start({ cluster: 'c', generation: 1, number: 1, members: [member(1)], voters: [member(1).life] }, [])
    for (let nowMs = 0; nowMs <= 250; nowMs += 50) {
      chain.sendCatchUp('a', undefined, 0, nowMs)
      chain.fetch('a', nowMs)
    }
    chain.fetch('b', 250)
    expect(sent).toEqual(['a whole', 'a whole', 'b fetch'])
  })

  it('remembers 1,024 removed shards', () => {
    const chain = new MembershipHistory(() => {})
    const voters = [member(0).life]
    chain.start({ cluster: 'c', generation: 1, number: 1, members: [member(0)], voters }, [])
    for (let i = 1; i <= 1_100; i++) {
      chain.extend({ removals: [], joins: [member(i)], changes: [], voters })
      chain.extend({ removals: [member(i).life], joins: [], changes: [], voters })
    }
    expect(chain.wasRemoved(member(76).life)).toBe(false)
    expect(chain.wasRemoved(member(77).life)).toBe(true)
  })

  it('replaces lost voters by the oldest members in the zones with the fewest voters', () => {
    const members = Array.from({ length: 20 }, (_, i) => member(i))
    const voters = chooseVoters(
      members,
      [1, 3, 5, 7, 9, 11].map((i) => member(i).life),
    )
    expect(voters).toEqual([0, 1, 3, 5, 7, 9, 11].map((i) => member(i).life))
    expect(chooseVoters(members.slice(0, 6), voters).length).toBe(6)
  })
})

describe('the message parser', () => {
  it('never throws, and accepts its own output unchanged', { tags: ['long'] }, async () => {
    const text = fc.constantFrom(
      'ask',
      'answer',
      'promise',
      'accept',
      'accepted',
      'chain',
      'whole',
      'join',
      'found-promise',
    )
    const id = fc.record({ generation: fc.nat(), number: fc.nat() })
    const life = fc.constantFrom('0123456789abcdef', 'x')
    const ballot = fc.record({ round: fc.integer(), life })
    const any = fc.oneof(fc.anything(), id, ballot, fc.nat(), fc.boolean(), fc.array(life), life)
    const keys = [
      'view',
      'seq',
      'gotSeq',
      'leaselessMs',
      'granted',
      'ballot',
      'backs',
      'joins',
      'changes',
      'change',
      'ages',
      'proofs',
      'refused',
      'base',
      'restMs',
      'member',
      'removed',
    ]
    const shape = fc.record(
      { kind: text, ...Object.fromEntries(keys.map((key) => [key, any])) },
      { requiredKeys: ['kind'] },
    )
    await fc.assert(
      fc.property(fc.oneof(fc.anything(), shape), (value) => {
        const parsed = parseMembershipMessage(value)
        if (parsed !== undefined) expect(parseMembershipMessage(parsed)).toEqual(parsed)
      }),
      { numRuns: 2_000 },
    )
  })

  it('refuses lists that are too long or repeat an entry', () => {
    const shardIds = Array.from({ length: 1_025 }, (_, i) => i.toString(16).padStart(16, '0'))
    const view = { generation: 1, number: 1 }
    const promise = { kind: 'promise', view, ballot: { round: 1, life: shardIds[0] }, joins: [], changes: [] }
    expect(parseMembershipMessage({ ...promise, backs: shardIds.slice(1) })).toBeDefined()
    expect(parseMembershipMessage({ ...promise, backs: shardIds })).toBeUndefined()
    expect(parseMembershipMessage({ ...promise, backs: [shardIds[0], shardIds[0]] })).toBeUndefined()
  })
})

import { describe, expect, it } from 'vitest'
import { MEMBERSHIP_RULES, type MembershipRules } from '../../../src/cluster/membership/lease-rules.ts'
import { type Machine, Rig } from './rig.ts'

/** Causes random faults on a few machines. When the faults end, all shards must get leases again. */
function torment(seed: number, rules: MembershipRules = MEMBERSHIP_RULES, minutes = 1): Rig {
  const rig = new Rig({ seed, rules })
  const size = 3 + (seed % 4)
  const names = Array.from({ length: size }, (_, i) => `m${i}`)
  const current = new Map<string, Machine>()
  for (const name of names) {
    const offsetMs = rig.random.next() * 1e6
    const rate = 0.97 + rig.random.next() * 0.06
    current.set(name, rig.add(name, { kind: 'list', names }, { offsetMs, rate }))
  }
  const some = () => current.get(names[Math.floor(rig.random.next() * size)] ?? '') as Machine
  rig.run(4_000)
  const endMs = rig.nowMs + minutes * 60_000
  while (rig.nowMs < endMs) {
    const dice = rig.random.next()
    const machine = some()
    if (dice < 0.15) machine.stall(rig.random.next() * 5_000)
    else if (dice < 0.3) current.set(machine.name, rig.restart(machine))
    else if (dice < 0.4) rig.weather.loss = rig.random.next() * 0.3
    else if (dice < 0.5)
      Object.assign(rig.weather, { spreadMs: 4 + rig.random.next() * 300, duplicate: rig.random.next() * 0.2 })
    else if (dice < 0.6) rig.split([[machine, some()]])
    else if (dice < 0.75) {
      const cuts = Array.from({ length: 3 }, () => [some(), some()])
      rig.loss = (from, to) => (cuts.some(([a, b]) => a === from && b === to) ? 1 : undefined)
    } else rig.heal()
    rig.run(200 + rig.random.next() * 3_000)
    for (const one of current.values()) if (one.removed !== undefined) current.set(one.name, rig.restart(one))
  }
  rig.heal()
  Object.assign(rig.weather, { spreadMs: 4, loss: 0, duplicate: 0 })
  const restartRemoved = () => {
    for (const one of current.values()) if (one.removed !== undefined) current.set(one.name, rig.restart(one))
  }
  for (let i = 0; i < 120; i++) {
    rig.run(250)
    restartRemoved()
  }
  for (const machine of current.values()) {
    expect(machine.membership.view?.members.map(({ life: shardId }) => shardId).sort(), rig.describe()).toEqual(
      [...current.values()].map(({ shardId }) => shardId).sort(),
    )
    expect(rig.holds(machine), rig.describe()).toBe(true)
  }
  return rig
}

/** About every other seed finds a seeded bug. */
const SEEDS = 8

describe('the membership protocol under random faults', () => {
  it('never allows a takeover while a removed shard has a lease, and recovers when the faults end', () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      try {
        torment(seed)
      } catch (error) {
        throw new Error(`the run with seed ${seed} failed`, { cause: error })
      }
    }
  })

  const mistakes: Record<string, Partial<MembershipRules>> = {
    'rooms are taken over without waiting': { takeoverWaitMs: () => 0 },
    'a lease counts from the answer': { grantEndMs: (_sent, answered, { leaseMs }) => answered + leaseMs },
    'one grant is enough for a lease': { leaseEndMs: (ends) => Math.max(...ends) },
  }
  for (const [mistake, rules] of Object.entries(mistakes)) {
    it(`finds the seeded bug: ${mistake}`, () => {
      const planted = () => {
        for (let seed = 1; seed <= SEEDS; seed++) torment(seed, { ...MEMBERSHIP_RULES, ...rules })
      }
      expect(planted).toThrow(/may take over/)
    })
  }
})

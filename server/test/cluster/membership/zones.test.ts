/** Tests that voters spread over the zones, so that any one zone may fail. */
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { chooseVoters, spreadVoters } from '../../../src/cluster/membership/choose-voters.ts'
import { chooseChange } from '../../../src/cluster/membership/next-membership.ts'
import { type Member, survivableLosses } from '../../../src/core/membership.ts'
import { memberOf, membershipOf } from '../ownership/test-membership.ts'
import { type Machine, Rig } from './rig.ts'

/** One member for each letter, which names its zone. A space is an unknown zone. */
function membersIn(zones: string, draining: readonly number[] = []): Member[] {
  return [...zones].map((zone, at) => memberOf(at, { zone: zone.trim(), since: at, draining: draining.includes(at) }))
}

/** The indices of the members that do not vote. */
function leftOut(members: readonly Member[], voters: readonly string[]): number[] {
  return members.flatMap(({ life }, at) => (voters.includes(life) ? [] : [at]))
}

function zonesOf(members: readonly Member[], voters: readonly string[]): string[] {
  return members.flatMap(({ life, zone }) => (voters.includes(life) ? [zone] : [])).sort()
}

function criticalIn(members: readonly Member[], voters: readonly string[]): string[] {
  const zones = zonesOf(members, voters)
  return zones.filter((zone) => zones.filter((other) => other === zone).length > survivableLosses(voters.length))
}

describe('the choice of voters', () => {
  it('ends with no critical zone among three or more, changes one voter in a step, and never makes a zone critical', async () => {
    const zones = fc.array(fc.constantFrom(...'aaabbcd'), { minLength: 1, maxLength: 16 })
    await fc.assert(
      fc.property(zones, fc.integer({ min: 1, max: 7 }), (letters, first) => {
        const members = membersIn(letters.join(''))
        const oldest = members.slice(0, first).map(({ life }) => life)
        let voters = chooseVoters(members, oldest)
        for (let steps = 0; ; steps++) {
          const next = spreadVoters(members, voters)
          if (next === undefined) break
          expect(steps).toBeLessThan(7)
          expect(voters.filter((life) => !next.includes(life))).toHaveLength(1)
          expect(criticalIn(members, voters)).toEqual(expect.arrayContaining([...new Set(criticalIn(members, next))]))
          voters = next
        }
        if (new Set(letters).size >= 3) expect(criticalIn(members, voters)).toEqual([])
        else expect(voters).toHaveLength(Math.min(7, members.length))
      }),
      { numRuns: 500 },
    )
  })

  it.each([
    ['aaaabbbbcccc', 'aaabbcc'],
    ['aaaaaaaabbc', 'aabbc'],
    ['aabbcc', 'aabbcc'],
    ['aaaabc', 'abc'],
    ['aaaaaaaaa', 'aaaaaaa'],
  ])('gives the zones %s as many voters as it can: %s', (zones, expected) => {
    const members = membersIn(zones)
    expect(zonesOf(members, chooseVoters(members, [])).join('')).toBe(expected)
  })

  it.each([
    ['all are in one zone', 'aaaaaaaaa', false],
    ['each has a zone of its own', 'abcdefghi', false],
    ['the zone of a member is unknown', 'aaaaaaabc ', false],
    ['an authority needs all of them', 'aaaabc', true],
  ])('keeps the oldest members as voters if %s', (_name, zones, hasAuthority) => {
    const members = membersIn(zones)
    const voters = members.slice(0, 7).map(({ life }) => life)
    expect(spreadVoters(members, voters, hasAuthority)).toBeUndefined()
  })

  it.each([
    ['the oldest members', 'aaaaaaaaa', [], [7, 8]],
    ['members that do not drain', 'aaaaaaaaa', [0, 3], [0, 3]],
    ['the oldest of the draining members', 'aaaaaaaaa', [0, 3, 5], [3, 5]],
    ['a draining member if its zone has no other', 'aaaaaaaab', [8], [6, 7]],
  ])('gives free places to %s', (_name, zones, draining, expected) => {
    const members = membersIn(zones, draining)
    expect(leftOut(members, chooseVoters(members.toReversed(), []))).toEqual(expected)
  })

  it.each([
    ['from the youngest voter to the oldest member', [], [6, 8]],
    ['from a draining voter to a member that does not drain', [2, 7], [2, 7]],
  ])('moves a place to another zone: %s', (_name, draining, expected) => {
    const members = membersIn('aaaaaaabb', draining)
    const voters = members.slice(0, 7).map(({ life }) => life)
    expect(leftOut(members, spreadVoters(members, voters) ?? [])).toEqual(expected)
  })

  it('keeps voters that are young or drain, and sorts them by id', () => {
    const members = membersIn('aaaaaaaaa', [4])
    const voters = members.slice(2).map(({ life }) => life)
    expect(chooseVoters(members.toReversed(), voters)).toEqual(voters.toSorted())
  })

  it('does not reduce the number of voters while a zone is unknown', () => {
    expect(chooseVoters(membersIn('aaaab '), [])).toHaveLength(6)
  })

  it('swaps no voter while a member is suspected', () => {
    const members = membersIn('aaaaaaab')
    const membership = { ...membershipOf(members), voters: members.slice(0, 7).map(({ life }) => life) }
    const wanted = { backing: new Map(), joins: [], changes: [] }
    expect(chooseChange(membership, wanted)?.voters).toContain(members[7]?.life)
    expect(chooseChange(membership, { ...wanted, backing: new Map([[members[7]?.life ?? '', 1]]) })).toBeUndefined()
  })
})

describe('a cluster whose shards start one after the other', () => {
  function started(zones: string): Rig {
    const rig = new Rig()
    for (const [at, zone] of [...zones].entries()) {
      const { membership } = rig.add(`m${at}`, { kind: at === 0 ? 'alone' : 'join' }, { zone })
      rig.until(() => membership.view !== undefined)
    }
    rig.run(1_500)
    return rig
  }

  function expectToSurvive(rig: Rig, zone: string): void {
    for (const machine of rig.machines) if (machine.zone === zone) rig.crash(machine)
    const left = rig.machines.filter(({ isUp }) => isUp)
    rig.until(() => left.every((one) => one.membership.view?.members.length === left.length && rig.holds(one)), 5_000)
    expect(left.map(({ removed }) => removed).join('')).toBe('')
  }

  const isVoter = ({ membership, shardId }: Machine) => membership.view?.voters.includes(shardId) === true

  it.each(['aaaabbbc', 'aaaabc', 'abca'])('survives the loss of its largest zone: %s', (zones) => {
    expectToSurvive(started(zones), 'a')
  })

  it('lets no lease end while voters change, and a former voter watches no member', () => {
    const rig = started('aaaab')
    const before = [...rig.machines]
    rig.add('late', { kind: 'join' }, { zone: 'c' })
    for (let step = 0; step < 150; step++) {
      rig.run(10)
      expect(before.every((machine) => rig.holds(machine))).toBe(true)
    }
    expect(rig.machines.filter(isVoter).map(({ name }) => name)).toEqual(['m0', 'm4', 'late'])
    rig.run(6_000)
    // It wakes only for its rounds of lease requests.
    const gapsMs = Array.from({ length: 10 }, () => {
      rig.run(20)
      return rig.at(1).membership.nextMs - rig.nowMs
    })
    expect(Math.max(...gapsMs)).toBeGreaterThan(50)
  })

  it.each([
    ['aab', [expect.stringMatching(/^the loss of the zone "a" \(2 of 3 voters\) .* at least three zones$/)], ['a']],
    ['aaa', [], ['a']],
    ['aabc', [], []],
  ])('reports critical zones, and warns once if there are several zones: %s', (zones, warnings, critical) => {
    const rig = started(zones)
    const { notes, membership } = rig.at(0)
    notes.length = 0
    rig.run(55_000)
    expect(notes).toEqual([])
    rig.run(10_000)
    expect(notes).toEqual(warnings)
    const reported = membership.status(rig.nowMs).zones?.filter(({ isCritical }) => isCritical)
    expect(reported?.map(({ name }) => name)).toEqual(critical)
  })

  it('starts again after a stop of all, although its only founder was no voter', () => {
    const rig = started('aabc')
    const founder = rig.restart(rig.at(0))
    rig.run(6_000)
    expect([rig.holds(founder), isVoter(founder)]).toEqual([true, false])
    const running = rig.machines.filter(({ isUp }) => isUp)
    for (const machine of running) machine.kill()
    const again = running.map((machine) => rig.restart(machine))
    rig.until(() => again.every((machine) => rig.holds(machine)), 15_000)
  })
})

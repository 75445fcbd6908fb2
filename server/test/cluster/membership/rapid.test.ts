/**
 * The experiments of the Rapid paper (Suresh et al., 2018): exactly the faulty members are removed. In most of
 * them, the membership protocol is five times slower than by default.
 */
import { describe, expect, it } from 'vitest'
import { rounds } from '../../../../scripts/rigs/rounds.ts'
import { chooseVoters } from '../../../src/cluster/membership/choose-voters.ts'
import { Machine, Rig } from './rig.ts'

const SIZE = rounds(100, 1_000)
const SLOWER = 5

/** Starts a cluster in which all machines are members from the beginning. */
function members(
  size: number,
  seed: number,
  faultyOthers: number,
  slower = SLOWER,
): { rig: Rig; machines: readonly Machine[]; faulty: readonly Machine[] } {
  const rig = new Rig({
    seed,
    parse: false,
    askEveryMs: 100 * slower,
    evidenceMs: 2_000 * slower,
    times: { leaseMs: 750 * slower, clockBound: 1.25 },
  })
  const machines = Array.from({ length: size }, (_, i) => new Machine(rig, `m${i}`, { kind: 'join' }))
  const listed = machines
    .map(({ shardId, name }) => ({
      life: shardId,
      name,
      address: `${name}:7946`,
      url: `ws://${name}`,
      zone: '',
      weight: 10,
      draining: false,
      since: 1,
    }))
    .sort((a, b) => (a.life < b.life ? -1 : 1))
  const view = { cluster: 'test', generation: 1_000, number: 1, members: listed, voters: chooseVoters(listed, []) }
  for (const machine of machines) {
    rig.after(rig.random.next() * 100 * slower, () => {
      machine.start(machine.membership)
      machine.accept((nowMs) =>
        machine.membership.receive('0000000000000000', { kind: 'whole', view, removed: [] }, nowMs),
      )
    })
  }
  rig.run(600 * slower)
  // Two of the faulty members are voters.
  const voters = machines.filter(({ shardId }) => view.voters.includes(shardId))
  const others = machines.filter(({ shardId }) => !view.voters.includes(shardId))
  return { rig, machines, faulty: [...voters.slice(0, 2), ...others.slice(0, faultyOthers)] }
}

function expectOnlyTheseGone(machines: readonly Machine[], faulty: readonly Machine[]): void {
  const healthy = machines.filter((machine) => !faulty.includes(machine))
  const names = healthy.map(({ name }) => name).sort()
  expect(healthy.every(({ removed }) => removed === undefined)).toBe(true)
  const views = new Set(healthy.map(({ membership }) => membership.view))
  for (const membership of views) expect(membership?.members.map(({ name }) => name).sort()).toEqual(names)
}

describe(`${SIZE} members and 7 voters`, () => {
  it('remove ten crashed members in one change', () => {
    // Voters wait 600 ms to remove members together, however slow the rest is. So this needs the default times.
    const { rig, machines, faulty } = members(SIZE, 1, 8, 1)
    for (const machine of faulty) rig.crash(machine)
    rig.run(3_000)
    expectOnlyTheseGone(machines, faulty)
    expect(machines.find(({ alive }) => alive)?.membership.view?.number).toBe(2)
  })

  it('remove exactly the ten members that lose all incoming packets from time to time', { tags: ['long'] }, () => {
    const { rig, machines, faulty } = members(SIZE, 2, 8)
    const bad = new Set(faulty)
    const startMs = rig.nowMs
    rig.loss = (_from, to) =>
      bad.has(to) && Math.floor((rig.nowMs - startMs) / 20_000 / SLOWER) % 2 === 0 ? 1 : undefined
    rig.run(15_000)
    expectOnlyTheseGone(machines, faulty)
  })

  it('remove exactly the ten members that lose 80 % of their packets in both directions', { tags: ['long'] }, () => {
    const { rig, machines, faulty } = members(SIZE, 3, 8)
    const bad = new Set(faulty)
    rig.loss = (from, to) => (bad.has(to) || bad.has(from) ? 0.8 : undefined)
    rig.until(() => minMembers(machines, bad) === SIZE - faulty.length, 200_000)
    rig.run(5_000)
    expectOnlyTheseGone(machines, faulty)
  })
})

describe('50 members and 7 voters', () => {
  for (const [what, ofSender] of [
    ['is sent to them', false],
    ['they send', true],
  ] as const) {
    it(`remove exactly the two voters and the other member that lose 80 % of what ${what}`, { tags: ['long'] }, () => {
      const { rig, machines, faulty } = members(50, 4, 1)
      const bad = new Set(faulty)
      rig.loss = (from, to) => (bad.has(ofSender ? from : to) ? 0.8 : undefined)
      rig.until(() => minMembers(machines, bad) === 50 - faulty.length, 1_000_000)
      rig.run(5_000)
      expectOnlyTheseGone(machines, faulty)
    })
  }
})

function minMembers(machines: readonly Machine[], bad: ReadonlySet<Machine>): number {
  return machines.find((machine) => !bad.has(machine))?.membership.view?.members.length ?? 0
}

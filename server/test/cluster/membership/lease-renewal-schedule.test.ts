import { expect, it } from 'vitest'
import { Rig } from './rig.ts'

function calm(size: number, seed = 1) {
  const rig = new Rig({ seed })
  const machines = rig.grow(size)
  rig.run(6_000 + 37 * seed)
  /** In a round, each shard asks each other one, and gets an answer. */
  const roundsASecond = () => {
    const before = rig.packets
    rig.run(2_000)
    return Math.round((rig.packets - before) / (2 * size * (size - 1)) / 2)
  }
  return { rig, machines, roundsASecond }
}

it.each([2, 3, 7])('a calm cluster of %i renews its leases four times a second, all at the same moment', (size) => {
  const { machines, roundsASecond } = calm(size)
  expect(roundsASecond()).toBe(4)
  const ends = machines.map(({ leaseEndMs }) => leaseEndMs)
  expect(Math.max(...ends) - Math.min(...ends)).toBeLessThan(20)
})

it('after a lost request, all shards ask ten times a second for a while', () => {
  const { rig, roundsASecond } = calm(3)
  rig.cut(0, 1)
  rig.run(300)
  rig.heal()
  rig.run(300)
  expect(roundsASecond()).toBe(10)
  rig.run(4_000)
  expect(roundsASecond()).toBe(4)
})

it.each([1, 2, 3, 4, 5, 6, 7])('a calm shard keeps its lease through an outage of 400 ms (seed %i)', (seed) => {
  const { rig, machines } = calm(3, seed)
  rig.split(machines.map((machine) => [machine]))
  rig.after(395, () => rig.heal())
  for (let ms = 0; ms < 1_500; ms += 5) {
    rig.run(5)
    expect(machines.every((machine) => rig.holds(machine))).toBe(true)
  }
})

it.each([1, 2, 3, 4, 5, 6, 7])('a calm shard stays a member through a stall of 1.6 s (seed %i)', (seed) => {
  const { rig, machines } = calm(3, seed)
  machines[1]?.stall(1_600)
  rig.run(5_000)
  expect(machines.map(({ membership }) => membership.view?.members.length)).toEqual([3, 3, 3])
})

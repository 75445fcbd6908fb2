/** Tests what a shard says that waits for others, and that the last shard of a cluster waits for none. */
import { expect, it } from 'vitest'
import type { Bootstrap } from '../../../src/cluster/membership/api.ts'
import { type Machine, Rig } from './rig.ts'

const LIST: Bootstrap = { kind: 'list', names: ['m0', 'm1', 'm2'] }

function founded(): { rig: Rig; machines: [Machine, Machine, Machine] } {
  const rig = new Rig()
  const machines: [Machine, Machine, Machine] = [rig.add('m0', LIST), rig.add('m1', LIST), rig.add('m2', LIST)]
  rig.until(() => machines.every((one) => one.membership.view?.members.length === 3 && rig.holds(one)), 10_000)
  return { rig, machines }
}

function leaves(rig: Rig, machine: Machine): void {
  machine.membership.leave(machine.local(rig.nowMs))
  rig.until(() => machine.removed !== undefined, 5_000)
  rig.crash(machine)
}

function waitsFor(rig: Rig, machine: Machine): string | undefined {
  return machine.membership.status(machine.local(rig.nowMs)).waitsFor
}

it('the last shard of a drained cluster needs no other shard after a crash', () => {
  const { rig, machines } = founded()
  const [a, b, c] = machines
  leaves(rig, b)
  leaves(rig, c)
  rig.until(() => a.membership.view?.members.length === 1 && rig.holds(a), 5_000)
  rig.crash(a)
  rig.run(3_000)
  const again = rig.restart(a)
  rig.until(() => rig.holds(again), 3_000)
  expect(again.membership.view?.generation).toBeGreaterThan(a.membership.view?.generation ?? 0)
  // Shards that left earlier do not start a second cluster, but join.
  const others = [rig.restart(b), rig.restart(c)]
  rig.until(() => others.every((one) => one.membership.view?.members.length === 3 && rig.holds(one)), 20_000)
  expect(again.removed).toBeUndefined()
})

it('the last shard of a cluster starts it again even if it may only join others', () => {
  const rig = new Rig()
  const [a, b] = rig.grow(2)
  if (a === undefined || b === undefined) throw new Error('expected two machines')
  leaves(rig, a)
  rig.until(() => b.membership.view?.members.length === 1, 5_000)
  rig.crash(b)
  const again = rig.restart(b)
  rig.until(() => rig.holds(again), 3_000)
})

it('shards that left earlier cannot start a cluster while the last one may still run', () => {
  const { rig, machines } = founded()
  const [a, b, c] = machines
  leaves(rig, b)
  leaves(rig, c)
  rig.until(() => a.membership.view?.members.length === 1, 5_000)
  rig.split([[a], [b, c]])
  rig.crash(a)
  const others = [rig.restart(b), rig.restart(c)]
  rig.split([[a], others])
  rig.run(20_000)
  expect(others.map((one) => one.membership.view)).toEqual([undefined, undefined])
  expect(waitsFor(rig, others[1] ?? c)).toBe(
    'its last cluster may still run without it, so 1 of m0 must take part in a new one. Missing: m0',
  )
})

it('a shard without a majority names the voters that do not answer, after five seconds and then every minute', () => {
  const { rig, machines } = founded()
  const [a, b, c] = machines
  expect(waitsFor(rig, a)).toBeUndefined()
  rig.crash(b)
  rig.crash(c)
  rig.run(4_000)
  const said = () => a.notes.filter((note) => note.includes('cannot run matches yet'))
  expect(said()).toEqual([])
  rig.run(3_000)
  const reason = '1 of the 3 voters answer, and 2 must. No answer from m1, m2'
  expect(said()).toEqual([expect.stringContaining(reason)])
  expect(waitsFor(rig, a)).toBe(reason)
  rig.run(60_000)
  expect(said()).toHaveLength(2)
})

it('the way out that the log names works: without its saved membership, a shard starts a cluster alone', () => {
  const { rig, machines } = founded()
  const [a, b, c] = machines
  for (const one of machines) rig.crash(one)
  const waiting = rig.restart(a)
  rig.run(10_000)
  expect(rig.holds(waiting)).toBe(false)
  expect(waiting.notes.join()).toContain(
    'delete the saved membership of this one, and start it with "found" set to "alone"',
  )
  waiting.memory = undefined
  const again = rig.restart(waiting, { kind: 'alone' })
  rig.until(() => rig.holds(again), 1_000)
  const others = [rig.restart(b), rig.restart(c)]
  rig.until(() => others.every((one) => rig.holds(one)), 20_000)
  expect(again.membership.view?.members).toHaveLength(3)
})

it('a shard that may start a cluster only with others names those that are missing', () => {
  const rig = new Rig()
  const a = rig.add('m0', LIST)
  const alone = rig.add('other', { kind: 'join' })
  rig.crash(alone)
  rig.run(6_000)
  expect(waitsFor(rig, a)).toBe(
    'it has found no other shard; 2 of m0, m1, m2 must start the cluster together. Missing: m1, m2',
  )
  expect(a.notes.join()).toContain('Missing: m1, m2')
})

it('a shard that only joins says that it has found no other one', () => {
  const rig = new Rig()
  expect(waitsFor(rig, rig.add('m0', { kind: 'join' }))).toBe(
    'it has found no other shard, and it waits for a running cluster that it can join',
  )
})

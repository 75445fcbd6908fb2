/** Slow shards keep their leases and their places, and dead ones are still replaced as soon, and as safely. */
import { expect, it } from 'vitest'
import type { MembershipMessage } from '../../../src/cluster/membership/messages.ts'
import { type Machine, Rig } from './rig.ts'

/** From now on, the machine runs its timers and reads its messages only once in `turnMs`. */
function slowDown(rig: Rig, machine: Machine | undefined, turnMs: number): () => void {
  let isSlow = true
  const turn = () => {
    machine?.resume()
    if (!isSlow) return
    machine?.stall()
    rig.after(turnMs * (0.8 + 0.2 * rig.random.next()), turn)
  }
  turn()
  return () => {
    isSlow = false
  }
}

function cluster(size: number, slow: number, turnMs: number, seed = 1) {
  const rig = new Rig({ seed })
  const machines = rig.grow(size)
  const ends = machines.slice(0, slow).map((machine) => slowDown(rig, machine, turnMs))
  rig.run(3_000)
  const sizes = () => machines.flatMap(({ isUp, membership }) => (isUp ? membership.view?.members.length : []))
  return { rig, machines, ends, sizes }
}

it.each([
  [2, 1, 600],
  [2, 2, 400],
  [3, 1, 600],
  [3, 3, 400],
])('%i shards keep their leases while %i have turns of %i ms', (size, slow, turnMs) => {
  const { rig, machines } = cluster(size, slow, turnMs)
  for (let ms = 0; ms < 8_000; ms += 20) {
    rig.run(20)
    expect(machines.every((machine) => rig.holds(machine))).toBe(true)
  }
})

it.each([500, 1_000, 1_400])('a shard with turns of %i ms stays a member', (turnMs) => {
  const { rig, sizes } = cluster(3, 1, turnMs)
  rig.run(25_000)
  expect(sizes()).toEqual([3, 3, 3])
})

it('leases have their usual length again some seconds after the load has gone', () => {
  const { rig, machines, ends } = cluster(3, 3, 400)
  const longestMs = () => Math.max(...machines.map(({ leaseEndMs }) => leaseEndMs - rig.nowMs))
  expect(longestMs()).toBeGreaterThan(750)
  for (const end of ends) end()
  rig.run(7_000)
  expect(longestMs()).toBeLessThanOrEqual(750)
})

it.each([1, 2, 3])('a slow shard that is cut off is replaced only after its longer lease (seed %i)', (seed) => {
  const { rig, machines, ends, sizes } = cluster(3, 1, 700, seed)
  // The shard still counts as slow, but its lease is fresh.
  for (const end of ends) end()
  rig.run(1_000)
  const [slow, ...others] = machines
  if (slow === undefined) throw new Error('no machine')
  rig.split([[slow]])
  // The rig throws if a takeover may begin during that lease.
  for (const other of others) other.accept((nowMs) => other.membership.connectionRefused(slow.shardId, nowMs))
  expect(rig.until(() => String(sizes()) === '3,2,2')).toBeLessThan(1_500)
})

it('shards give their longer leases back, so that a proven end does not wait for them', () => {
  const { rig, machines, ends, sizes } = cluster(4, 4, 500)
  for (const end of ends) end()
  rig.run(700)
  const [dead, ...others] = machines
  if (dead === undefined) throw new Error('no machine')
  rig.crash(dead)
  for (const other of others) other.accept((nowMs) => other.membership.endProven(dead.shardId, nowMs))
  expect(rig.until(() => String(sizes()) === '3,3,3')).toBeLessThanOrEqual(250)
})

it('slow shards still agree to remove a dead one', () => {
  const { rig, machines, sizes } = cluster(3, 3, 600)
  rig.refuses = true
  if (machines[0] !== undefined) rig.crash(machines[0])
  expect(rig.until(() => String(sizes()) === '2,2')).toBeLessThan(10_000)
})

it('a slow shard that takes no longer grant gets leases of the usual length', () => {
  const { rig, machines } = cluster(3, 0, 0)
  const answers: MembershipMessage[] = []
  const carry = rig.carry.bind(rig)
  rig.carry = (from, to, message, lane) => {
    if (to === machines[0]?.shardId && message.kind === 'answer') answers.push(message)
    const declines = from === machines[0] && message.kind === 'ask'
    carry(from, to, declines ? { ...message, takesLonger: false } : message, lane)
  }
  for (const machine of machines) slowDown(rig, machine, 200)
  rig.run(3_000)
  expect(answers.length).toBeGreaterThan(10)
  expect(answers.filter((answer) => 'extraMs' in answer)).toEqual([])
})

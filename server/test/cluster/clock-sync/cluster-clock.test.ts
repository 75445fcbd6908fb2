/**
 * Cluster clocks in virtual time. The local clocks of the shards differ, and may run fast or slow. A datagram takes 0.3
 * ms plus a random delay, and may be lost.
 */
import { describe, expect, it } from 'vitest'
import { SimulatedNetwork } from '../../../../shared/test/network/simulated-network.ts'
import { SimulatedProcess } from '../../../../shared/test/network/simulated-process.ts'
import { parseClockMessage } from '../../../src/cluster/clock-sync/clock-sync-messages.ts'
import { ClusterClock } from '../../../src/cluster/clock-sync/cluster-clock.ts'
import { lifeOf, memberOf, membershipOf, numbers } from '../ownership/test-membership.ts'

class Group extends SimulatedNetwork<SimulatedProcess> {
  readonly #clocks: ClusterClock[] = []

  constructor(size: number, driftPpm: (index: number) => number = () => 0) {
    super({ seed: 7, startMs: 50_000, weather: { delayMs: 0.3, jitterMs: 0.5 } })
    for (const index of numbers(size)) {
      const shard = new SimulatedProcess(this)
      shard.offsetMs = 1_000_000 * (index + 1)
      shard.rate = 1 + driftPpm(index) * 1e-6
      this.start(index)
    }
    this.install(numbers(size))
  }

  local(index: number): number {
    return this.at(index).nowMs
  }

  clock(index: number): ClusterClock {
    const clock = this.#clocks[index]
    if (clock === undefined) throw new Error(`there is no shard ${index}`)
    return clock
  }

  /** Starts a shard. Each shard's wall clock is 3 seconds ahead of the one before it. */
  start(index: number): void {
    const shard = this.at(index)
    const send = (life: string, message: unknown) => {
      const [to, parsed] = [Number.parseInt(life, 16), parseClockMessage(message)]
      shard.send(this.at(to), 'datagram', (nowMs) => parsed && this.clock(to).receive(lifeOf(index), parsed, nowMs))
    }
    const wallMs = 1.7e12 + this.nowMs + 3_000 * index
    this.#clocks[index] = new ClusterClock({ shardId: lifeOf(index), wallMs, nowMs: shard.nowMs }, { send })
    shard.start(this.clock(index))
  }

  /** Installs a membership with these shards, the oldest first. */
  install(order: readonly number[]): void {
    const membership = membershipOf(order.map((index, at) => memberOf(index, { since: at + 1 })))
    for (const index of order) this.clock(index).viewInstalled(membership, this.local(index))
  }

  /** The greatest difference between the cluster times of any two of these shards. */
  spreadMs(of = numbers(this.endpoints.length)): number {
    const times = of.map((index) => this.clock(index).now(this.local(index)))
    return Math.max(...times) - Math.min(...times)
  }
}

describe('the cluster clock', () => {
  it('gives all shards the root’s time, within the error that each one reports', () => {
    const group = new Group(6, (index) => 40 * index - 100)
    group.weather.loss = 0.2
    group.run(120_000)
    expect(group.spreadMs()).toBeLessThan(3)
    for (let index = 1; index < 6; index++) {
      const rootMs = group.clock(0).now(group.local(0))
      const offMs = Math.abs(group.clock(index).now(group.local(index)) - rootMs)
      expect(offMs).toBeLessThan(group.clock(index).errorMs(group.local(index)))
      for (const { errorMs, offsetMs } of group.clock(index).peers(group.local(index))) {
        expect(Math.abs(offsetMs)).toBeLessThan(errorMs + 5)
      }
    }
    expect(numbers(6).map((index) => group.clock(index).stratum)).toEqual([1, 2, 3, 4, 5, 5])
    expect(group.clock(5).peers(group.local(5))).toHaveLength(5)
  })

  it('is less than a millisecond worse in a calm cluster, and corrects a clock that was set back', {
    tags: ['long'],
  }, () => {
    const worstMs = (isCalm: boolean) => {
      const group = new Group(6, (index) => 40 * index - 100)
      group.run(15_000)
      for (const index of numbers(6)) group.clock(index).setCalm(isCalm, group.local(index))
      const spreadsMs = numbers(120).map(() => {
        group.run(1_000)
        return group.spreadMs()
      })
      group.at(5).offsetMs -= 200
      group.run(9_000)
      expect(group.spreadMs()).toBeLessThan(3)
      return Math.max(...spreadsMs)
    }
    expect(worstMs(true)).toBeLessThan(worstMs(false) + 1)
  })

  it('continues without a jump when the root dies and the next oldest shard becomes the root', () => {
    const group = new Group(5)
    group.run(60_000)
    const before = group.clock(1).now(group.local(1)) - group.nowMs
    group.at(0).kill()
    group.install([1, 2, 3, 4])
    group.run(60_000)
    expect(group.clock(1).stratum).toBe(1)
    expect(Math.abs(group.clock(1).now(group.local(1)) - group.nowMs - before)).toBeLessThan(1)
    expect(group.spreadMs([1, 2, 3, 4])).toBeLessThan(3)
    expect(group.clock(4).steps).toBe(0)
  })

  it('gives a restarted shard the time of the others within three seconds', () => {
    const group = new Group(4)
    group.run(30_000)
    group.at(3).offsetMs += 5_000_000
    group.start(3)
    group.install([0, 1, 2, 3])
    group.run(3_000)
    expect(group.spreadMs()).toBeLessThan(3)
  })

  it('does not follow one clock that jumps while the others agree, and corrects that clock', () => {
    const group = new Group(6)
    group.run(60_000)
    // The clock of shard 2's machine jumps ahead by five seconds.
    group.at(2).offsetMs += 5_000
    group.run(1_000)
    const others = [0, 1, 3, 4, 5]
    for (let second = 0; second < 60; second++) {
      group.run(1_000)
      expect(group.spreadMs(others)).toBeLessThan(5)
    }
    // Shard 2 has corrected its time, in one jump.
    expect(group.spreadMs()).toBeLessThan(5)
    expect(group.clock(2).steps).toBe(1)
  })

  it('follows a younger member only while no older one answers, and two shards never follow each other', () => {
    const group = new Group(3)
    group.run(30_000)
    group.separate(0, 1)
    group.at(1).rate = 1 + 300e-6
    for (let second = 0; second < 120; second++) {
      group.run(1_000)
      const [one, two] = [group.clock(1), group.clock(2)]
      expect(one.follows.includes(lifeOf(2)) && two.follows.includes(lifeOf(1))).toBe(false)
    }
    expect(group.clock(1).follows).toEqual([lifeOf(2)])
    expect(group.spreadMs()).toBeLessThan(5)
  })

  it('ignores answers to questions that it did not ask, and malformed messages', () => {
    const group = new Group(2)
    group.run(10_000)
    const before = group.clock(1).now(group.local(1))
    const lie = { kind: 'answer', id: 999, receivedMs: 5, sentMs: 5, stratum: 1, rootErrorMs: 0, follows: [] } as const
    for (let n = 0; n < 10; n++) group.clock(1).receive(lifeOf(0), lie, group.local(1))
    expect(group.clock(1).now(group.local(1))).toBe(before)
    for (const wrong of [
      null,
      5,
      {},
      { ...lie, id: -1 },
      { ...lie, stratum: 0 },
      { ...lie, sentMs: Number.NaN },
      { ...lie, follows: ['x'] },
    ]) {
      expect(parseClockMessage(wrong)).toBeUndefined()
    }
    expect(parseClockMessage(lie)).toEqual(lie)
  })
})

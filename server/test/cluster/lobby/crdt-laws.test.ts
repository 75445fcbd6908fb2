import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { LOBBY_LIMITS, LOBBY_RULES } from '../../../src/lobby/state/convergence-rules.ts'
import { CrdtState } from '../../../src/lobby/state/crdt/crdt-state.ts'
import { compareStamps, HybridClock } from '../../../src/lobby/state/crdt/hybrid-clock.ts'
import type { OperationBody } from '../../../src/lobby/state/crdt/operation.ts'
import { ShardEntries } from '../../../src/lobby/state/crdt/shard-entries.ts'
import { dotsOf } from '../../../src/lobby/state/crdt/version-vector.ts'
import { lifeOf, testHash } from './lobby-net.ts'

const limits = { ...LOBBY_LIMITS, maxLinesPerChannel: 4, maxLines: 7 }

/** The shared lobby data of one shard, without a network. */
class Replica {
  nowMs = 0
  readonly state: CrdtState

  constructor(index: number) {
    const clusterNowMs = () => this.nowMs
    this.state = new CrdtState({ shardId: lifeOf(index), hash: testHash, clusterNowMs, rules: LOBBY_RULES, limits })
  }

  do(kind: number, key: string, atMs: number): void {
    const { settings, bans } = this.state.stores
    const bodies: OperationBody[] = [
      { kind: 'line', channel: key, from: 'ada', text: `${atMs}` },
      settings.change(key, atMs),
      settings.change(key, undefined),
      bans.change(key, null, []),
      bans.change(key, undefined),
    ]
    const body = bodies[kind % bodies.length]
    this.nowMs = atMs
    if (body !== undefined) this.state.write(body)
  }

  /** Copies all operations that this replica lacks. Returns false if the other one has already deleted some of them. */
  follow(other: Replica): boolean {
    const lacked = other.state.log.lackedBy(this.state.log.delivered, Number.POSITIVE_INFINITY)
    if (lacked === 'whole') return false
    for (const operation of [...lacked.operations].reverse()) this.state.log.receive(operation)
    return true
  }

  join(other: Replica): this {
    this.state.join(other.state.whole())
    return this
  }

  get text(): string {
    return JSON.stringify([dotsOf(this.state.log.delivered), this.state.canonical(), this.state.root])
  }
}

const joinOf = (...replicas: readonly Replica[]): Replica =>
  replicas.reduce((all, each) => all.join(each), new Replica(99))

const step = fc.record({
  at: fc.nat(2),
  from: fc.nat(2),
  kind: fc.nat(6),
  key: fc.constantFrom('a', 'b', 'c'),
})

/** Three shards that have written random data, and have sometimes copied data from each other in between. */
const history = fc.array(step, { maxLength: 40 }).map((steps) => {
  const replicas = [new Replica(1), new Replica(2), new Replica(3)] as const
  for (const [index, { at, from, kind, key }] of steps.entries()) {
    const one = replicas[at] ?? replicas[0]
    const other = replicas[from] ?? replicas[0]
    if (kind > 4) one.follow(other)
    else one.do(kind, key, index)
  }
  return replicas
})

describe('lobby data that several shards write', () => {
  it('merges associatively, commutatively and idempotently', { tags: ['long'] }, async () => {
    await fc.assert(
      fc.property(history, ([a, b, c]) => {
        const expected = joinOf(a, b, c).text
        expect(joinOf(c, b, a).text).toBe(expected)
        expect(joinOf(joinOf(b, c), a).text).toBe(expected)
        expect(joinOf(a, joinOf(b, c)).text).toBe(expected)
        expect(joinOf(a, b, c, b, a).text).toBe(expected)
      }),
      { numRuns: 300 },
    )
  })

  it('is the same after operations in any order as after merging whole states', async () => {
    await fc.assert(
      fc.property(history, ([a, b, c]) => {
        const whole = joinOf(a, b, c)
        expect(a.follow(b) && a.follow(c)).toBe(true)
        expect(a.text).toBe(whole.text)
        expect(b.follow(a)).toBe(true)
        expect(b.text).toBe(a.text)
      }),
      { numRuns: 300 },
    )
  })

  it('does not bring back a removed entry when an old state is merged', () => {
    const [a, b, c] = [new Replica(1), new Replica(2), new Replica(3)]
    a.do(3, 'mallory', 1)
    b.join(a)
    c.join(a)
    b.do(4, 'mallory', 2)
    a.join(b)
    expect(a.state.stores.bans.has('mallory')).toBe(false)
    expect(a.join(c).state.stores.bans.has('mallory')).toBe(false)
    c.do(4, 'mallory', 3)
    c.do(3, 'mallory', 4)
    expect(a.join(c).state.stores.bans.has('mallory')).toBe(true)
  })
})

describe('lobby entries that one shard writes', () => {
  const write = fc.record({
    key: fc.constantFrom('a', 'b', 'c', 'd', 'e'),
    value: fc.option(fc.nat(9)),
    sync: fc.nat(7),
  })

  it('are the same in every copy, whether sent whole or in parts, directly or through another copy, with or without tombstones', {
    tags: ['long'],
  }, async () => {
    await fc.assert(
      fc.property(fc.array(write, { maxLength: 60 }), fc.integer({ min: 60, max: 400 }), (writes, budget) => {
        const author = new ShardEntries(lifeOf(1), testHash, LOBBY_RULES)
        const near = new ShardEntries(lifeOf(1), testHash, LOBBY_RULES)
        let far = new ShardEntries(lifeOf(1), testHash, LOBBY_RULES)
        const follow = (to: ShardEntries, from: ShardEntries): ShardEntries => {
          const chunk = from.chunk(to, budget)?.chunk
          const into = chunk?.reset ? new ShardEntries(lifeOf(1), testHash, LOBBY_RULES) : to
          if (chunk !== undefined) expect(into.follow(chunk)).toBeDefined()
          return into
        }
        for (const { key, value, sync } of writes) {
          author.write(key, value)
          if (sync === 1) expect(follow(near, author)).toBe(near)
          if (sync === 2) far = follow(far, near)
          if (sync === 3) author.collect(near.version)
          if (sync === 4) near.collect(near.version)
        }
        while (near.version < author.version) expect(follow(near, author)).toBe(near)
        while (far.version < author.version) far = follow(far, near)
        for (const replica of [near, far]) {
          expect([...replica.live()].sort()).toEqual([...author.live()].sort())
          expect(replica.complete).toBe(true)
          expect(replica.tree.root).toBe(author.tree.root)
        }
      }),
      { numRuns: 500 },
    )
  })
})

describe('the hybrid clock', () => {
  it('creates stamps later than all that it followed, but follows no stamp from the far future', () => {
    const clock = new HybridClock(lifeOf(1), 60_000)
    const ahead = { wallMs: 30_000, count: 7, life: lifeOf(2) }
    expect(clock.follow(ahead, 100)).toBe(true)
    const drawn = clock.draw(101)
    expect(compareStamps(drawn, ahead)).toBeGreaterThan(0)
    expect(compareStamps(clock.draw(90), drawn)).toBeGreaterThan(0)
    expect(clock.follow({ wallMs: 10 ** 12, count: 0, life: lifeOf(3) }, 102)).toBe(false)
    expect(clock.draw(31_000).wallMs).toBe(31_000)
    expect(clock.refused).toBe(1)
  })
})

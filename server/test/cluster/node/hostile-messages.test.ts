/**
 * Tests what happens if a member of the cluster sends absurd or almost valid messages. No message may make a node throw
 * or fill its memory.
 */

import { SeededRandom } from '@tickmesh/shared'
import { hash32 } from '@tickmesh/shared/internal'
import { expect, test } from 'vitest'
import type { PeerEnvelope } from '../../../src/cluster/node/cluster-node-api.ts'
import { parseMessage } from '../../../src/cluster/node/network.ts'
import { isShardId } from '../../../src/core/shard-id.ts'
import { ToyReplica } from '../standby/standby-rig.ts'
import { messagesOf, type PartBody } from './hostile-corpus.ts'
import { NodesRig, type RigNode } from './nodes-rig.ts'

const STRANGER = 'aaaaaaaaaaaaaaaa'
const MAX = Number.MAX_SAFE_INTEGER
const ABSURD: readonly unknown[] = [
  ...[0, 1, -1, 2, 2 ** 31, 2 ** 32, 2 ** 48, MAX, 2 ** 53, 1e300, -1e300, Number.NaN, Number.POSITIVE_INFINITY, 0.5],
  ...['', 'x', 'x'.repeat(300), null, undefined, [], {}, true, false, STRANGER, '__proto__', 'r1'],
  ...[1_700_000_000_000, 1_700_000_059_000],
]

/** Changes values deep inside a message, and the lengths of lists. */
class Mutator {
  readonly #random: SeededRandom
  readonly #shardIds: readonly string[]

  constructor(random: SeededRandom, shardIds: readonly string[]) {
    this.#random = random
    this.#shardIds = shardIds
  }

  pick<T>(list: readonly T[]): T {
    const at = this.#random.uint32() % list.length
    return list[at] as T
  }

  mutate(value: unknown): unknown {
    if (Array.isArray(value)) return this.#list(value)
    if (typeof value === 'object' && value !== null) {
      const copy: Record<string, unknown> = { ...value }
      const keys = Object.keys(copy)
      if (keys.length === 0) return copy
      const key = this.pick(keys)
      copy[key] = this.mutate(copy[key])
      return copy
    }
    if (isShardId(value) && this.pick([true, true, false])) return this.pick(this.#shardIds)
    if (typeof value === 'number' && this.pick([true, false])) return value + this.pick([-1, 1, 2, 1_000, 1e6])
    return this.pick(ABSURD)
  }

  #list(value: readonly unknown[]): unknown[] {
    const copy = [...value]
    const act = this.#random.uint32() % 5
    if (act === 0 && copy.length > 0) copy.push(structuredClone(this.pick(copy)))
    else if (act === 1) copy.pop()
    else if (act === 2) copy.push(this.pick(ABSURD))
    else if (copy.length > 0) copy[this.#random.uint32() % copy.length] = this.mutate(this.pick(copy))
    return copy
  }
}

function recordOf(tick: number): { journal: Uint8Array; session: Uint8Array } {
  const journal = new Uint8Array(4)
  new DataView(journal.buffer).setUint32(0, tick)
  return { journal, session: new Uint8Array(0) }
}

/** Sends a message to a node in the name of another member. */
function say(rig: NodesRig, to: RigNode, from: string, { part, body }: PartBody, heard = true): void {
  to.node.network.message({ cluster: 'rig', from, to: to.node.life, part, body }, rig.nowMs)
  if (heard) rig.run(0)
}

/** Three shards whose messages arrive at once. They are recorded, so that tests can change them and send them again. */
class RecordedRig extends NodesRig {
  /** At most 24 of each protocol and kind. */
  readonly envelopes: PeerEnvelope[] = []
  readonly gossip: Uint8Array[] = []
  readonly #counts = new Map<string, number>()

  constructor(seed: number) {
    super([], { seed, weather: { delayMs: 0 } })
    this.onSend = (sent) => {
      if (sent instanceof Uint8Array) return void this.gossip.push(sent)
      const { kind, t, k, type } = sent.body as Record<string, unknown>
      const name = `${sent.part} ${String(kind ?? t ?? k ?? type)}`
      const count = this.#counts.get(name) ?? 0
      this.#counts.set(name, count + 1)
      if (count < 24) this.envelopes.push(structuredClone(sent))
    }
    for (const name of ['a', 'b', 'c'])
      this.add(name).begin({}, { openReplica: (_room, epoch, keyframe) => new ToyReplica(epoch, keyframe) })
  }
}

function three(seed = 1): RecordedRig {
  const rig = new RecordedRig(seed)
  rig.run(2_500)
  expect(rig.nodes.map(({ node }) => node.view?.members.length)).toEqual([3, 3, 3])
  return rig
}

test('changed, mixed up and absurd messages never make a node throw, and its status can still be read', {
  tags: ['long'],
}, () => {
  const parsed = new Map<string, number>()
  for (let seed = 1; seed <= 12; seed++) {
    const rig = three(seed)
    const random = new SeededRandom(seed * 7)
    const mutator = new Mutator(random, [...rig.nodes.map(({ node }) => node.life), STRANGER])
    // False messages about the membership soon make shards leave the cluster, so only every second run contains them.
    const all = [...messagesOf(rig, STRANGER), ...rig.envelopes]
    const corpus = all.filter(({ part }) => part !== 'view' || seed % 2 === 0)
    for (let i = 0; i < 400; i++) {
      const chosen = structuredClone(mutator.pick(corpus))
      let { body } = chosen
      for (let changes = random.uint32() % 3; changes > 0; changes--) body = mutator.mutate(body)
      if (parseMessage(chosen.part, body) !== undefined) parsed.set(chosen.part, (parsed.get(chosen.part) ?? 0) + 1)
      const victim = rig.at(random.uint32() % 3)
      say(rig, victim, mutator.pick(rig.nodes.filter((one) => one !== victim)).node.life, { part: chosen.part, body })
      if (i % 25 === 0) rig.run(mutator.pick([10, 50, 300]))
      for (const { node } of rig.nodes) if (i % 100 === 0) node.status(rig.nowMs)
    }
  }
  for (const part of ['view', 'rooms', 'lobby', 'clock', 'calls', 'standby', 'moves'])
    expect(parsed.get(part), part).toBeGreaterThan(50)
})

test('owners and standbys never throw, whatever members send about records, keyframes and moves', {
  tags: ['long'],
}, () => {
  const parsed = new Map<string, number>()
  const bytes = new Uint8Array(8)
  for (let seed = 1; seed <= 6; seed++) {
    const rig = three(seed)
    const [a, b] = [rig.at(0), rig.at(1)]
    const { generation, number } = a.node.view ?? { generation: 0, number: 0 }
    let tick = 0
    const source = { keyframe: () => ({ tick, about: bytes, journal: bytes, session: bytes }), stateAt: () => bytes }
    for (const room of ['r1', 'r2']) a.node.standby.protect(room, { generation, view: number, k: 1 }, source, rig.nowMs)
    const play = (ticks: number): void => {
      for (let n = 0; n < ticks; n++) {
        tick++
        for (const room of ['r1', 'r2']) a.node.standby.append(room, { tick, ...recordOf(tick) }, rig.nowMs)
        rig.run(20)
      }
    }
    play(30)
    const standbys = rig.nodes.filter(({ node }) => node.standby.held.has('r1'))
    expect(standbys.length).toBe(1)
    const random = new SeededRandom(seed * 11)
    const mutator = new Mutator(random, [...rig.nodes.map(({ node }) => node.life), STRANGER])
    const all = [...messagesOf(rig, STRANGER), ...rig.envelopes]
    const corpus = all.filter(({ part }) => part === 'standby' || part === 'moves')
    for (let i = 0; i < 600; i++) {
      const part = mutator.pick(['standby', 'moves'] as const)
      const chosen = structuredClone(mutator.pick(corpus.filter((one) => one.part === part)))
      let { body } = chosen
      for (let changes = random.uint32() % 3; changes > 0; changes--) body = mutator.mutate(body)
      if (parseMessage(part, body) !== undefined) parsed.set(part, (parsed.get(part) ?? 0) + 1)
      const victim = mutator.pick([a, b, ...standbys])
      say(rig, victim, mutator.pick(rig.nodes.filter((one) => one !== victim)).node.life, { part: chosen.part, body })
      if (i % 10 === 0) play(1)
    }
    for (const { node, ended } of rig.nodes) {
      node.status(rig.nowMs)
      expect(ended).toEqual([])
    }
  }
  for (const part of ['standby', 'moves']) expect(parsed.get(part), part).toBeGreaterThan(300)
})

test('a member that sends too many copies of rooms is refused', { tags: ['long'] }, () => {
  const rig = three()
  const [a, b] = [rig.at(0), rig.at(1)]
  const { generation, number } = a.node.view ?? { generation: 0, number: 0 }
  const epoch = { generation, view: number, k: 1 }
  const hold = { t: 'hold', epoch, build: 'b', tick: 0, offset: 0 }
  // Announce five keyframes of 64 MB, but never send them. A shard waits for at most four, so it must refuse the fifth.
  for (let n = 0; n < 5; n++) {
    const body = { ...hold, sizes: [0, 64 * 2 ** 20, 0], bytes: new Uint8Array(1), room: `l${n}`, line: n }
    say(rig, rig.at(2), b.node.life, { part: 'standby', body })
  }
  const refused = rig.envelopes.filter(({ body }) => (body as { readonly t?: string }).t === 'refused')
  expect(refused.map(({ body }) => (body as { readonly room: string }).room)).toEqual(['l4'])
  const small = { ...hold, sizes: [1, 0, 0], bytes: new Uint8Array(1) }
  for (let n = 0; n < 10_100; n++)
    say(rig, a, b.node.life, { part: 'standby', body: { ...small, room: `g${n}`, line: n } }, false)
  expect(a.node.standby.held.size).toBe(10_000)
  expect(a.ended).toEqual([])
})

test('damaged gossip packets and streams never make a node throw, and add no member', { tags: ['long'] }, () => {
  const rig = three()
  const random = new SeededRandom(3)
  const recorded = rig.gossip
  const names = rig
    .at(0)
    .node.status(rig.nowMs)
    .gossip.members.map(({ name }) => name)
  for (let i = 0; i < 4_000; i++) {
    const bytes = Uint8Array.from(recorded[random.uint32() % recorded.length] ?? [])
    for (let n = random.uint32() % 4; n > 0; n--) bytes[random.uint32() % bytes.length] = random.uint32() & 255
    const cut = random.uint32() % 3 === 0 ? bytes.subarray(0, random.uint32() % bytes.length) : bytes
    if (i % 2 === 0) rig.at(0).node.network.packet('10.0.0.9:1', cut, rig.nowMs)
    else rig.at(0).node.network.request('10.0.0.9:1', cut, rig.nowMs)
    if (i % 100 === 0) rig.run(10)
  }
  rig.run(1_000)
  expect(rig.nodes.map(({ node, ended }) => [node.view?.members.length, ended.length])).toEqual(Array(3).fill([3, 0]))
  expect(names.length).toBe(3)
})

test('counters at their maximum do not stop later messages from reaching all shards', () => {
  const rig = three()
  const [a, b] = [rig.at(0), rig.at(1)]
  const { generation, number } = a.node.view ?? { generation: 0, number: 0 }
  const view = { generation, number }
  const stamp = { wallMs: Math.floor(b.node.clusterMs(rig.nowMs)) + 50_000, count: MAX, life: b.node.life }
  const line = { kind: 'line', channel: 'c', from: 'f', text: 'poison' }
  const operation = (shardId: string, counter: number) => ({
    dot: { life: shardId, counter },
    stamp,
    view,
    needs: [],
    body: line,
  })
  const delta = (operations: unknown[]) => ({
    part: 'lobby' as const,
    body: { type: 'delta', maps: [], operations, goal: 'push' },
  })
  say(rig, a, b.node.life, delta([operation(b.node.life, 1)]))
  // This operation claims to come from the receiver itself.
  say(rig, a, b.node.life, delta([operation(a.node.life, 1)]))
  const vector = [{ life: a.node.life, counter: MAX }]
  say(rig, a, b.node.life, {
    part: 'lobby',
    body: { type: 'whole', view, id: 1, part: 0, parts: 1, vector, entries: [], lines: [] },
  })
  a.node.lobby.say('c', 'a', 'hello')
  rig.run(2_000)
  for (const { node } of [rig.at(1), rig.at(2)]) {
    expect(node.lobby.lines('c').map(({ text }) => text)).toContain('hello')
  }
})

test('a ballot with an absurd round does not prevent the next membership', () => {
  const rig = three()
  const ballot = { round: MAX, life: rig.at(1).node.life }
  const { generation, number } = rig.at(0).node.view ?? { generation: 0, number: 0 }
  for (const victim of [rig.at(0), rig.at(2)]) {
    say(rig, victim, ballot.life, { part: 'view', body: { kind: 'prepare', view: { generation, number }, ballot } })
  }
  rig.add('d').begin()
  rig.run(6_000)
  expect(rig.nodes.map(({ node }) => node.view?.members.length)).toEqual([4, 4, 4, 4])
})

test('a shard never waits longer than a lease can last, even if another one tells it to', () => {
  const rig = three()
  const a = rig.at(0)
  const { generation, number } = a.node.view ?? { generation: 0, number: 0 }
  const voters = a.node.view?.voters ?? []
  const changes = [{ removals: [], joins: [], changes: [], voters }]
  for (const shard of rig.nodes) {
    const other = rig.nodes.find((one) => one !== shard)
    say(rig, shard, other?.node.life ?? '', {
      part: 'view',
      body: { kind: 'chain', base: { generation, number }, changes, restMs: 1e12 },
    })
  }
  rig.run(3_000)
  const made: string[] = []
  a.node.call(rig.nowMs, () => a.node.rooms.create({ id: 'room' }, rig.nowMs, ({ kind }) => made.push(kind)))
  rig.run(2_000)
  expect(made.every((kind) => kind === 'here' || kind === 'there') && made.length === 1).toBe(true)
})

test('what one member can make a node remember about shards and rooms is limited', { tags: ['long'] }, () => {
  const rig = three()
  const [a, b] = [rig.at(0), rig.at(1)]
  const { generation, number } = a.node.view ?? { generation: 0, number: 0 }
  const view = { generation, number }
  const shardId = b.node.life
  const first = a.node.status(rig.nowMs).lobby.entries
  let sequence = 1_000
  for (let chunk = 0; chunk < 40; chunk++) {
    const from = sequence
    const entries = Array.from({ length: 4_000 }, () => ({ key: `p/${++sequence}`, sequence, value: 1 }))
    const maps = [
      {
        life: shardId,
        from: chunk === 0 ? 0 : from,
        upTo: sequence,
        target: sequence,
        asOf: sequence,
        reset: chunk === 0,
        entries,
      },
    ]
    a.node.network.message(
      {
        cluster: 'rig',
        from: shardId,
        to: a.node.life,
        part: 'lobby',
        body: { type: 'delta', maps, operations: [], goal: 'push' },
      },
      rig.nowMs,
    )
  }
  expect(a.node.status(rig.nowMs).lobby.entries - first).toBeLessThanOrEqual(80_000)
  for (let k = 1; k < 60_000; k++) {
    const body = { t: 'outranked', id: `g${hash32(k, 1, 2, 3) >>> 0}`, epoch: { generation, view: number, k } }
    say(rig, a, shardId, { part: 'rooms', body: { view, ...body } }, false)
  }
  expect(a.node.status(rig.nowMs).rooms.waiting).toBeLessThanOrEqual(20_000)
  expect(a.ended).toEqual([])
})

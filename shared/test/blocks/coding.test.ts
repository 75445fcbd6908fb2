import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { searchRounds, searchSeed } from '../../../scripts/rigs/rounds.ts'
import { ByteReader } from '../../src/bytes/byte-reader.ts'
import { ByteWriter } from '../../src/bytes/byte-writer.ts'
import {
  angle,
  bool,
  defineGame,
  flags,
  float32,
  grid,
  int,
  list,
  ownerOnly,
  record,
  SeededRandom,
  textField,
} from '../../src/index.ts'
import { WorldDeltaReader, writeWorldDelta } from '../../src/journal/world-delta.ts'
import { Simulation } from '../../src/sim/simulation.ts'
import { SnapshotDecoder } from '../../src/wire/snapshots/snapshot-decoder.ts'
import { SnapshotEncoder } from '../../src/wire/snapshots/snapshot-encoder.ts'
import { SnapshotRing } from '../../src/world/snapshot-ring.ts'
import { World } from '../../src/world/world.ts'

const ITEM = record({
  n: int(-(2 ** 31 - 1), 2 ** 31 - 1),
  on: bool(),
  turn: angle(8),
  mass: float32(),
  is: flags('a', 'b'),
})
const game = defineGame({
  id: 'coding',
  input: {},
  grids: {
    ground: grid(50, 40, int(0, 100), { clips: true }),
    wide: grid(33, 20, int(0, 65_535)),
    lit: grid(40, 9, bool(true), { clips: true }),
  },
  entities: {
    hero: {
      max: 4,
      fields: {
        path: list(int(0, 4_095), 256),
        odd: list(ITEM, 9),
        name: textField(20),
        bag: ownerOnly(list(int(0, 3), 30)),
      },
    },
  },
})
const encoder = new SnapshotEncoder(game)
const server = () =>
  new Simulation(game, { side: 'server', development: true, snapshots: new SnapshotRing(1, game.worldInts) })

function contents({ byName: { hero, ground, wide, lit } }) {
  const cells = (of) => Array.from({ length: of.width * of.height }, (_, n) => of.get(n % of.width, n / of.width))
  return JSON.stringify([
    [...hero].map(({ id, path, odd, name, bag }) => [id, path, odd, name, bag]),
    [ground, wide, lit].map(cells),
  ])
}

function change(sim: Simulation, random: SeededRandom): void {
  const { hero, ground, wide, lit } = sim.world.byName
  const some = (max: number) => random.int(0, max)
  if (hero.count < 4 && some(2) === 0) sim.world.spawn(0, sim.world.takeId(), 1)
  for (const each of hero) {
    if (some(9) === 0) sim.world.despawn(each)
    for (const items of [each.path, each.bag]) {
      const top = items === each.bag ? 3 : 4_095
      for (let n = some(3) * some(9); n > 0 && items.length < items.max; n--)
        items.insert(some(1) ? items.length : some(items.length), some(top))
      for (let n = some(2) * some(5); n > 0 && items.length > 0; n--)
        items.removeAt(some(1) ? 0 : some(items.length - 1))
      if (some(9) === 0) items.assign(items.toArray().reverse())
    }
    if (some(1) && each.odd.length < each.odd.max)
      each.odd.push({
        n: some(1) ? 2 ** 31 - 1 : -some(2 ** 31 - 1),
        on: some(1) === 1,
        turn: some(9),
        mass: -random.next(),
        is: { b: true },
      })
    else each.odd.shift()
    if (some(2) === 0) each.name = `${each.name.slice(some(9), 9)}ü🦊${some(99)}`
  }
  for (let n = some(3) * some(9); n > 0; n--) ground.set(some(49), some(39), some(100))
  if (some(1)) ground.fill(some(49), some(39), some(40), some(40), some(2))
  if (some(3) === 0) for (let n = some(600); n > 0; n--) wide.set(some(32), some(19), some(65_535))
  if (some(1)) lit.fill(some(39), some(8), some(9), some(9), some(1) === 1)
  sim.settle()
}

function frameOf(sim: Simulation, baseline: Int32Array | undefined) {
  const { ints: current, blocks } = sim.world
  const input = {
    baseline,
    baselineTick: baseline ? 0 : 1,
    current,
    tick: 1,
    heldAt: () => undefined,
    events: undefined,
    plainTypes: new Uint8Array(4),
    blocks,
  }
  return { body: encoder.encodeBody(input).slice(), tail: encoder.encodeTail(1, baseline, current, blocks).slice() }
}

function client() {
  const decoder = new SnapshotDecoder(game)
  const world = new World(game, { blocks: decoder.blocks })
  const take = ({ body, tail }, baseline: Int32Array | undefined) => {
    const status = decoder.decodeBody(body, 0, body.length, baseline, baseline ? 0 : 1, 1, world.ints, undefined)
    world.adopt()
    return status === 'ok' ? decoder.decodeTail(tail, 0, tail.length, 1, baseline, world.ints) : status
  }
  return { world, take }
}

function differenceOf(sim: Simulation, from: Int32Array): Uint8Array {
  const bytes = new Uint8Array(65_536)
  const writer = new ByteWriter().start(bytes)
  writeWorldDelta(writer, game, from, sim.world.ints, sim.world.blocks)
  return bytes.subarray(0, writer.position)
}

function damaged(bytes: Uint8Array, random: SeededRandom): Uint8Array {
  const copy = bytes.slice(0, random.next() < 0.2 ? random.int(0, bytes.length) : bytes.length)
  for (let n = random.int(1, 3); n > 0; n--) copy[random.int(0, copy.length)] = random.int(0, 255)
  return copy
}

describe('lists, texts and grids in snapshots and journals', () => {
  it('arrive as they are, whatever has changed', { tags: ['long'] }, async () => {
    await fc.assert(
      fc.property(fc.nat(), (seed) => {
        const [sim, copy, { world, take }, random] = [server(), server(), client(), new SeededRandom(seed)]
        const reader = new WorldDeltaReader(game, copy.world.blocks)
        let [sent, got] = [undefined, undefined]
        for (let tick = 0; tick < 12; tick++) {
          const before = sim.world.ints.slice()
          change(sim, random)
          expect(take(frameOf(sim, sent), got)).toBe('ok')
          expect(reader.apply(new ByteReader().start(differenceOf(sim, before)), copy.world.ints)).toBe(true)
          copy.world.adopt()
          expect(copy.world.hash()).toBe(sim.world.hash())
          if (random.next() < 0.6) [sent, got] = [sim.world.ints.slice(), world.ints.slice()]
        }
        expect([contents(world), contents(copy.world)]).toEqual([contents(sim.world), contents(sim.world)])
      }),
      { numRuns: searchRounds(15, 45, 2_000) },
    )
  })

  it('never make a decoder throw when they are damaged, and leave the baseline as it was', { tags: ['long'] }, () => {
    const [sim, copy, { world, take }, random] = [server(), server(), client(), new SeededRandom(searchSeed(3))]
    const reader = new WorldDeltaReader(game, copy.world.blocks)
    const empty = sim.world.ints.slice()
    for (let n = 0; n < 9; n++) change(sim, random)
    take(frameOf(sim, undefined), undefined)
    const [sent, got, before] = [sim.world.ints.slice(), world.ints.slice(), contents(world)]
    for (let n = 0; n < 3; n++) change(sim, random)
    const [full, next, record, truth] = [
      frameOf(sim, undefined),
      frameOf(sim, sent),
      differenceOf(sim, empty),
      contents(sim.world),
    ]
    let refused = 0
    const tries = searchRounds(600, 1_800, 100_000)
    for (let n = 0; n < tries; n++) {
      const frame = n % 2 === 0 ? full : next
      const body = damaged(frame.body, random)
      if (take({ ...frame, body }, frame === full ? undefined : got) !== 'ok') refused++
      else expect(contents(world)).toBe(truth)
      take({ ...frame, tail: damaged(frame.tail, random) }, frame === full ? undefined : got)
      copy.world.load(empty)
      reader.apply(new ByteReader().start(damaged(record, random)), copy.world.ints)
      for (const { blocks } of [world, copy.world]) blocks.age(blocks === world.blocks ? got : empty)
    }
    expect(refused).toBeGreaterThan(0.9 * tries)
    world.load(got)
    expect(contents(world)).toBe(before)
  })

  it.each([
    ['set', (path, at) => path.set(at, 4_095 - path.at(at))],
    ['insert', (path, at) => path.insert(at, 77)],
    ['removeAt', (path, at) => path.removeAt(at)],
    ['shift and push', (path, at) => [path.shift(), path.push(at)]],
  ])('%s in a list of 256 takes at most 8 bytes', (_name, edit) => {
    const random = new SeededRandom(1)
    for (const at of [0, 1, 100, 253, 254]) {
      const sim = server()
      const hero = sim.context.spawn('hero', { path: Array.from({ length: 255 }, () => random.int(0, 4_095)) })
      sim.settle()
      const baseline = sim.world.ints.slice()
      const idle = frameOf(sim, baseline).body.length
      edit(hero.path, at)
      sim.settle()
      expect(frameOf(sim, baseline).body.length - idle).toBeLessThanOrEqual(8)
    }
  })
})

import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { searchRounds } from '../../../scripts/rigs/rounds.ts'
import { HEADER_COUNTS, HEADER_TICK } from '../../src/game/compiled-game.ts'
import { PackedEventLog } from '../../src/history/packed-event-log.ts'
import { RecordRing } from '../../src/history/record-ring.ts'
import { TickCache } from '../../src/history/tick-cache.ts'
import { WorldHistory } from '../../src/history/world-history.ts'
import { button, defineGame, int, SeededRandom } from '../../src/index.ts'
import { copySnapshots } from '../../src/journal/resume-simulation.ts'
import { tablesBase } from '../../src/world/copy-and-compare.ts'
import { EVENT_FIELDS, EventLog } from '../../src/world/event-log.ts'

const MAX = 30
const CAPACITY = 10
const RUNS = { numRuns: searchRounds(30, 300, 10_000) }

function gameOf(snapshotRate: number) {
  const type = { max: MAX, fields: { a: int(0, 9), b: int(0, 9) } }
  const events = { bang: { size: int(0, 9) } }
  return defineGame({
    id: 'past',
    snapshotRate,
    maxPlayers: 2,
    input: { run: button() },
    entities: { ant: type, bee: type },
    events,
  })
}
const game = gameOf(20)

/** Any integer may stand in any place, as with floats, handles and ids that have wrapped. */
function worldOf(tick: number, counts: readonly number[], seed = tick): Int32Array {
  const random = new SeededRandom(seed)
  const world = new Int32Array(game.worldInts)
  for (let at = 0; at < tablesBase(game); at++) world[at] = random.uint32()
  world[HEADER_TICK] = tick
  for (const { index, base, columns, rows } of game.entities) {
    world[HEADER_COUNTS + index] = counts[index] ?? 0
    for (let column = 0; column < columns; column++)
      for (let row = 0; row < (counts[index] ?? 0); row++)
        world[base + column * rows + row] = random.uint32() >> (8 * ((seed + column) % 4))
  }
  return world
}

const headerOf = (world: Int32Array | undefined) => world?.subarray(0, tablesBase(game)).join()

it('gives back each tick exactly, also full worlds, after gaps, when stored again, and in a copy', async () => {
  const count = fc.oneof(fc.nat(4), fc.nat(MAX), fc.constant(MAX))
  const gap = fc.constantFrom(1, 1, 1, 1, 1, 0, 4, 25)
  const step = fc.record({
    gap,
    counts: fc.tuple(count, count),
    seed: fc.nat(),
    ages: fc.array(fc.nat(CAPACITY - 1), { maxLength: 3 }),
  })
  const games = fc.constantFrom(game, gameOf(60), gameOf(15))
  const steps = fc.array(step, { maxLength: 50, size: 'max' })
  const property = fc.property(games, fc.constantFrom(0, 2 ** 31 - 2_000), steps, (game, firstTick, steps) => {
    const history = new WorldHistory(CAPACITY, game)
    const truth = new Map<number, Int32Array>()
    let tick = firstTick
    for (const { gap, counts, seed, ages } of steps) {
      tick += gap
      truth.set(tick, worldOf(tick, counts, seed))
      history.put(tick, worldOf(0, counts, seed))
      const found = ages.map((age) => history.find(tick - age))
      expect(found.map((world) => world?.join())).toEqual(ages.map((age) => truth.get(tick - age)?.join()))
      for (const age of ages) expect(headerOf(history.held.find(tick - age))).toBe(headerOf(truth.get(tick - age)))
    }
    const copy = new WorldHistory(CAPACITY, game)
    copy.put(tick + 1, worldOf(0, [1, 1]))
    copySnapshots(copy, history)
    expect(copy.newestTick).toBe(history.newestTick)
    for (let at = tick + 1; at > tick - CAPACITY; at--) expect(copy.find(at)?.join()).toBe(truth.get(at)?.join())
  })
  await fc.assert(property, RUNS)
})

it('keeps a found world for a snapshot interval, however many others are read', () => {
  const history = new WorldHistory(40, game)
  for (let tick = 0; tick < 20; tick++) history.put(tick, worldOf(tick, [2, 3]))
  const held = history.find(0)
  for (let tick = 20; tick < 20 + game.ticksPerSnapshot; tick++) {
    history.put(tick, worldOf(tick, [2, 3]))
    for (let at = 1; at <= tick; at++) history.find(at)
  }
  expect(held).toEqual(worldOf(0, [2, 3]))
})

it('a record ring reuses its memory while lengths vary, and leaves that of a burst behind', () => {
  const ring = new RecordRing(50)
  const random = new SeededRandom(1)
  let key = 0
  const intsUsedFor = (records: number, length: number) => {
    const arrays = new Set<Int32Array>()
    for (let n = 0; n < records; n++, key++) {
      ring.add(key, length + Math.floor((random.next() * length) / 4))
      arrays.add(ring.intsOf(key))
    }
    return [...arrays].reduce((sum, { length }) => sum + length, 0)
  }
  intsUsedFor(100, 20_000)
  intsUsedFor(300, 400)
  expect(intsUsedFor(5_000, 400)).toBeLessThan(2 * 50 * 400)
})

it('a record ring puts the next record right after a shortened one', () => {
  const ring = new RecordRing(4)
  ring.endNewestAt(ring.add(0, 100) + 30)
  expect(ring.add(1, 100)).toBe(30)
})

it('a tick cache frees what a burst of reads has made, and replaces what a burst of entities has filled', () => {
  const cache = new TickCache(100, 2, () => ({}))
  const filled = Array.from({ length: 100 }, (_, tick) => cache.add(tick, 100_000))
  for (let tick = 100; tick < 400; tick++) {
    cache.age()
    expect(filled.includes(cache.add(tick, 10))).toBe(false)
  }
  expect(cache.size).toBe(3)
})

it('a tick cache reuses a pinned object for the next tick of its slot, and frees it once it is no longer pinned', () => {
  const cache = new TickCache(10, 2, () => ({}))
  const pinned = Array.from({ length: 10 }, (_, tick) => cache.add(tick, 10, true))
  for (let tick = 10; tick < 400; tick++) {
    cache.age()
    expect(cache.add(tick, 10, true)).toBe(pinned[tick % 10])
  }
  expect([cache.size, cache.find(389), cache.find(390)]).toEqual([10, undefined, pinned[0]])
  for (let tick = 400; tick < 700; tick++) {
    cache.age()
    cache.add(tick, 10)
  }
  expect(cache.size).toBe(3)
})

const eventsOf = (log: EventLog, tick: number) => log.ints.slice(log.at(tick, 0), log.at(tick, log.count(tick))).join()

it('a packed event log has what a plain one has, in any order of ticks', async () => {
  const step = fc.record({ tick: fc.nat(12), begins: fc.boolean(), count: fc.oneof(fc.nat(3), fc.nat(140)) })
  const property = fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
    const logs = [new EventLog(game, 8), new PackedEventLog(game, 8)]
    for (const [key, { tick, begins, count }] of steps.entries()) {
      const [plain, packed] = logs.map((log) => {
        if (begins) log.begin(tick)
        for (let n = 0; n < count; n++) {
          const at = log.add(tick, 0, key)
          if (at >= 0 && n % 2 === 0) log.ints[at + EVENT_FIELDS] = n
        }
        return Array.from({ length: 13 }, (_, at) => eventsOf(log, at)).join(';')
      })
      expect(packed).toBe(plain)
    }
  })
  await fc.assert(property, RUNS)
})

it('a packed event log shrinks after a burst, and then keeps its memory', () => {
  const log = new PackedEventLog(game)
  let tick = 0
  const play = (ticks: number, count: number) => {
    for (const end = tick + ticks; tick < end; tick++) {
      log.begin(tick)
      for (let n = 0; n < count; n++) log.add(tick, 0, 0)
    }
    return log.ints
  }
  const large = play(128, 100)
  const small = play(256, 2)
  expect(small.length).toBeLessThan(large.length / 10)
  expect(play(2_000, 2)).toBe(small)
})

import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { defineGame } from '../../src/definition/define-game.ts'
import { int } from '../../src/fields/field.ts'
import { HEADER_TICK } from '../../src/game/compiled-game.ts'
import { SnapshotRing } from '../../src/world/snapshot-ring.ts'
import { World } from '../../src/world/world.ts'

const filled = (from: number, to: number) => {
  const ring = new SnapshotRing(4, 6)
  for (let tick = from; tick <= to; tick++) ring.put(tick, new Int32Array(6).fill(tick * 10))
  return ring
}

const game = defineGame({ id: 'ants', input: {}, entities: { ant: { max: 16_384, fields: { load: int(0, 9) } } } })

describe('the ring of snapshots', () => {
  it('is empty at first', () => {
    const ring = new SnapshotRing(4, 6)
    expect(ring.newestTick).toBe(-1)
    expect([-1, 0, 3, 4].map((tick) => ring.find(tick))).toEqual([undefined, undefined, undefined, undefined])
  })

  it('keeps copies of exactly the newest ticks', async () => {
    await fc.assert(
      fc.property(fc.nat(1000), fc.nat(20), (from, more) => {
        const ring = filled(from, from + more)
        expect(ring.newestTick).toBe(from + more)
        for (let tick = from - 5; tick <= from + more + 5; tick++) {
          const kept = tick >= from && tick <= from + more && tick > from + more - 4
          expect(ring.find(tick)?.[5]).toBe(kept ? tick * 10 : undefined)
          if (kept) expect(ring.find(tick)?.[HEADER_TICK]).toBe(tick)
        }
      }),
    )
  })

  it('does not change when the saved memory changes later', () => {
    const ring = new SnapshotRing(2, 6)
    const memory = new Int32Array(6).fill(1)
    ring.put(0, memory)
    memory.fill(2)
    expect(ring.find(0)?.[5]).toBe(1)
  })

  it('reuses the slots of old ticks', () => {
    const ring = filled(0, 3)
    expect(ring.slotFor(4)).toBe(ring.slotFor(8))
  })

  const memoriesOf = (ring: SnapshotRing, ticks: readonly number[]) => new Set(ticks.map((tick) => ring.slotFor(tick)))
  const everyThird = (from: number, count: number) => Array.from({ length: count }, (_, n) => from + 3 * n)

  it('has memory only for the snapshots within its ticks, if most ticks have none', () => {
    const ring = new SnapshotRing(128, 6)
    expect(memoriesOf(ring, everyThird(0, 500)).size).toBe(43)
    expect(everyThird(1_497 - 126, 43).every((tick) => ring.find(tick) !== undefined)).toBe(true)
  })

  it('still has the last snapshots before a long gap', () => {
    const ring = new SnapshotRing(128, 6)
    memoriesOf(ring, [3, 6, ...everyThird(1_290, 20)])
    expect([3, 6].map((tick) => ring.find(tick) !== undefined)).toEqual([true, true])
  })

  it('reuses the memory of snapshots that are no longer needed, and of no others', () => {
    const ring = new SnapshotRing(128, 6)
    const memories = new Set<Int32Array>()
    for (let tick = 0; tick < 300; tick++) {
      ring.neededFrom = tick - 9
      memories.add(ring.slotFor(tick))
      if (tick >= 9) expect(ring.find(tick - 9)).toBeDefined()
    }
    expect(memories.size).toBe(10)
  })

  it('finds what was put, after any gaps and steps back', async () => {
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: -6, max: 20 }), { maxLength: 80 }), (steps) => {
        const ring = new SnapshotRing(16, 6)
        let kept: number[] = []
        let tick = 500
        for (const step of steps) {
          tick += step
          if (step <= 0) ring.clear(tick - 1)
          ring.put(tick, new Int32Array(6).fill(tick))
          kept = [...kept.filter((earlier) => earlier < tick && earlier > tick - 16), tick]
          expect(kept.map((each) => ring.find(each)?.[5])).toEqual(kept)
          expect(ring.newestTick).toBe(tick)
        }
      }),
    )
  })

  it('moves its snapshots to new memory once, when a large world has stayed small', () => {
    const [full, few] = [16_384, 3].map((count) => {
      const world = new World(game)
      for (let id = 1; id <= count; id++) world.spawn(0, id, 0)
      return world.ints
    }) as [Int32Array, Int32Array]
    const ring = new SnapshotRing(4, game)
    const buffers = Array.from({ length: 20 }, (_, tick) => {
      ring.put(tick, tick < 4 ? full : few)
      return ring.find(tick)?.buffer
    })
    expect([new Set(buffers.slice(0, 8)).size, new Set(buffers).size]).toEqual([1, 2])
    for (const tick of [16, 19])
      expect(ring.find(tick)?.findIndex((int, at) => int !== few[at] && at !== HEADER_TICK)).toBe(-1)
  })

  it('gives up the memory that it needed during a stall', () => {
    const ring = new SnapshotRing(128, game)
    const { ints } = new World(game)
    const buffers = Array.from({ length: 400 }, (_, tick) => {
      if (tick > 60) ring.neededFrom = tick - 12
      ring.put(tick, ints)
      if (tick > 12) expect(ring.find(tick - 12)?.[HEADER_TICK]).toBe(tick - 12)
      return ring.find(tick)?.buffer
    })
    expect([new Set(buffers.slice(0, 61)).size, new Set(buffers.slice(250)).size]).toEqual([4, 1])
  })

  it('forgets the ticks after a given one, and knows the newest that is left', () => {
    const ring = filled(10, 14)
    ring.clear(12)
    expect(ring.newestTick).toBe(12)
    expect([11, 12, 13, 14].map((tick) => ring.find(tick) !== undefined)).toEqual([true, true, false, false])
    ring.clear()
    expect(ring.newestTick).toBe(-1)
    expect(ring.find(12)).toBeUndefined()
  })
})

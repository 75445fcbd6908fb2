import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { rounds } from '../../../scripts/rigs/rounds.ts'
import { defineGame } from '../../src/definition/define-game.ts'
import { int } from '../../src/fields/field.ts'
import { HEADER_TICK } from '../../src/game/compiled-game.ts'
import { axis2 } from '../../src/game/input.ts'
import { copyWorld, firstDifference, isSameWorld } from '../../src/world/copy-and-compare.ts'
import { World } from '../../src/world/world.ts'

const fields = { a: int(0, 9_999), b: int(0, 9_999, { initial: 7 }) }
const game = defineGame({
  id: 'roomy',
  maxPlayers: 2,
  input: { move: axis2() },
  entities: { few: { fields, max: 3 }, many: { fields, max: 1_000 }, last: { fields, max: 2 } },
})

/** With more spawns than `max`, the table is full, and its spare row is in use until the world is settled. */
function worldWith(spawns: readonly number[], salt = 0): World {
  const world = new World(game)
  for (const [type, count] of spawns.entries())
    for (let n = 0; n < count; n++) world.assign(world.spawn(type, world.takeId(), 1), { a: 1 + n + salt })
  return world
}

const spawns = fc.tuple(fc.nat(5), fc.oneof(fc.nat(20), fc.nat(1_002), fc.constant(1_001)), fc.nat(3))

function differences(a: Int32Array, b: Int32Array): number[] {
  const found: number[] = []
  for (let at = 0; at < a.length; at++) if (a[at] !== b[at]) found.push(at)
  return found
}

describe('copyWorld', () => {
  it('gives the same memory as a copy of everything, whether tables grow, shrink or overflow', {
    tags: ['long'],
  }, async () => {
    await fc.assert(
      fc.property(fc.array(spawns, { maxLength: 4 }), (worlds) => {
        const to = new Int32Array(game.worldInts)
        for (const [n, counts] of worlds.entries()) {
          const { ints } = worldWith(counts, n)
          copyWorld(game, ints, to)
          expect(differences(ints, to)).toEqual([])
        }
      }),
      { numRuns: rounds(40, 100) },
    )
  })

  it('leaves unused rows alone', () => {
    const to = new Int32Array(game.worldInts)
    const unused = (game.entities[1]?.base ?? 0) + 10
    to[unused] = 5
    copyWorld(game, worldWith([1, 10, 0]).ints, to)
    expect(to[unused]).toBe(5)
  })
})

describe('comparing worlds', () => {
  it('finds the same first difference as a look at everything', { tags: ['long'] }, async () => {
    await fc.assert(
      fc.property(spawns, spawns, fc.boolean(), fc.nat(), (one, other, isAlike, pick) => {
        const worlds = [worldWith(one), worldWith(isAlike ? one : other)] as const
        for (const world of worlds) world.settle()
        const [{ ints: a }, { ints: b }] = worlds
        expect(firstDifference(game, a, b)).toBe(differences(a, b)[0] ?? -1)
        if (!isAlike) return
        const used = differences(b, new Int32Array(b.length))
        const at = used[pick % used.length] ?? 0
        b[at] = 0
        expect([0, at, at + 1].map((start) => firstDifference(game, a, b, start))).toEqual([at, at, -1])
        expect(isSameWorld(game, a, b)).toBe(false)
      }),
      { numRuns: rounds(40, 100) },
    )
  })

  it('calls worlds the same that differ only in their ticks', () => {
    const [a, b] = [worldWith([1, 5, 2]).ints, worldWith([1, 5, 2]).ints]
    b[HEADER_TICK] = 90
    expect(isSameWorld(game, a, b)).toBe(true)
  })
})

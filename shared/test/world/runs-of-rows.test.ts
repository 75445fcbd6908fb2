import { angle, defineGame, fixed, float32, int, list, record, timer } from '@tickmesh/shared'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { interpolate, lerpPartialRow, lerpRow } from '../../src/world/interpolation.ts'
import { World } from '../../src/world/world.ts'

const fields = { x: fixed(0, 99, 1 / 4), turn: angle(6), size: float32(), count: int(0, 99), wait: timer(9) }

it.each([40, 4_000])('interpolating runs of rows gives what single rows give, with a max of %i', async (max) => {
  const game = defineGame({ id: 'runs', input: {}, entities: { dot: { max, fields } } })
  const { type } = new World(game).table(0)
  /** For each entity: 0 and 1 leave it out, 2 teleports it, 3 to 5 move it, and the rest keep it still. */
  const worldOf = (changes: number[], tick: number): World => {
    const world = new World(game)
    world.tick = tick
    for (const [at, change] of changes.entries()) {
      if (change < 2) continue
      const dot = world.spawn(0, at + 1, 0)
      const value = change < 6 ? at + change : at
      world.assign(dot, { x: value, turn: value, size: value, count: value, wait: change % 3 })
      if (change === 2) dot.teleported()
    }
    world.settle()
    return world
  }
  const changes = fc.array(fc.nat(19), { maxLength: 40, size: 'max' })
  const out = new World(game)
  const property = fc.property(changes, changes, fc.nat(256), (older, newer, fraction) => {
    const [a, b, expected] = [worldOf(older, 3), worldOf(newer, 6), worldOf([], 3)]
    let to = 0
    for (let id = 1; id <= 40; id++) {
      const [rowA, rowB] = [a.table(0).rowOf(id), b.table(0).rowOf(id)]
      const row = Math.max(rowA, rowB)
      if (rowA >= 0 && rowB >= 0) lerpRow(type, a.ints, rowA, b.ints, rowB, fraction, expected.ints, to++)
      else if (row >= 0) lerpPartialRow(type, a.ints, b.ints, rowA < 0, row, fraction, expected.ints, to++, undefined)
    }
    interpolate(game, a.ints, b.ints, fraction, out)
    expect(out.table(0).count).toBe(to)
    expect(out.ints.findIndex((int, at) => at >= type.base && int !== expected.ints[at])).toBe(-1)
  })
  await fc.assert(property, { numRuns: 40 })
})

it('a long list gives its records as they are now, whatever was read before', () => {
  const points = list(record({ x: int(0, 99), y: int(0, 99) }), 20)
  const game = defineGame({ id: 'runs', input: {}, entities: { snake: { fields: { points } } } })
  const { points: stored } = new World(game, { blocks: game.blocks?.createStore() }).spawn(0, 1, 0)
  const plain = []
  for (let n = 0; n < 40; n++) {
    for (const each of [stored, plain]) {
      if (n % 3 === 2 || each.length === 20) each.shift()
      each.push({ x: n % 2, y: n })
      each[n % each.length] = { x: 7, y: n }
    }
    expect(stored.at(-1)).toEqual(plain.at(-1))
    expect([...stored]).toEqual(plain)
  }
})

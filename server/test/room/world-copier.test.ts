import { defineGame, int } from '@tickmesh/shared'
import { type CompiledGame, World } from '@tickmesh/shared/internal'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { WorldCopier } from '../../src/room/match/world-copier.ts'

const fields = { value: int(0, 9_999) }
const entities = { few: { max: 4, fields }, many: { max: 4_000, fields } }
const game = defineGame({ id: 'copied', input: {}, entities }) as unknown as CompiledGame

function resize(world: World, index: number, count: number): void {
  const table = world.table(index)
  for (const entity of [...table].slice(count)) world.despawn(entity)
  while (table.count < count) world.assign(world.spawn(index, world.takeId(), 0), { value: table.count })
  world.settle()
}

it('a copy equals its world, whichever room has used its memory before', async () => {
  const change = fc.record({ room: fc.nat(1), few: fc.nat(4), many: fc.nat(400) })
  const property = fc.property(fc.array(change, { minLength: 5 }), (changes) => {
    const worlds = [new World(game), new World(game)]
    const copiers = worlds.map((world) => new WorldCopier(world))
    const copy = new Int32Array(game.worldInts)
    for (const { room, few, many } of changes) {
      const world = worlds[room] as World
      resize(world, 0, few)
      resize(world, 1, many)
      copiers[room]?.copyTo(copy)
      expect(copy.findIndex((value, at) => value !== world.ints[at])).toBe(-1)
    }
  })
  await fc.assert(property, { seed: 1, numRuns: 20 })
})

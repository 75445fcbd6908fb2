import { circle, defineGame, fixed, linear } from '@tickmesh/shared'
import { SnapshotEncoder, type SnapshotSource, World, worldAtStamp } from '@tickmesh/shared/internal'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { compileInterest } from '../../src/interest/compiled-interest.ts'
import { CulledHitTargets, targetTypesOf } from '../../src/interest/culled-hit-targets.ts'

const MAX = 6
const number = fixed(-2000, 2000, 1 / 16)
const game = defineGame({
  id: 'targets',
  input: {},
  entities: {
    hare: {
      max: MAX,
      fields: { x: number, y: number, vx: number },
      position: { x: 'x', y: 'y' },
      motion: linear(['x', 'vx']),
    },
  },
})
const setup = compileInterest(new SnapshotEncoder(game).layout, { visible: () => true })

/** A page's hares are one unit away from the real ones, as if they had waited for the budget. */
function snapshotsOf(ids: readonly (readonly number[])[], error: number): SnapshotSource {
  const worlds = ids.map((list, tick) => {
    const world = new World(game)
    for (const id of list) world.assign(world.spawn(0, id, 0), { x: 100 * id + 8 * tick + error, vx: 60 })
    world.settle()
    return world.ints
  })
  return { find: (tick) => worlds[tick] }
}

const haresOf = (world: World) =>
  [...(world.byName.hare ?? [])].map((hare) => [hare.id, Reflect.get(hare, 'x')] as const)

it('keeps each entity as the page had it, and adds the others at the same moment while there is room', async () => {
  const ids = fc.subarray([1, 2, 3, 4, 5, 6, 7, 8, 9], { maxLength: MAX })
  const both = ids.chain((real) => fc.tuple(fc.constant(real), fc.subarray(real)))
  await fc.assert(
    fc.property(both, both, fc.integer({ min: 0, max: 1 }), fc.nat(255), (a, b, newer, fraction) => {
      const [real, page] = [snapshotsOf([a[0], b[0]], 0), snapshotsOf([a[1], b[1]], 1)]
      const [whole, past] = [new World(game), new World(game)]
      worldAtStamp(real, 0, newer, fraction, whole)
      worldAtStamp(page, 0, newer, fraction, past)
      const shown = haresOf(past)
      const hidden = haresOf(whole).filter(([id]) => !shown.some(([other]) => other === id))
      const expected = [...shown, ...hidden].slice(0, MAX).sort(([one], [other]) => one - other)
      const targets = new CulledHitTargets(setup, { of: () => page }, real)
      for (let shot = 0; shot < 2; shot++) {
        worldAtStamp(page, 0, newer, fraction, past)
        targets.addHidden(past, Int32Array.of(0, newer, fraction))
        expect(haresOf(past)).toEqual(expected)
      }
    }),
  )
})

it.each([
  [{ visible: () => true }, 'deer hare'],
  [{ grid: { radius: 9, around: ['deer'] } }, 'deer hare coin'],
])('with %j, shots hit the hidden %s', (rule, names) => {
  const fields = { x: number, y: number }
  const entities = {
    deer: { fields, hitbox: circle(1) },
    hare: { fields, position: { x: 'x', y: 'y' } },
    coin: { fields },
    dial: { fields: { x: number } },
    card: { fields, position: false },
  } as const
  const { layout } = new SnapshotEncoder(defineGame({ id: 'secrets', input: {}, entities }))
  expect(targetTypesOf(compileInterest(layout, rule)).map(({ name }) => name)).toEqual(names.split(' '))
})

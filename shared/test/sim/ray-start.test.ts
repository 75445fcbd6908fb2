import { circle, defineGame, int, parts, sphere } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import type { CompiledGame } from '../../src/game/compiled-game.ts'
import { Simulation } from '../../src/sim/simulation.ts'

/** The targets have a radius of 1, at (10, 20) and (10, 20, 30). */
function range(hitbox: object | undefined, values: Record<string, number>) {
  const fieldsOf = (names: string[]) => Object.fromEntries(names.map((name) => [name, int(0, 99)]))
  const fields = fieldsOf(['x', 'y', 'z'])
  const entities = {
    gun: { fields: fieldsOf(Object.keys(values)), hitbox },
    disc: { fields, hitbox: circle(1) },
    ball: { fields, hitbox: sphere(1) },
  }
  const game = defineGame({ id: 'range', input: {}, entities } as never) as unknown as CompiledGame
  const { context } = new Simulation(game, { side: 'server', development: true, snapshots: { find: () => undefined } })
  for (const type of ['disc', 'ball']) context.spawn(type, { x: 10, y: 20, z: 30 })
  const gun = context.spawn('gun', values)
  const observed: unknown[] = []
  const cast = ({ x, y }: { x?: number; y?: number }) => void observed.push(x, y)
  context.observers.push({ cast, cast3: cast })
  return { gun, seen: context.seenBy(gun), observed }
}

it.for<[string, 2 | 3, object | undefined, Record<string, number>]>([
  ['a circle on x and z', 2, circle(1, { y: 'z' }), { x: 2, y: 7, z: 20 }],
  ['a circle on other fields', 2, circle(1, { x: 'a', y: 'b' }), { a: 2, b: 20 }],
  ['parts on other fields', 2, parts({ body: circle(1) }, { x: 'a', y: 'b' }), { a: 2, b: 20 }],
  ['a sphere with swapped axes', 3, sphere(1, { y: 'z', z: 'y' }), { x: 2, y: 30, z: 20 }],
  ['a sphere with another z', 3, sphere(1, { z: 'c' }), { x: 2, y: 20, c: 30 }],
  ['a sphere on other fields', 2, sphere(1, { x: 'a', y: 'b', z: 'c' }), { a: 2, b: 20, c: 30 }],
  ['a circle on x and z', 3, circle(1, { y: 'z' }), { x: 2, y: 20, z: 30 }],
  ['no hitbox', 2, undefined, { x: 2, y: 20 }],
])('a ray from an entity with %s starts at its position in %dD', ([, dimensions, hitbox, values]) => {
  const { gun, seen, observed } = range(hitbox, values)
  const hit = dimensions === 2 ? seen.raycast(gun, 0) : seen.raycast3(gun, 1, 0, 0)
  expect(hit).toMatchObject({ distance: 7, x: 9, y: 20 })
  expect(observed).toEqual([2, 20])
})

it('an origin, and a plain copy of the shooter, are read as x and y', () => {
  const { gun, seen } = range(circle(1, { y: 'z' }), { x: 2, y: 20, z: 50 })
  expect(seen.raycast(gun, 0)).toBeUndefined()
  expect(seen.raycast(gun, 0, { origin: { x: 3, y: 20 } })?.distance).toBe(6)
  expect(seen.raycast({ ...gun }, 0)?.distance).toBe(7)
})

it('a ray from an entity without a position hits nothing', () => {
  const { gun, seen } = range(undefined, { a: 2, b: 20 })
  expect(seen.raycast(gun, 0)).toBeUndefined()
})

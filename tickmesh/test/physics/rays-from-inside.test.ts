import { defineGame } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { physics3d } from 'tickmesh/physics3d'
import { expect, it } from 'vitest'
import { benchTop } from './bench-top.ts'

it.each([
  { make: physics2d, shape: { kind: 'circle', radius: 1 }, direction: [2, 0] },
  { make: physics2d, shape: { kind: 'box', width: 1, height: 1 }, direction: [2, 0] },
  { make: physics3d, shape: { kind: 'sphere', radius: 1 }, direction: [2, 0, 0] },
])(
  'a ray from the middle of a $shape.kind hits it at once, with a normal against the ray',
  ({ make, shape, direction }) => {
    const physics = make()
    const thing = { fields: physics.fields, body: physics.body({ shape }) }
    const top = benchTop(defineGame({ id: 'inside', input: {}, entities: { thing } }))
    const [from, other] = [top.add('thing'), top.add('thing')]
    top.world.settle()
    const hit = physics.raycast(from(), ...direction)
    expect(hit).toMatchObject({ id: other().id, distance: 0, normalX: -1, normalY: 0, normalZ: 0 })
  },
)

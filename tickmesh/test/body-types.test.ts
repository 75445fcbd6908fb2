/** The type checker reads this file. Each marked line is a mistake that it must find. */
import { defineGame, entityRef, int } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { expect, expectTypeOf, it } from 'vitest'

const physics = physics2d()
const shape = { kind: 'circle', radius: 1 } as const
const body = physics.body({ shape, joints: [{ kind: 'hinge', to: 'parent' }] })

it('a body is typed with the fields of its entity', () => {
  const game = defineGame({
    id: 'typed',
    input: {},
    events: { knock: { speed: int(0, 9) } },
    entities: {
      ball: {
        fields: { ...physics.fields, parent: entityRef(), hits: int(0, 9) },
        body,
        onContact(ball, contact, ctx) {
          expectTypeOf(ball.hits).toEqualTypeOf<number>()
          ctx.emit('knock', { speed: contact.speed })
          physics.impulse(ball, 1, 0)
          // @ts-expect-error There is no z in 2D.
          physics.impulse(ball, 1, 0, 0)
          // @ts-expect-error A flag has no body.
          physics.force(ctx.world.flag.at(0), 1, 0)
        },
      },
      flag: { fields: { team: int(0, 1) } },
    },
  })
  expect(game.predict).toBe('near')
})

it('types and defineGame both refuse a body whose fields are missing', () => {
  // @ts-expect-error The field of the joint is missing.
  expect(() => defineGame({ id: 'a', input: {}, entities: { ball: { fields: physics.fields, body } } })).toThrow(
    'parent',
  )
  expect(() =>
    // @ts-expect-error The fields of physics are missing.
    defineGame({ id: 'b', input: {}, entities: { ball: { fields: { parent: entityRef() }, body } } }),
  ).toThrow('"x"')
  // @ts-expect-error There are no spheres in 2D.
  physics.body({ shape: { kind: 'sphere', radius: 1 } })
})

import { expectTypeOf, it } from 'vitest'
import type { ShapeOf } from '../../src/definition/define-game.ts'
import {
  defineGame,
  enumeration,
  grid,
  int,
  list,
  ownerOnly,
  type ReadonlyWorldView,
  record,
  textField,
} from '../../src/index.ts'

it('lists, records, texts and grids have the types that their declarations give', () => {
  const game = defineGame({
    id: 'typed',
    input: {},
    grids: { ground: grid(9, 9, enumeration('grass', 'sand')) },
    entities: {
      hero: {
        fields: {
          name: textField(9),
          home: record({ x: int(0, 9) }),
          bag: ownerOnly(list(record({ n: int(0, 9) }), 3)),
        },
        // @ts-expect-error A motion has no texts.
        motion: (hero) => hero.name,
        step(hero, _input, ctx) {
          expectTypeOf(hero.name).toEqualTypeOf<string>()
          expectTypeOf(hero.bag.at(0)).toEqualTypeOf<{ readonly n: number } | undefined>()
          expectTypeOf(ctx.world.ground.get(0, 0)).toEqualTypeOf<'grass' | 'sand'>()
          hero.home.x = 1
          ctx.spawn('hero', { bag: [{ n: 1 }], home: {}, name: '' })
          // @ts-expect-error The grid has no such value.
          ctx.world.ground.set(0, 0, 'water')
          // @ts-expect-error A grid is no entity type.
          ctx.spawn('ground')
        },
      },
    },
  })
  const view = {} as ReadonlyWorldView<ShapeOf<typeof game>>
  expectTypeOf(view.ground).not.toHaveProperty('set')
  expectTypeOf(view.hero.at(0).bag).not.toHaveProperty('push')
})

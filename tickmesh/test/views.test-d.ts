import {
  type AnyView,
  defineGame,
  type EntityName,
  int,
  type PlainOf,
  type ReadonlyAnyView,
  type Shape,
  type ShapeOf,
  type StepContext,
  type ViewOf,
} from 'tickmesh'
import { type EntityOf, entityObjects } from 'tickmesh/client'
import { expectTypeOf, it } from 'vitest'

const x = int(0, 9)
const game = defineGame({
  id: 'kinds',
  input: {},
  entities: { bat: { fields: { x, wings: x } }, rat: { fields: { x, tail: x } }, gem: { fields: { x } } },
})
type S = ShapeOf<typeof game>
type Kind = EntityName<S>
type Foe = 'bat' | 'rat'
declare const ctx: StepContext<S>
declare const foe: AnyView<S, Foe> | ReadonlyAnyView<S, Foe> | PlainOf<AnyView<S, Foe>>
declare const view: ViewOf<S, Foe>

it('an entity of several types narrows by its type', () => {
  expectTypeOf(foe.type === 'bat' ? foe.wings : foe.tail).toBeNumber()
})

it('a ViewOf stays usable after all its types are excluded', () => {
  if (view.type !== 'bat' && view.type !== 'rat') expectTypeOf(view.x).toBeNumber()
})

it('functions that are generic in the name keep their types', () => {
  const first = <Name extends Kind>(name: Name): ViewOf<S, Name> => ctx.spawn(name)
  const typeOf = <Name extends Kind>(entity: ViewOf<S, Name>): Name => entity.type
  const widen = <Name extends Kind>(entity: ViewOf<S, Name>): ViewOf<S, Kind> => entity
  const read = <Name extends Kind>(entity: ViewOf<S, Name>, key: keyof S['entities'][Name]) => entity[key]
  const drawnX = <Name extends Kind>(entity: EntityOf<typeof game, Name>): number => entity.x
  const ownerOf = <Any extends Shape, Name extends EntityName<Any>>(entity: ViewOf<Any, Name>): number => entity.owner
  const bat = first('bat')
  expectTypeOf(typeOf(bat)).toEqualTypeOf<'bat'>()
  expectTypeOf(read(bat, 'wings') + widen(bat).x + drawnX(bat) + ownerOf(bat)).toBeNumber()
})

it("the parameter of `remove` can give the type of `entityObjects`' objects", () => {
  type Drawn = { trail: number[]; label: string | null }
  const bats = entityObjects({
    create: (_bat: EntityOf<typeof game, 'bat'>) => ({ trail: [], label: null }),
    update: (drawn, bat) => void drawn.trail.push(bat.x),
    remove: (_drawn: Drawn) => {},
  })
  expectTypeOf(bats.get(1)).toEqualTypeOf<Drawn | undefined>()
})

it('a wrapped `remove` for any object does not widen the objects', () => {
  const destroy = (object: { destroy(): void }) => object.destroy()
  const sprite = { flipX: false, destroy() {} }
  const bats = entityObjects({
    create: (_bat: EntityOf<typeof game, 'bat'>) => sprite,
    remove: (drawn) => destroy(drawn),
  })
  expectTypeOf(bats.get(1)).toEqualTypeOf<typeof sprite | undefined>()
})

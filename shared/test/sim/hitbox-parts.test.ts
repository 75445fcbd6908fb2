import * as fc from 'fast-check'
import { describe, expect, expectTypeOf, it } from 'vitest'
import type { ShapeOf } from '../../src/definition/define-game.ts'
import type { UntypedEntity } from '../../src/game/untyped-definition.ts'
import {
  angle,
  bool,
  box,
  box3,
  capsule,
  capsule3,
  circle,
  defineGame,
  type EntityId,
  fixed,
  float32,
  int,
  ownerOnly,
  parts,
  placeIndex,
  type RayHit,
  type RayOptions,
  type SeenWorld,
  type Shape,
  type StepContext,
  solidMesh,
  sphere,
} from '../../src/index.ts'
import { Match } from './duel.ts'

const place = fixed(-64, 64, 1 / 256)
const fields = {
  x: place,
  y: place,
  z: place,
  yaw: angle(12),
  aim: angle(12),
  chin: fixed(0, 4, 1 / 256, { initial: 1.5 }),
  shield: bool(),
  team: int(0, 2),
  wide: float32(),
  secret: ownerOnly(place),
}
type Hitbox = NonNullable<UntypedEntity['hitbox']>
type Values = Partial<Record<keyof typeof fields, number | boolean>>

const person = parts(
  {
    head: sphere(0.25, { at: { y: { field: 'chin', plus: 0.25 } } }),
    body: capsule3('chin', 0.5, { at: { y: { field: 'chin', times: 0.5 } } }),
    shield: box3(1, 1, { field: 'shield', times: 0.5 }, { at: { y: 1, z: 2 } }),
  },
  { angle: 'yaw' },
)
const tank = parts({ hull: box(4, 2), gun: capsule('chin', 0.25, { angle: 'aim', at: { x: 3 } }) }, { angle: 'yaw' })

function gameOf(hitbox: Hitbox, more = {}, options = {}) {
  return defineGame({ id: 'range', ...options, input: {}, entities: { unit: { fields, hitbox, ...more } } })
}

/** The shooter has the id 1, and stands far from the others. */
function scene(hitbox: Hitbox, others: readonly Values[], more = {}, options = {}) {
  const match = new Match(gameOf(hitbox, more, options))
  const [me] = [{ x: -60, y: -60 }, ...others].map((values, n) =>
    match.add(0, n + 1, n === 0 ? 1 : 0, values as object),
  )
  if (me === undefined) throw new Error('the scene is empty')
  match.tick(0)
  const seen = () => match.sim.context.seenBy(me)
  return {
    match,
    seen,
    /** Shoots along x, from x = -10. */
    shoot: (y: number, query = {}, z = 0) =>
      hitbox.dimensions === 2
        ? seen().raycast(me, 0, { origin: { x: -10, y }, ...query })
        : seen().raycast3(me, 1, 0, 0, { origin: { x: -10, y, z }, ...query }),
    set: (id: number, values: Values) => Object.assign(match.get(id), values),
  }
}

describe('a hitbox with parts', () => {
  it('names the part that a ray hits, and follows the fields when the entity crouches', () => {
    const { shoot, set } = scene(person, [{}])
    expect(shoot(1.75)).toEqual({ id: 2, type: 'unit', part: 'head', distance: 9.75, x: -0.25, y: 1.75, z: 0 })
    expect(shoot(0.75)).toMatchObject({ part: 'body', distance: 9.5 })
    expect([shoot(2.01), shoot(-0.01)]).toEqual([undefined, undefined])
    set(2, { chin: 1 })
    expect([shoot(1.75)?.part, shoot(1.25)?.part, shoot(0.5)?.part]).toEqual([undefined, 'head', 'body'])
  })

  it('has the sizes that the screen drew, between two snapshots', () => {
    const { match, shoot, set } = scene(person, [{}])
    set(2, { chin: 0.5 })
    match.tick(1)
    match.sim.inputs.setStamp(1, 0, 1, 128)
    expect(shoot(1.25)).toMatchObject({ part: 'head', distance: 9.75 })
  })

  it('has no part of size 0, and no capsule that reaches beyond its tips', () => {
    const { shoot, set } = scene(person, [{ chin: 0.5 }])
    expect(shoot(0.25)).toMatchObject({ part: 'body', distance: 9.75 })
    expect(shoot(1, {}, 2)).toBeUndefined()
    set(2, { shield: true })
    expect(shoot(1, {}, 2)?.part).toBe('shield')
  })

  it('turns its offsets and shapes about y, and hits the nearest part, not the first', () => {
    const { shoot, set } = scene(person, [{ shield: true, yaw: -Math.PI / 2 }])
    expect(shoot(1)).toMatchObject({ part: 'shield', distance: expect.closeTo(7.75) })
    set(2, { yaw: Math.PI / 2 })
    expect(shoot(1)?.part).toBe('body')
  })

  it('turns in 2D, where a part may have an angle of its own', () => {
    const { shoot, set } = scene(tank, [{ yaw: Math.PI / 2 }])
    expect(shoot(0)).toMatchObject({ part: 'hull', distance: expect.closeTo(9) })
    expect(shoot(3)).toMatchObject({ part: 'gun', distance: expect.closeTo(9.25) })
    set(2, { aim: Math.PI / 2 })
    expect(shoot(3)?.distance).toBeCloseTo(9.75)
  })

  it('is visited once by `within`, with the first part that touches', () => {
    const { seen } = scene(person, [{ x: 5 }])
    const visits = (y: number, radius: number) => {
      const all: unknown[] = []
      seen().within(5, y, radius, (...visit) => all.push(visit), 0)
      return all
    }
    expect([visits(1, 5), visits(0, 0.5), visits(3, 0.5)]).toEqual([[[2, 'unit', 'head']], [[2, 'unit', 'body']], []])
  })

  it('is found by `within` wherever a ray hits it, with and without an index', { tags: ['long'] }, async () => {
    const near = fc.integer({ min: -40, max: 40 }).map((n) => n / 8)
    const size = fc.integer({ min: 0, max: 32 }).map((n) => n / 8)
    const unit = fc.record({
      x: near,
      y: near,
      z: near,
      yaw: near,
      aim: near,
      chin: size,
      wide: size,
      shield: fc.boolean(),
    })
    const floating = parts({ ring: circle('wide', { at: { y: { field: 'chin', times: -2 } } }) })
    const units = fc.array(unit, { minLength: 30, maxLength: 30 })
    let hits = 0
    const property = fc.property(fc.constantFrom<Hitbox>(person, tank, floating), units, near, (hitbox, all, y) => {
      const [plain, indexed] = [scene(hitbox, all), scene(hitbox, all, { index: placeIndex() })]
      const hit = plain.shoot(y)
      if (hit === undefined) return
      hits++
      const [expected, found] = [plain, indexed].map(({ seen }) => {
        const ids: number[] = []
        seen().within(hit.x, hit.y, 1e-6, (id) => ids.push(id), hit.z)
        return ids
      })
      expect(expected).toContain(hit.id)
      expect(found).toEqual(expected)
    })
    await fc.assert(property, { numRuns: 30 })
    expect(hits).toBeGreaterThan(10)
  })

  it('is hit at the furthest place that its fields allow', () => {
    expect(scene(person, [{ chin: 4 }]).shoot(4.49)?.part).toBe('head')
    expect(scene(parts({ ring: circle('wide') }), [{ wide: 50 }]).shoot(45)?.part).toBe('ring')
  })

  it('does not count in the schema', () => {
    const games = [circle(1), circle(2), parts({ a: circle(1) }), parts({ a: circle(1, { at: { x: 'chin' } }) })].map(
      (hitbox) => gameOf(hitbox),
    )
    expect(new Set(games.map(({ schemaHash }) => schemaHash)).size).toBe(1)
  })

  it.each<[RegExp, () => unknown]>([
    [/hitbox is no shape.*parts\(/s, () => ({ head: sphere(1) })],
    [/only a part can.*parts\(\{ body: capsule3/s, () => capsule3('chin', 1)],
    [/only a part can/, () => circle(1, { at: { x: 1 } })],
    [/has 0 entries/, () => parts({})],
    [/"a" of a hitbox is no shape/, () => parts({ a: person as never })],
    [/"b" of a hitbox is 3D/, () => parts({ a: circle(1), b: sphere(1) })],
    [/position fields of its own/, () => parts({ a: circle(1, { y: 'chin' }) })],
    [/`at` for all parts/, () => parts({ a: circle(1) }, { at: {} } as object)],
    [/offsets along x, y,/, () => parts({ a: circle(1, { at: { z: 1 } as object }) })],
    [/has NaN as a size or an offset/, () => parts({ a: circle(1, { at: { x: Number.NaN } }) })],
    [/"time":2/, () => parts({ a: circle({ field: 'chin', time: 2 }) })],
    [/hitbox\.a uses the field "eye", which does not exist/, () => parts({ a: circle(1, { at: { y: 'eye' } }) })],
    [/hitbox\.a uses the field "turn"/, () => parts({ a: box(1, 1, { angle: 'turn' }) })],
    [/hitbox\.a uses the field "secret", which is not public/, () => parts({ a: circle({ field: 'secret' }) })],
  ])('is refused with %s', (message, declare) => {
    expect(() => gameOf(declare() as Hitbox)).toThrow(message)
  })
})

describe("with up: 'z'", () => {
  const zUp = (hitbox: Hitbox, values: Values) => scene(hitbox, [values], {}, { up: 'z' })
  const touches = ({ seen }: ReturnType<typeof scene>, x: number, y: number, z: number) => {
    let count = 0
    seen().within(x, y, 0, () => count++, z)
    return count === 1
  }

  it.each([capsule3(4, 0.5), parts({ body: capsule3(4, 0.5) })])('a capsule stands along z (%#)', (hitbox) => {
    const range = zUp(hitbox, {})
    expect([range.shoot(0, {}, 1)?.distance, range.shoot(1)?.distance]).toEqual([9.5, undefined])
    expect([touches(range, 0, 0, 1.9), touches(range, 0, 1.9, 0)]).toEqual([true, false])
  })

  it('a box and an offset turn about z, from x towards y', () => {
    const range = zUp(box3(8, 0.5, 2, { angle: 'yaw' }), { yaw: Math.PI / 4 })
    expect(range.shoot(2, {}, 0.9)?.x).toBeCloseTo(2 - Math.SQRT2 / 4)
    expect([touches(range, 2, 2, 0.9), touches(range, 2, -2, 0), touches(range, 2, 2, 1.1)]).toEqual([
      true,
      false,
      false,
    ])
    const nose = parts({ nose: sphere(0.5, { at: { x: 3, z: 1 } }) }, { angle: 'yaw' })
    expect(zUp(nose, { yaw: Math.PI / 2 }).shoot(3, {}, 1)?.distance).toBeCloseTo(9.5)
  })
})

describe('a ray with `stopAt`', () => {
  const wallAt = (x: number) => [{ x, y: 0, width: 2, height: 20 }]
  const meshAt = (x: number) =>
    solidMesh({ points: [x - 1, -16, -16, x - 1, 16, 0, x - 1, -16, 16], triangles: [0, 1, 2] })

  it.each([
    [tank, wallAt, 'hull'],
    [person, meshAt, 'body'],
  ])('ends at the level, unless an entity or its length comes first (%#)', (hitbox, levelAt, part) => {
    const { shoot } = scene(hitbox, [{}])
    expect(shoot(0.5, { stopAt: levelAt(9) })).toMatchObject({ id: 2, part })
    expect(shoot(0.5, { stopAt: levelAt(-4) })).toEqual({ id: 0, distance: 5, x: -5, y: 0.5, z: 0 })
    expect(shoot(8, { stopAt: levelAt(9) })).toMatchObject({ id: 0, x: 8 })
    expect(shoot(8, { stopAt: levelAt(9), maxDistance: 17 })).toBeUndefined()
    expect(shoot(0.5, { stopAt: levelAt(9), skip: () => true })).toMatchObject({ id: 0, x: 8 })
  })

  it('meets platforms where they are in the present, although it meets entities in the past', () => {
    const { match, shoot } = scene(person, [])
    match.tick(30)
    match.sim.inputs.setStamp(1, 0, 0, 0)
    const lift = { ray: (...ray: number[]) => 10 * (ray[7] ?? 0) }
    expect(shoot(0, { stopAt: lift })?.distance).toBe(5)
  })

  it('says what to give in place of a level of the wrong kind', () => {
    expect(() => scene(tank, []).shoot(0, { stopAt: meshAt(0) })).toThrow(/no list.*raycast3/s)
    expect(() => scene(person, []).shoot(0, { stopAt: wallAt(0) })).toThrow(/no solid mesh/)
    const match = new Match(defineGame({ id: 'bare', input: {}, entities: { unit: { fields } } }))
    const me = match.add(0, 1, 1)
    expect(() => match.sim.context.seenBy(me).raycast(me, 0, { stopAt: [] })).toThrow(/has a hitbox.*rayWalls/s)
  })
})

describe('a ray with `skip` or `immune`', () => {
  const hasShield = ({ shield }: Values) => shield === true

  it.each([
    [false, false, 2, 2],
    [false, true, 2, 3],
    [true, false, 3, 3],
    [true, true, 3, 3],
  ])('with a shield seen as %s that is now %s, hits %i and %i', (seen, now, bySkip, byImmune) => {
    const { match, shoot, set } = scene(circle(1), [{ shield: seen }, { x: 9 }])
    set(2, { shield: now })
    match.sim.inputs.setStamp(1, 0, 0, 0)
    expect([shoot(0, { skip: hasShield })?.id, shoot(0, { immune: hasShield })?.id]).toEqual([bySkip, byImmune])
  })

  it('hits an entity that is gone in the present', () => {
    const { match, shoot } = scene(circle(1), [{}])
    match.sim.world.despawn(match.get(2))
    match.sim.inputs.setStamp(1, 0, 0, 0)
    expect(shoot(0, { immune: hasShield })?.id).toBe(2)
  })

  it('keeps its result if the function casts another ray', () => {
    const { shoot } = scene(person, [{ x: 9 }, {}])
    const skip = ({ x }: Values) => shoot(0.5) !== undefined && x === 0
    expect(shoot(1.75, { skip })).toMatchObject({ id: 2, part: 'head', distance: 18.75 })
  })
})

it('the types know the parts, the entities that a ray can meet, and whether it can end at a wall', () => {
  const game = defineGame({
    id: 'typed',
    input: {},
    entities: {
      unit: {
        fields,
        hitbox: parts({ head: sphere(1), body: capsule3('chin', 1) }),
        step(unit, _input, ctx) {
          const hit = ctx.seenBy(unit).raycast3(unit, 1, 0, 0, { skip: (other) => other.team === unit.team })
          expectTypeOf(hit?.part).toEqualTypeOf<'head' | 'body' | undefined>()
          const end = ctx.seenBy(unit).raycast(unit, 0, { stopAt: [], immune: (other) => other.shield })
          const stopAt = solidMesh({ points: [0, 0, 0, 1, 0, 0, 0, 1, 0], triangles: [0, 1, 2] })
          expectTypeOf(ctx.seenBy(unit).raycast3(unit, 1, 0, 0, { stopAt })?.id).toEqualTypeOf<EntityId | undefined>()
          if (end) expectTypeOf(end.type).toEqualTypeOf<'unit' | 'rocket' | undefined>()
          if (end?.type) expectTypeOf(end.part).toEqualTypeOf<'head' | 'body'>()
        },
      },
      rocket: { fields: { x: place } },
    },
  })
  type Visit = Parameters<SeenWorld<ShapeOf<typeof game>>['within']>[3]
  expectTypeOf<Parameters<Visit>[2]>().toEqualTypeOf<'head' | 'body'>()
  expect(game.entities[0]?.hitbox?.kind).toBe('parts')
})

it('programs that were written before hitboxes had parts keep their types', () => {
  const hitbox: ReturnType<typeof circle> = circle(1)
  const game = defineGame({ id: 'plain', input: {}, entities: { unit: { fields, hitbox }, rocket: { fields } } })
  type Plain = ShapeOf<typeof game>
  type Shooter = Parameters<SeenWorld<Plain>['raycast']>[0]
  const shoot = <S extends Shape>(ctx: StepContext<S>, me: Shooter, options: RayOptions<S>): RayHit<S> | undefined =>
    ctx.seenBy(me).raycast(me, 0, options) ?? ctx.seenBy(me).raycast3(me, 1, 0, 0)
  expectTypeOf(shoot<Plain>).returns.toEqualTypeOf<RayHit<Plain> | undefined>()
  const made = { id: 1 as EntityId, type: 'unit', distance: 1, x: 0, y: 0, z: 0 } as const
  expectTypeOf(made).toExtend<RayHit<Plain>>()
  expectTypeOf(made).toExtend<RayHit>()
  expectTypeOf(capsule3('chin', 1)).not.toExtend<ReturnType<typeof capsule3>>()
  expect(game.entities[0]?.hitbox).toBe(hitbox)
})

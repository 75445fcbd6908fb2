import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { searchRounds } from '../../../scripts/rigs/rounds.ts'
import type { Hitbox } from '../../src/collision/hitbox.ts'
import { defineGame } from '../../src/definition/define-game.ts'
import { box, box3, circle, sphere } from '../../src/definition/hitbox-shapes.ts'
import { serverOnly } from '../../src/definition/visibility-modifiers.ts'
import { angle, fixed, float32, int } from '../../src/fields/field.ts'
import type { PlaceIndex } from '../../src/game/compiled-game.ts'
import type { Fields } from '../../src/game/inferred-types.ts'
import { linear } from '../../src/game/motion.ts'
import { SearchableWorld } from '../../src/sim/lag-compensation/searchable-world.ts'
import { placeIndex } from '../../src/world/define-spatial-index.ts'
import { moveEntity } from '../../src/world/extrapolation.ts'
import { type View, World, type WorldOptions } from '../../src/world/world.ts'

type Dot = View & { x: number; y: number; z: number }
type Ask = (x: number, y: number, radius: number, visit: (dot: Dot) => void) => void

const place = fixed(-40, 40, 1 / 4)
const MAX = 70

function worldOf(fields: Fields, more: { index?: PlaceIndex; hitbox?: Hitbox; max?: number }, options?: WorldOptions) {
  const all = { z: place, v: fixed(-9, 9, 1, { initial: 7 }), turn: angle(8), ...fields }
  const dot = { fields: all, max: MAX, motion: linear(['z', 'v']), ...more }
  const moves = fields.x?.kind === 'fixed' && fields.x.visibility === 'public' && { motion: linear(['x', 'v']) }
  const entities = { first: { fields: {} }, dot: { ...dot, ...moves } }
  return new World(defineGame({ id: 'dots', input: {}, entities }), options)
}

function add(world: World, x: number, y: number): Dot {
  const dot = world.spawnByRules(1, world.takeId(), 0)
  world.assign(dot, { x, y, z: x - y, turn: x })
  return dot as Dot
}

/** What an author writes without `within`. */
function byLoop(world: World): Ask {
  return (x, y, radius, visit) => {
    for (const dot of world.table(1) as Iterable<Dot>)
      if ((dot.x - x) * (dot.x - x) + (dot.y - y) * (dot.y - y) <= radius * radius) visit(dot)
  }
}

function byTable(world: World): Ask {
  return (x, y, radius, visit) => world.table(1).within(x, y, radius, visit as (view: View) => void)
}

function byHitboxes(world: World): Ask {
  const seen = new SearchableWorld(world)
  return (x, y, radius, visit) => seen.within(x, y, radius, (id) => visit((world.find(id) ?? { id }) as Dot), x - y)
}

/** Visits each entity that the ray meets, in the order in which it is tested. */
function byRays(world: World): Ask {
  const seen = new SearchableWorld(world)
  const from = world.table(0).viewAt(0)
  return (x, y, maxDistance, visit) => {
    const query = { origin: { x, y, z: x - y }, maxDistance, skip: (dot: object) => !!void visit(dot as Dot) }
    const hit =
      world.table(1).type.hitbox?.dimensions === 3
        ? seen.raycast3(from, y, 1, x, query)
        : seen.raycast(from, x * y, query)
    if (hit) visit({ id: hit.id } as Dot)
  }
}

/** A table builds its index only after some queries, so they outnumber the actions that discard it. */
const ASKS = Array.from({ length: 8 }, () => 'ask')
const KINDS = [...ASKS, 'x', 'y', 'z', 'motion', 'spawn', 'despawn', 'settle', 'save', 'load', 'throw']
const spot = fc.integer({ min: -48, max: 48 }).map((quarters) => quarters / 4)
const radii = fc.oneof({ arbitrary: spot.map(Math.abs), weight: 9 }, fc.constantFrom(0, 0.1, 5, 1e4, Infinity))
const actions = fc.record({ kind: fc.constantFrom(...KINDS), row: fc.nat(), x: spot, y: spot, radius: radii })
type Action = typeof actions extends fc.Arbitrary<infer T> ? T : never

/** Carries out the actions, and returns the ids that the queries visit. Each visit carries out the next action. */
function play(world: World, ask: Ask, start: readonly (readonly [number, number])[], script: Action[]): number[] {
  const visited: number[] = []
  const table = world.table(1)
  const saved = new Int32Array(world.ints)
  const left = [...script]
  const act = (depth: number): void => {
    const action = left.shift()
    if (action === undefined) return
    const { kind, x, y, radius } = action
    const dot = table.viewAt(action.row % (table.count + 1)) as Dot
    const visit = ({ id }: Dot) => {
      visited.push(id)
      act(depth + 1)
    }
    if (kind === 'ask' && depth < 3) ask(x, y, radius, visit)
    else if (kind === 'x' || kind === 'y' || kind === 'z') dot[kind] = x
    else if (kind === 'motion') moveEntity(world, table.type, dot, 1)
    else if (kind === 'spawn' && x > 0) add(world, x, y)
    else if (kind === 'spawn') world.spawnByRules(1, world.takeId(), 0)
    else if (kind === 'despawn') world.despawn(dot)
    else if (kind === 'throw' && depth > 0) throw new RangeError('from a visitor')
    else if (depth === 0 && ['settle', 'save', 'load'].includes(kind)) {
      world.settle()
      if (kind === 'save') world.save(saved)
      if (kind === 'load') world.load(saved)
    }
    visited.push(-depth)
  }
  for (const [x, y] of start) add(world, x, y)
  world.settle()
  world.save(saved)
  while (left.length > 0) {
    try {
      act(0)
    } catch (error) {
      if (!(error instanceof RangeError)) throw error
    }
  }
  return visited
}

const starts = fc.array(fc.tuple(spot, spot), { minLength: 50, maxLength: MAX, size: 'max' })
const scripts = fc.array(actions, { minLength: 60, maxLength: 200, size: 'max' })
const numbers = fc.constantFrom<Fields[string]>(place, place, int(-40, 40), float32(), serverOnly(place))

/** Shrinking a script of this length takes minutes, so a failure is reported as it was found. */
const SEARCH = { numRuns: searchRounds(60, 180, 5000), endOnFailure: true }

describe('within', () => {
  it('visits what a loop visits, in its order, while visitors move, spawn, despawn, throw and ask again', {
    tags: ['long'],
  }, async () => {
    const property = fc.property(numbers, starts, scripts, (field, start, script) => {
      const run = (ask: (world: World) => Ask, more = {}) => {
        const world = worldOf({ x: field, y: field }, more)
        return play(world, ask(world), start, script)
      }
      const expected = run(byLoop)
      expect(run(byTable)).toEqual(expected)
      expect(run(byTable, { index: placeIndex() })).toEqual(expected)
    })
    await fc.assert(property, SEARCH)
  })

  it('finds the same hitboxes with an index as without, and so do rays', { tags: ['long'] }, async () => {
    const hitboxes = fc.constantFrom<Hitbox>(
      circle(1.5),
      circle(1, { y: 'z' }),
      box(6, 1, { angle: 'turn' }),
      sphere(2),
      box3(1, 5, 3, { angle: 'turn' }),
    )
    const planes = fc.constantFrom(undefined, undefined, { y: 'z' }, { x: 'y', y: 'x' })
    const asks = fc.constantFrom(byHitboxes, byRays)
    const property = fc.property(hitboxes, planes, asks, starts, scripts, (hitbox, plane, ask, start, script) => {
      const run = (scans: boolean) => {
        const world = worldOf({ x: place, y: place }, { hitbox, ...(plane && { index: placeIndex(plane) }) })
        if (scans) world.table(1).spatialIndex = () => undefined
        return play(world, ask(world), start, script)
      }
      expect(run(false)).toEqual(run(true))
    })
    await fc.assert(property, SEARCH)
  })

  function line(count: number, options?: WorldOptions): World {
    const long = fixed(0, 20_000, 1)
    const world = worldOf({ x: long, y: long }, { max: count }, options)
    for (let id = 1; id <= count; id++) {
      world.assign(world.spawn(1, id, 0), { x: id })
      world.settle()
    }
    for (let query = 0; query < 5; query++) idsNear(world, 0, 1)
    return world
  }

  function idsNear(world: World, x: number, radius: number): number[] {
    const ids: number[] = []
    byTable(world)(x, 0, radius, ({ id }) => ids.push(id))
    return ids
  }

  it('keeps the order in a table of thousands', () => {
    const world = line(2100)
    for (const id of [2100, 33, 1025, 1024, 32, 1]) (world.find(id) as Dot).x = 9000
    expect(idsNear(world, 9000, 1)).toEqual([1, 32, 33, 1024, 1025, 2100])
  })

  it.each([[[3]], [[0]], [[0, 0, 0, 40]], [[1e7, 2, 2, 2, 2, 2]]])(
    'stops scanning for the radii %j, whatever came before',
    (radii) => {
      const world = line(2100)
      const places = world.table(1).spatialIndex()
      const isScan = (radius: number, x: number): boolean => {
        if (places?.open(Float64Array.of(x, 0, radius)) === undefined) return true
        places.close()
        return false
      }
      const scans = () =>
        Array.from({ length: 300 }, (_, n) => radii[n % radii.length] ?? 0).filter(
          (radius, n) => isScan(radius, n) && radius < 1e7,
        )
      scans()
      expect(scans().length).toBeLessThan(10)
    },
  )

  it('finds an entity that the rules spawn, without a place, into the row of a despawned one', () => {
    const world = line(50)
    expect(idsNear(world, 0, 0)).toEqual([])
    world.despawn(world.find(40) as Dot)
    world.spawnByRules(1, 99, 0)
    expect(idsNear(world, 0, 0)).toEqual([99])
  })

  it('follows a chain of a thousand nested queries', () => {
    const world = line(1000)
    const reached = new Set<number>()
    const reach = (dot: Dot): void => {
      if (reached.has(dot.id)) return
      reached.add(dot.id)
      byTable(world)(dot.x, 0, 1, reach)
    }
    reach(world.find(1) as Dot)
    expect(reached.size).toBe(1000)
  })

  it('goes on in the new world if a visitor rewinds it', () => {
    const world = line(50)
    const past = Int32Array.from(world.ints)
    ;(world.find(11) as Dot).x = 900
    const ids: number[] = []
    byTable(world)(10, 0, 1, ({ id }) => {
      ids.push(id)
      world.load(past)
    })
    expect(ids).toEqual([9, 10, 11])
  })

  it('refuses what is no circle in development, and finds nothing in production', () => {
    expect(() => idsNear(line(9, { strict: true }), 3, -1)).toThrow(/dot\.within\(3, 0, -1, …\).*radius of 0 or more/s)
    expect(() => idsNear(line(9, { strict: true }), Number.NaN, 1)).toThrow(/no circle/)
    expect(idsNear(line(9), 3, -1)).toEqual([])
  })

  it('says what to do if the type has no place, or a client does not know it', () => {
    expect(() => idsNear(worldOf({ x: place }, {}), 0, 1)).toThrow(/no number field "y".*position: {/s)
    const client = worldOf({ x: serverOnly(place), y: place }, {}, { strict: true, hidesServerFields: true })
    expect(() => idsNear(client, 0, 1)).toThrow(/dot\.x is a server-only field/)
  })
})

describe('placeIndex', () => {
  const fields = { x: place, y: place }

  it('is no part of the schema', () => {
    expect(worldOf(fields, { index: placeIndex() }).game.schemaHash).toBe(worldOf(fields, {}).game.schemaHash)
  })

  it.each([
    [placeIndex({ y: 'top' }), /uses "top", which is no int, fixed or float32 field/],
    [placeIndex({ x: 'turn' }), /uses "turn"/],
    [5 as unknown as PlaceIndex, /was not made by placeIndex/],
  ])('refuses a wrong definition (%#)', (index, message) => {
    expect(() => worldOf(fields, { index })).toThrow(message)
  })
})

describe('around', () => {
  const idsAround = (world: World, centre: unknown, radius: number): number[] => {
    const ids: number[] = []
    world.table(1).around(centre as View, radius, ({ id }) => void ids.push(id))
    return ids
  }

  it.each([place, float32()])('searches around an entity, also one that is gone', (field) => {
    const world = worldOf({ x: field, y: field }, {})
    const [centre, near, far] = [add(world, 1.5, -2), add(world, 4.5, 2), add(world, 4.75, 2)]
    expect(idsAround(world, centre, 5)).toEqual([centre.id, near.id])
    world.despawn(centre)
    world.settle()
    expect(idsAround(world, centre, 6)).toEqual([near.id, far.id])
  })

  it.each([undefined, 3, { x: 1, y: 2 }])('refuses %j, and names `within`', (centre) => {
    expect(() => idsAround(worldOf({ x: place, y: place }, {}), centre, 1)).toThrow(/no entity.*dot\.within/s)
  })
})

import { readTiled, sceneryOf } from 'tickmesh/tiled'
import { describe, expect, it } from 'vitest'
import { drawn, mapOf, tiles as tileLayer } from '../../tiled/small-maps.ts'
import { COLUMNS, course, shapesOf } from './course.ts'

const SMOOTH = { stops: 0, hop: expect.closeTo(0, 2) }

function floorsOf(dimensions: number, metre: number) {
  const { at, box, hull, line } = shapesOf(dimensions, metre)
  const tiles = COLUMNS.map((x) => at(x, -0.5))
  const edge = (x: number) => line([x, x + 1].map((end) => [end, 0]))
  return {
    tiles: { pieces: tiles.map((place) => box(1, 1, place)) },
    'four tiles at each corner': {
      pieces: COLUMNS.flatMap((x) => [box(1, 1, at(x, -0.5, -0.4)), box(1, 1, at(x, -0.5, 0.6))]),
    },
    'tiles that overlap and differ in size': { pieces: COLUMNS.map((x) => box(1.3, x + 3, at(x, -(x + 3) / 2))) },
    hulls: { pieces: COLUMNS.map((x) => hull(1, [x, 0], [x + 1, 0], [x + 1, -1], [x, -1])) },
    'one line or mesh': { pieces: [line(COLUMNS.map((x) => [x, 0]))] },
    'lines or meshes that meet': { pieces: COLUMNS.map(edge) },
    'lines or meshes between tiles': { pieces: COLUMNS.map((x) => (x % 2 ? edge(x) : box(1, 1, at(x + 0.5, -0.5)))) },
    'fixed bodies': { tile: { kind: 'fixed', shape: box(1, 1) }, tiles },
    'kinematic bodies': { tile: { kind: 'kinematic', shape: box(1, 1) }, tiles },
    'one body of many shapes': {
      tile: { kind: 'fixed', shape: COLUMNS.map((x) => box(1, 1, at(x, 0))) },
      tiles: [at(0, -0.5)],
    },
  }
}

function walkersOf(dimensions: number, metre: number) {
  const { at, ball, box, hull, upright } = shapesOf(dimensions, metre)
  return {
    'an upright box': { shape: box(0.8, 0.8), turns: false },
    'a free box': { shape: box(0.8, 0.8) },
    'a ball': { shape: ball(0.4) },
    'a capsule': { shape: upright('capsule'), turns: false },
    'a polygon': { shape: hull(0.3, [-0.2, -0.4], [0.2, -0.4], [0.4, 0], [0.2, 0.4], [-0.2, 0.4], [-0.4, 0]) },
    'a polygon on its tip': { shape: hull(0.3, [0, -0.4], [0.4, 0], [0, 0.4], [-0.4, 0]), turns: false },
    'a body with two feet': { shape: [box(0.3, 0.8, at(-0.6, 0)), box(0.3, 0.8, at(0.6, 0))], turns: false },
    ...(dimensions === 3 && { 'a cylinder': { shape: upright('cylinder'), turns: false } }),
  }
}

function walkOver(dimensions: number, metre: number, floor: string, walker: string, speed: number, revision = 2) {
  const { pieces = [], tile, tiles = [] } = floorsOf(dimensions, metre)[floor]
  const bodies = { walker: { ...walkersOf(dimensions, metre)[walker], friction: 0 }, ...(tile && { tile }) }
  const { add, run, walk, world } = course(dimensions, pieces, bodies, { metre })
  world.physicsRevision = revision
  for (const place of tiles) add('tile', place)
  const body = add('walker', shapesOf(dimensions, metre).at(0.1, 0.4))
  run(5)
  return { ...walk(body, speed, Math.min(80, 600 / speed)), body }
}

describe.each([2, 3])('in %dD', (dimensions) => {
  const { at, ball, box, hull, line } = shapesOf(dimensions)
  const floors = Object.keys(floorsOf(dimensions, 1))
  const walkers = Object.keys(walkersOf(dimensions, 1))
  const tiles = COLUMNS.map((x) => box(1, 1, at(x, -0.5)))
  const walker = { shape: box(0.8, 0.8), turns: false, friction: 0 }

  it.each(walkers)('%s walks smoothly over tiles, in pixels', { tags: ['long'] }, (name) => {
    expect(walkOver(dimensions, 32, 'tiles', name, 4)).toMatchObject(SMOOTH)
  })

  it.each(floors)('each shape walks smoothly over %s, slowly and fast', { tags: ['long'] }, (floor) => {
    for (const name of walkers)
      for (const speed of [0.7, 4, 15])
        expect(walkOver(dimensions, 1, floor, name, speed), `${name} at ${speed} m/s`).toMatchObject(SMOOTH)
  })

  it('a box sticks at the first seam in revision 1, as old recordings expect', { tags: ['long'] }, () => {
    const { stops, body } = walkOver(dimensions, 1, 'tiles', 'an upright box', 4, 1)
    expect(stops).toBe(80)
    expect(body().x).toBeCloseTo(0.1, 2)
  })

  it('a force pushes a crate as far over tiles as over one box', { tags: ['long'] }, () => {
    const [overTiles, overOne] = [tiles, [box(40, 1, at(0, -0.5))]].map((pieces) => {
      const { add, run, physics } = course(dimensions, pieces, { crate: { shape: box(0.8, 0.4), friction: 0.3 } })
      const crate = add('crate', at(0, 0.2))
      run(120, () => physics.force(crate(), 6, 0, ...(dimensions === 3 ? [0] : [])))
      return crate().x
    })
    expect(overOne).toBeGreaterThan(5)
    expect(overTiles / overOne).toBeCloseTo(1, 1)
  })

  it('a box slides down a wall of tiles, and along a ceiling', { tags: ['long'] }, () => {
    const wall = course(
      dimensions,
      COLUMNS.map((y) => box(1, 1, at(0.5, -y))),
      { walker },
      { gravity: [10, 0] },
    )
    expect(wall.walk(wall.add('walker', at(-0.4, 0)), -4, 80, 'y', 'x')).toEqual(SMOOTH)
    const ceiling = course(dimensions, tiles, { walker }, { gravity: [0, 10] })
    expect(ceiling.walk(ceiling.add('walker', at(0, -1.4)), 4, 80)).toEqual(SMOOTH)
  })

  const height = (x: number) => 0.3 * Math.min(4, Math.max(0, x - 2))
  it.each([
    ['hulls', COLUMNS.map((x) => hull(1, [x, height(x)], [x + 1, height(x + 1)], [x + 1, -1], [x, -1]))],
    ['a line or mesh', [line(COLUMNS.map((x) => [x, height(x)]))]],
  ])('a box walks onto a slope of %s, up, and off its top', { tags: ['long'] }, (_name, pieces) => {
    const { add, run, walk } = course(dimensions, pieces, { walker })
    const body = add('walker', at(0.1, 0.4))
    run(5)
    expect(walk(body, 3, 170).stops).toBeLessThanOrEqual(1)
    expect(body().x).toBeGreaterThan(8.4)
    expect(body().y).toBeCloseTo(1.6, 2)
  })

  it.each([0.01, 0.1, 2])('a step of %d m stops a box', { tags: ['long'] }, (step) => {
    for (const speed of [1, 15]) {
      const { add, walk } = course(dimensions, [...tiles, box(1, 1 + step, at(2, (step - 1) / 2))], { walker })
      const body = add('walker', at(0, 0.4))
      walk(body, speed, 80)
      expect(body().x).toBeCloseTo(1.1, 1)
    }
  })

  it('the corner of a line or mesh stops a box', () => {
    const floor = COLUMNS.slice(0, 6).map((x) => [x, 0] as const)
    const { add, walk } = course(dimensions, [line([...floor, [3, 1], [3, 2], [-2, 2], [-2, 0]])], { walker })
    const body = add('walker', at(0, 0.4))
    walk(body, 15, 40)
    expect([body().x, body().y]).toEqual([expect.closeTo(2.6, 1), expect.closeTo(0.4, 2)])
  })

  it('a box falls into a gap, and its far side stops the box', () => {
    const pieces = COLUMNS.filter((x) => x !== 2).map((x) => box(1, 20, at(x, -10)))
    const { add, walk } = course(dimensions, pieces, { walker })
    const body = add('walker', at(0, 0.4))
    walk(body, 2, 100)
    expect(body().x).toBeCloseTo(2.1, 1)
    expect(body().y).toBeLessThan(-1)
  })

  it('a lift that comes out of the floor stops a box', () => {
    const lift = { kind: 'kinematic', shape: box(1, 1) }
    const { add, walk } = course(dimensions, tiles.slice(0, 3), { walker, lift })
    add('lift', { ...at(1, -0.5), vy: 1 })
    const body = add('walker', at(0.09, 0.4))
    walk(body, 4, 20)
    expect(body().x).toBeCloseTo(0.1, 1)
  })

  it('each tile keeps its friction and its group', () => {
    const pieces = tiles.map((shape, index) => ({ shape, friction: index < 6 ? 0 : 0.5, group: `${index < 9}` }))
    const crate = { shape: box(0.8, 0.8), turns: false }
    const { add, run } = course(dimensions, pieces, { crate, ghost: { ...walker, ignores: ['false', 'crate'] } })
    const [braked, ghost] = [add('crate', { y: 0.4, vx: 4 }), add('ghost', { y: 0.4, vx: 4 })]
    run(40)
    expect(braked().vx).toBeCloseTo(4, 1)
    run(110)
    expect(braked().vx).toBeCloseTo(0, 1)
    expect(ghost().y).toBeLessThan(-1)
  })

  it('contacts name the tiles under the box, from both sides, and no side of a tile', () => {
    const under = new Set<number>()
    const trodden = new Set<number>()
    const more = {
      walker: {
        onContact(body, { id, normalY }, ctx) {
          expect(normalY).toBeCloseTo(1)
          expect(Math.abs(ctx.world.tile.get(id).x - body.x)).toBeLessThan(1)
          under.add(id)
        },
      },
      tile: { onContact: ({ id }, { type }) => void (type === 'walker' && trodden.add(id)) },
    }
    const { add, walk } = course(dimensions, [], { walker, tile: { kind: 'fixed', shape: box(1, 1) } }, { more })
    const ids = COLUMNS.map((x) => add('tile', at(x, -0.5))().id)
    walk(add('walker', at(0, 0.4)), 4, 60)
    expect([...under]).toEqual(ids.slice(2, 7))
    expect(trodden).toEqual(under)
  })

  it('a ball that a fast bat strikes stays on the tiles', () => {
    const bat = { kind: 'kinematic', shape: box(0.1, 0.2) }
    const { add, run } = course(dimensions, tiles, { bat, ball: { shape: ball(0.1), friction: 0 } })
    add('bat', { ...at(-1, 0.11), vx: 20 })
    const struck = add('ball', at(0.2, 0.1))
    run(30, () => expect(struck().y).toBeCloseTo(0.1, 2))
    expect(struck().x).toBeGreaterThan(8)
  })
})

it('a box walks smoothly across the corners of tiles in 3D', { tags: ['long'] }, () => {
  const { at, box } = shapesOf(3)
  const pieces = COLUMNS.flatMap((x) => COLUMNS.map((z) => box(1, 1, at(x, -0.5, z))))
  const { add, run } = course(3, pieces, { walker: { shape: box(0.8, 0.8), turns: 'y', friction: 0 } })
  const body = add('walker', { y: 0.4, vx: 4, vz: 3, spinY: 1 })
  run(90, () => expect(body().y).toBeCloseTo(0.4, 2))
  expect([body().x, body().z]).toEqual([expect.closeTo(6, 1), expect.closeTo(4.5, 1)])
})

describe('onContact in 3D, where a body meets several triangles of a mesh,', () => {
  function contactsIn(revision: number) {
    const { at, box, line } = shapesOf(3)
    const room = line([...COLUMNS.slice(0, 6).map((x) => [x, 0] as const), [3, 2]])
    const contacts: Record<string, number>[] = []
    const more = { crate: { onContact: (_crate, { x, normalX, speed }) => void contacts.push({ x, normalX, speed }) } }
    const { add, run, world } = course(3, [room], { crate: { shape: box(0.8, 0.8), friction: 0 } }, { more })
    world.physicsRevision = revision
    add('crate', { ...at(0, 0.4), vx: 4 })
    run(50)
    return contacts
  }

  it('tells of the floor in each tick, and of the hit on the wall', () => {
    const contacts = contactsIn(2)
    expect(contacts.length).toBeGreaterThan(45)
    expect(contacts).toContainEqual({ x: expect.closeTo(3), normalX: expect.closeTo(-1), speed: expect.closeTo(4, 1) })
  })

  it('is not called in revision 1, as old recordings expect', () => {
    expect(contactsIn(1)).toEqual([])
  })
})

it('a box walks smoothly along a Tiled map whose wall is cut into several boxes', () => {
  const pieces = sceneryOf(readTiled(mapOf([tileLayer(drawn('##', '#.', '##', '#.', '##', '#.', '##'))])), 'walls')
  const { at, box } = shapesOf(2, 16)
  const walker = { shape: box(0.8, 0.8), turns: false, friction: 0 }
  const { add, walk } = course(2, pieces, { walker }, { metre: 16, gravity: [10, 0] })
  expect(pieces.length).toBeGreaterThan(3)
  expect(walk(add('walker', at(-0.4, 0.5)), 4, 80, 'y', 'x')).toEqual(SMOOTH)
})

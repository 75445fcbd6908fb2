import { DeterminismGuard } from '@tickmesh/shared/internal'
import * as fc from 'fast-check'
import { moveBox, rayWalls } from 'tickmesh'
import { readTiled, sceneryOf, wallsOf } from 'tickmesh/tiled'
import { expect, onTestFinished, test, vi } from 'vitest'
import { collectAdvice } from '../collect-advice.ts'
import { DIAGONAL, drawn, HORIZONTAL, mapOf, objects, property, tiles, tileset, VERTICAL } from './small-maps.ts'

const box = (x: number, y: number, width: number, height: number) => ({ x, y, width, height })
const withShapes = (shapes: object[], more = {}) => ({
  tilesets: [tileset({ tiles: [{ id: 0, objectgroup: objects(shapes) }], ...more })],
})

test('the walls around a room are four rectangles, in pixels or in tiles', () => {
  const map = readTiled(mapOf([tiles(drawn('####', '#..#', '#..#', '####'), { offsetx: 16, visible: false })]))
  const walls = [box(1.5, 2, 1, 2), box(3, 0.5, 4, 1), box(3, 3.5, 4, 1), box(4.5, 2, 1, 2)]
  expect(wallsOf(map, 'walls', { scale: 1 / 16 })).toEqual(walls)
  expect(wallsOf(map, 'walls')[0]).toEqual(box(24, 32, 16, 32))
})

test('an offset moves walls and scenery after the scale, and `boxes` declares that there are no other shapes', () => {
  const map = readTiled(mapOf([tiles(drawn('##')), objects([{ ellipse: true, width: 16, height: 16 }])]))
  const moved = { scale: 1 / 16, offset: { x: 100, y: -5 } }
  const boxes = wallsOf(map, 'walls', { ...moved, boxes: true })
  expect(boxes.map(({ x, y, width }) => [x, y, width])).toEqual([[101, -4.5, 2]])
  expect(sceneryOf(map, 'things', moved)).toEqual([
    { shape: { kind: 'circle', radius: 0.5, at: { x: 100.5, y: -4.5 } } },
  ])
  expect(() => wallsOf(map, 'things', { boxes: true })).toThrow('"things" has a wall that is not a box')
  expect(() => wallsOf(map, 'walls', { offset: { x: Number.NaN, y: 0 } })).toThrow('`offset` has x NaN')
})

test('merged walls cover each solid cell once, and no other', async () => {
  const row = fc.array(fc.nat(2), { minLength: 7, maxLength: 7 })
  await fc.assert(
    fc.property(fc.array(row, { minLength: 1 }), (rows) => {
      const walls = wallsOf(readTiled(mapOf([tiles(rows)])), 'walls', { scale: 1 / 16 })
      const covering = (x: number, y: number) => walls.filter((wall) => rayWalls(x, y, 1, 0, 0, [wall]) === 0).length
      const covered = rows.map((cells, y) => cells.map((_, x) => covering(x + 0.5, y + 0.5)))
      expect(covered).toEqual(rows.map((cells) => cells.map(Math.sign)))
    }),
    { numRuns: 30 },
  )
})

test('a property or a function chooses the solid tiles, and a mistyped property is an error', () => {
  const described = [true, false].map((solid, id) => ({ id, properties: [property('solid', 'bool', solid)] }))
  const map = readTiled(mapOf([tiles(drawn('1123'))], { tilesets: [tileset({ tiles: described })] }))
  expect(wallsOf(map, 'walls', { property: 'solid' })).toEqual([box(16, 8, 32, 16)])
  expect(wallsOf(map, 'walls', { tiles: (tile, column) => tile < 3 && column > 0 })).toEqual([box(32, 8, 32, 16)])
  expect(() => wallsOf(map, 'walls', { property: 'Solid' })).toThrow('has the property "Solid"')
  expect(() => wallsOf(map, 'walls', { objects: () => true })).toThrow('Use the option `tiles`')
})

test.each([
  ['not at all', 0, box(2, 1, 4, 2)],
  ['horizontally', HORIZONTAL, box(14, 1, 4, 2)],
  ['vertically', VERTICAL, box(2, 15, 4, 2)],
  ['diagonally', DIAGONAL, box(1, 2, 2, 4)],
  ['by a quarter turn', DIAGONAL + HORIZONTAL, box(15, 2, 2, 4)],
])('the collision shape of a tile that is flipped %s is flipped with it', (_, flips, wall) => {
  const map = readTiled(mapOf([tiles([[1 + flips, 2]])], withShapes([box(0, 0, 4, 2)])))
  expect(wallsOf(map, 'walls', { shapes: true })).toEqual([wall])
})

test('collision shapes merge, stand on the bottom of their cell, and scale with tile objects', () => {
  const layers = [tiles(drawn('###')), objects([{ gid: 1, ...box(100, 100, 32, 64) }])]
  const tall = readTiled(mapOf(layers, withShapes([box(0, 0, 16, 4)], { tileheight: 32 })))
  expect(wallsOf(tall, 'walls', { shapes: true })).toEqual([box(24, -14, 48, 4)])
  expect(wallsOf(tall, 'things', { shapes: true })).toEqual([box(116, 40, 32, 8)])
  const fitted = readTiled(mapOf(layers, withShapes([box(0, 0, 16, 4)], { tileheight: 32, tilerendersize: 'grid' })))
  expect(wallsOf(fitted, 'walls', { shapes: true })).toEqual([box(24, 1, 48, 2)])
})

const corners = [
  { x: 0, y: 0 },
  { x: 9, y: 0 },
  { x: 9, y: 9 },
]

test.each([
  ['a rectangle after a quarter turn', { ...box(0, 0, 8, 4), rotation: 90 }, ['box'], 1, 46],
  ['a slanted rectangle', { ...box(0, 0, 8, 8), rotation: 45 }, ['hull'], 4, 48],
  ['a circle', { ...box(0, 0, 4, 4), ellipse: true }, ['circle'], 1, 50],
  ['an ellipse', { ...box(1, 0, 20, 4), ellipse: true }, ['hull'], 24, 51],
  ['a capsule', { ...box(1, 0, 20, 4), capsule: true }, ['box', 'circle', 'circle'], 3, 51],
  ['a polygon', { polygon: corners }, ['line'], 3, 52],
  ['a polyline', { polyline: corners }, ['line'], 2, 59],
  ['a point', { y: 2, point: true }, [], 0, -1],
  ['a text', { ...box(0, 0, 8, 8), text: { text: 'a' } }, [], 0, -1],
])('%s on an object layer gives its walls and scenery', (_, object, kinds, count, distance) => {
  const map = readTiled(mapOf([objects([object])]))
  const walls = wallsOf(map, 'things')
  expect(walls).toHaveLength(count)
  expect(rayWalls(-50, 2, 1, 0, 99, walls)).toBeCloseTo(distance)
  expect(sceneryOf(map, 'things').map(({ shape }) => shape.kind)).toEqual(kinds)
})

test('scenery gets its name and surface', () => {
  const map = readTiled(mapOf([tiles(drawn('##'))]))
  expect(sceneryOf(map, 'walls', { name: 'ice', friction: 0, scale: 2 })).toEqual([
    { shape: { kind: 'box', width: 64, height: 32, at: { x: 32, y: 16 } }, name: 'ice', friction: 0 },
  ])
})

test('a map that is not orthogonal is read, and says how to get its walls', () => {
  const layers = [tiles([[1]]), objects([box(0, 0, 2, 2)])]
  for (const orientation of ['hexagonal', 'staggered']) {
    const map = readTiled(mapOf(layers, { orientation }))
    expect(() => wallsOf(map, 'walls')).toThrow('draw the walls as shapes on an object layer')
    expect(wallsOf(map, 'things')).toEqual([box(1, 1, 2, 2)])
  }
  const map = readTiled(mapOf(layers, { orientation: 'isometric', tilewidth: 32 }))
  expect(() => sceneryOf(map, 'things')).toThrow("orientation: 'orthogonal', tileWidth: map.tileHeight")
  expect(wallsOf({ ...map, orientation: 'orthogonal', tileWidth: map.tileHeight }, 'walls')).toEqual([
    box(8, 8, 16, 16),
  ])
})

test('each row of one-way tiles is a platform, and a box walks over tiles with slopes', () => {
  const map = readTiled(mapOf([tiles(drawn('##', '##'))]))
  const rows = [box(16, 8, 32, 16), box(16, 24, 32, 16)]
  expect(wallsOf(map, 'walls', { oneWay: true })).toEqual(rows.map((row) => ({ ...row, oneWay: true })))
  expect(() => wallsOf(map, 'walls', { oneWay: 'cloud' as never })).toThrow('`oneWay` is "cloud"')

  const polygon = [0, 16, 16].map((x, corner) => ({ x, y: corner === 2 ? 0 : 16 }))
  const shapes = [
    { x: 0, y: 0, polygon },
    { x: 0, y: 0, width: 16, height: 16 },
  ]
  const described = shapes.map((shape, id) => ({ id, objectgroup: objects([shape]) }))
  const cells = drawn('...12222', '..122222', '22222222')
  const hill = readTiled(mapOf([tiles(cells)], { tilesets: [tileset({ tiles: described })] }))
  const walls = wallsOf(hill, 'walls', { shapes: true })
  const hero = { x: 8, y: 24, vx: 60, vy: 0 }
  for (let tick = 0; tick < 100; tick++) moveBox(hero, 1 / 60, walls, { width: 12, height: 16, gravity: 900 })
  expect(hero).toEqual({ x: expect.closeTo(108), y: expect.closeTo(-8), vx: 60, vy: 0 })
})

/** Tile 1 has this shape, and tile 2 has none. Both collide, and tile 3 is decoration. */
function partlyShaped(shape: object) {
  const properties = [property('collides', 'bool', true)]
  const described = [
    { id: 0, properties, objectgroup: objects([shape]) },
    { id: 1, properties },
  ]
  const layers = [tiles(drawn('1223')), objects([{ gid: 2, ...box(0, 32, 32, 32) }])]
  return readTiled(mapOf(layers, { tilesets: [tileset({ tiles: described })] }))
}

test('with wholeTiles, tiles without a shape are solid beside those with one', () => {
  const map = partlyShaped(box(0, 0, 16, 4))
  const options = { property: 'collides', shapes: true, wholeTiles: true }
  expect(wallsOf(map, 'walls', options)).toEqual([box(8, 2, 16, 4), box(32, 8, 32, 16)])
  expect(sceneryOf(map, 'things', options)).toEqual([
    { shape: { kind: 'box', width: 32, height: 32, at: { x: 16, y: 16 } } },
  ])
})

test.each([
  ['a property chose them', box(0, 0, 4, 4), 'walls', { property: 'collides' }, 1],
  ['a function chose them', box(0, 0, 4, 4), 'walls', { tiles: () => true }, 1],
  ['they are objects', box(0, 0, 4, 4), 'things', { property: 'collides' }, 1],
  ['only slopes have shapes', { polygon: corners }, 'walls', {}, 1],
  ['not if they look like decoration', box(0, 0, 4, 4), 'walls', {}, 0],
])('tiles without a shape are left out with a warning: %s', (_, shape, layer, filter, count) => {
  const [warnings, map, options] = [collectAdvice(), partlyShaped(shape), { ...filter, shapes: true }]
  expect(wallsOf(map, layer, options)).toEqual(wallsOf(map, layer, { ...options, wholeTiles: false }))
  expect(warnings).toEqual(Array(count).fill(expect.stringMatching(/tile 2.*wholeTiles: true/)))
})

test('a step that builds walls gets its warning afterwards, when the console may read the clock', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => void Date.now())
  onTestFinished(() => warn.mockRestore())
  const map = partlyShaped({ polygon: corners })
  new DeterminismGuard().run(() => wallsOf(map, 'walls', { shapes: true }))
  await Promise.resolve()
  expect(warn.mock.calls).toEqual([[expect.stringContaining('wholeTiles')]])
})

test("another spelling of an object's property gives a warning", () => {
  const warnings = collectAdvice()
  const map = readTiled(mapOf([objects([{ ...box(0, 0, 4, 4), properties: [property('Solid ', 'bool', true)] }])]))
  for (const name of ['solid', 'ice']) expect(wallsOf(map, 'things', { property: name })).toEqual([])
  expect(warnings).toEqual([expect.stringContaining('rename it to "solid"')])
})

import { deflateSync, gzipSync } from 'node:zlib'
import { listenToAdvice } from '@tickmesh/shared/internal'
import * as fc from 'fast-check'
import { NetError } from 'tickmesh'
import {
  flipsAt,
  objectLayer,
  objectsOf,
  propertyOf,
  readTiled,
  tileAt,
  tileLayer,
  tileOf,
  toTiledJson,
  wallsOf,
} from 'tickmesh/tiled'
import { describe, expect, onTestFinished, test } from 'vitest'
import { searchRounds } from '../../../scripts/rigs/rounds.ts'
import { DIAGONAL, HORIZONTAL, mapOf, objects, property, TURNED, tiles, tileset, VERTICAL } from './small-maps.ts'

const PACK = { '': (bytes: Buffer) => bytes, zlib: deflateSync, gzip: gzipSync }
const bytesOf = (cells: readonly number[]) => Buffer.from(Uint32Array.from(cells).buffer)
const encoded = (bytes: Buffer, compression: string) => ({
  encoding: 'base64',
  compression,
  data: bytes.toString('base64'),
})
const cellsOf = (layer: object) => tileLayer(readTiled(mapOf([layer])), 'walls').cells
const SQUARE = [
  [1, 2],
  [3, 4],
]

describe('tile layers', () => {
  test.each(['', 'zlib', 'gzip'] as const)(
    'base64 with the compression "%s" gives the same cells as a list',
    { tags: ['long'] },
    async (name) => {
      const cell = fc.integer({ min: 0, max: 2 ** 32 - 1 })
      await fc.assert(
        fc.property(fc.array(cell, { maxLength: 800, size: 'max' }), (cells) => {
          expect(cellsOf(tiles([cells], encoded(PACK[name](bytesOf(cells)), name)))).toEqual(cells)
          expect(cellsOf(tiles([cells]))).toEqual(cells)
        }),
        { numRuns: searchRounds(30, 90, 500) },
      )
    },
  )

  test('each of the four highest bits is a flip, and no part of the tile', () => {
    const layer = tileLayer(
      readTiled(mapOf([tiles([[HORIZONTAL, VERTICAL, DIAGONAL, TURNED].map((n) => n + 7)])])),
      'walls',
    )
    expect([-0.5, 0, 1, 2, 3.9, 4].map((column) => tileAt(layer, column, 0))).toEqual([0, 7, 7, 7, 7, 0])
    const flips = [0, 1, 2, 3, 4].map((column) => Object.entries(flipsAt(layer, column, 0)).filter(([, is]) => is))
    expect(flips.map((set) => set.map(([name]) => name).join())).toEqual([
      'horizontal',
      'vertical',
      'diagonal',
      'turned120',
      '',
    ])
  })

  test('an infinite map reaches as far as its tiles, also to the left and above', () => {
    const chunk = (x: number, y: number, data: unknown) => ({ x, y, width: 2, height: 2, data })
    const chunks = [chunk(-4, -2, [0, 0, 0, 5]), chunk(2, 0, [6, 0, 0, 0]), chunk(900, 900, [0, 0, 0, 0])]
    const empty = { type: 'tilelayer', name: 'empty', chunks: [] }
    const map = readTiled(mapOf([{ type: 'tilelayer', name: 'walls', chunks }, empty], { infinite: true }))
    expect(map).toMatchObject({ left: -3, top: -1, width: 6, height: 2 })
    expect(tileLayer(map, 'walls').cells).toEqual([5, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 6])
    expect(wallsOf(map, 'walls')[0]).toEqual({ x: -40, y: -8, width: 16, height: 16 })
    expect(readTiled(toTiledJson(map))).toEqual(map)
  })

  test('groups pass on what they have, and layers of equal names are found by path or id', () => {
    const group = (name: string, layers: object[], more = {}) => ({ type: 'group', name, layers, ...more })
    const inner = group('deep', [tiles([[2]], { id: 8, offsetx: 1, opacity: 0.5, tintcolor: '#ff8000' })], {
      offsetx: 10,
    })
    const dark = { offsetx: 100, visible: false, opacity: 0.5, tintcolor: '#80ffff', parallaxx: 2 }
    const sky = { type: 'imagelayer', name: 'sky', image: 'art\\sky.png', repeatx: true, offsety: 3 }
    const map = readTiled(mapOf([group('day', [tiles([[1]], { id: 7 }), sky]), group('cave', [inner], dark)]))
    expect(tileLayer(map, 'cave/deep/walls')).toMatchObject({ offsetX: 111, visible: false, opacity: 0.25 })
    expect(tileLayer(map, 8)).toMatchObject({ tint: '#ff808000', parallaxX: 2, cells: [2] })
    expect(map.layers[1]).toMatchObject({ kind: 'image', image: 'art/sky.png', repeatX: true, offsetY: 3 })
    expect(() => tileLayer(map, 'walls')).toThrow(/2 layers "walls".*"day\/walls" \(tiles, id 7\)/)
    expect(() => objectLayer(map, 'sky')).toThrow('no layer "sky" with objects')
  })
})

const corners = [
  { x: 0, y: 0 },
  { x: 10, y: 0 },
  { x: 10, y: 4 },
]
const THINGS = [
  { id: 1, type: 'door', x: 10, y: 20, width: 8, height: 4, rotation: 90 },
  { id: 2, class: 'start', x: 3, y: 4, point: true },
  { id: 3, x: 0, y: 0, width: 8, height: 4, ellipse: true },
  { id: 4, x: 5, y: 5, rotation: 90, polygon: corners },
  { id: 5, x: 5, y: 5, polyline: corners },
  { id: 6, x: 0, y: 0, width: 50, height: 10, text: { text: '<b>Exit</b>', bold: true } },
  { id: 7, x: 32, y: 32, width: 32, height: 16, gid: HORIZONTAL + 2 },
]
const CHEST = { id: 1, type: 'chest', properties: [property('gold', 'int', 5), property('locked', 'bool', true)] }

describe('objects', () => {
  test('have their shape, class and centre, after offset and rotation', () => {
    const map = readTiled(mapOf([objects(THINGS, { offsetx: 100 })], { tilesets: [tileset({ tiles: [CHEST] })] }))
    const turned = [
      { x: 105, y: 5 },
      { x: 105, y: 15 },
      { x: 101, y: 15 },
    ]
    expect(objectsOf(map)).toMatchObject([
      { shape: 'rectangle', class: 'door', x: 110, angle: Math.PI / 2, centre: { x: 108, y: 24 } },
      { shape: 'point', class: 'start', centre: { x: 103, y: 4 } },
      { shape: 'ellipse', centre: { x: 104, y: 2 } },
      { shape: 'polygon', points: turned, centre: { x: 103, y: 10 } },
      { shape: 'polyline', centre: { x: 110, y: 7 } },
      { shape: 'text', text: '<b>Exit</b>', style: { bold: true } },
      { shape: 'tile', class: 'chest', tile: 2, flips: { horizontal: true }, centre: { x: 148, y: 24 } },
    ])
    expect(objectsOf(map, { class: 'chest' })).toMatchObject([{ id: 7, properties: { gold: 5 } }])
    expect(readTiled(toTiledJson(map))).toEqual(map)
  })

  test.each([
    ['topleft', 8, 8],
    ['center', 0, 0],
    ['bottom', 0, -8],
    ['right', -8, 0],
  ])('a tile object without a size whose origin is %s has its centre at %d, %d', (objectalignment, x, y) => {
    const map = readTiled(mapOf([objects([{ gid: 1, x: 0, y: 0 }])], { tilesets: [tileset({ objectalignment })] }))
    expect(objectsOf(map)).toMatchObject([{ width: 16, centre: { x, y } }])
  })

  test('take what they lack from their template, whose tile gets its number in the map', () => {
    const object = { gid: VERTICAL + 2, name: 'box', width: 8, height: 8, properties: [property('gold', 'int', 9)] }
    const template = { type: 'template', tileset: { firstgid: 1, source: '../sets/a.tsj' }, object }
    const own = { id: 4, template: 'things/box.tj', x: 1, y: 9, properties: [property('locked', 'bool', false)] }
    const json = mapOf([objects([own])], { tilesets: [tileset(), { firstgid: 17, source: 'sets/a.tsj' }] })
    const map = readTiled(json, { files: { 'box.tj': template, 'a.tsj': tileset({ tiles: [CHEST] }) } })
    expect(objectsOf(map)).toMatchObject([
      { id: 4, name: 'box', class: 'chest', tile: 18, flips: { vertical: true }, centre: { x: 5, y: 5 } },
    ])
    expect(objectsOf(map)[0]?.properties).toEqual({ gold: 9, locked: false })
    expect(() => readTiled(json)).toThrow(/template "things\/box.tj" is needed.*Detach templates/)
  })
})

describe('custom properties', () => {
  test('keep their types, and propertyOf checks them and fills in classes', () => {
    const properties = [
      property('speed', 'float', 1.5),
      property('sky', 'color', '#ff0000ff'),
      property('door', 'object', 12),
      property('boss', 'class', { stats: { health: 7 } }),
      property('loot', 'list', [
        { type: 'int', value: 1 },
        { type: 'class', value: { type: 'gem' } },
      ]),
    ]
    const map = readTiled(mapOf([], { properties }))
    expect(map.properties).toMatchObject({ speed: 1.5, sky: '#ff0000ff', door: 12, loot: [1, { type: 'gem' }] })
    expect(propertyOf(map, 'speed', 0) + propertyOf(map, 'other', 2)).toBe(3.5)
    expect(propertyOf(map, 'boss', { stats: { health: 1, flies: true } }).stats).toEqual({ health: 7, flies: true })
    expect(() => propertyOf(map, 'sky', 0)).toThrow('"sky" is "#ff0000ff", but the game asks for a number')
    expect(readTiled(toTiledJson(map))).toEqual(map)
  })

  test('may have any name, also after the map was copied', () => {
    const nested = JSON.parse('{ "__proto__": { "solid": true } }')
    const properties = [property('__proto__', 'class', nested), property('___proto__', 'int', 2)]
    const map = readTiled(mapOf([], { properties }))
    const copy = { properties: Object.assign({}, map.properties) }
    expect(propertyOf({ properties: propertyOf(copy, '__proto__', {}) }, '__proto__', {})).toEqual({ solid: true })
    expect(propertyOf(copy, '___proto__', 0)).toBe(2)
    expect(propertyOf(copy, 'constructor', 'none')).toBe('none')
  })

  test('are read in the form from before Tiled 1.2, as are tiles', () => {
    const old = tileset({
      columns: undefined,
      tiles: { 5: { type: 'lava' } },
      tileproperties: { 5: { damage: '3' }, 6: { solid: true } },
      tilepropertytypes: { 5: { damage: 'int' } },
    })
    const map = readTiled(mapOf([], { version: 1, type: undefined, properties: { title: 'Cave' }, tilesets: [old] }))
    expect(map.properties).toEqual({ title: 'Cave' })
    expect(tileOf(map, 6)).toMatchObject({ class: 'lava', properties: { damage: 3 }, x: 16, y: 16 })
    expect(tileOf(map, 7)?.properties).toEqual({ solid: true })
  })
})

describe('a tileset in a file of its own', () => {
  const naming = (source: string) => mapOf([tiles(SQUARE)], { tilesets: [{ firstgid: 1, source }] })
  const animation = [{ tileid: 2, duration: 90 }]
  const file = tileset({
    type: 'tileset',
    image: '../art/a.png',
    imagewidth: 72,
    margin: 1,
    spacing: 2,
    tiles: [{ id: 5, animation }],
  })

  test.each([
    ['its path', 'sets/a.tsj', { 'sets/a.tsj': JSON.stringify(file) }],
    ['a longer path', 'sets/a.tsj', { '/maps/sets/a.tsj': { default: file }, '/maps/old/a.tsj': '' }],
    ['the name of its XML file', 'sets/a.tsx', (path: string) => (path === 'sets/a.json' ? file : undefined)],
  ])('is found by %s', (_, source, files) => {
    const tile = tileOf(readTiled(naming(source), { files }), 6)
    expect(tile).toMatchObject({ image: 'art/a.png', x: 19, y: 19, animation: [{ tile: 3, durationMs: 90 }] })
  })

  test('may be missing until something asks about its tiles', () => {
    const noFile = () => {
      throw Object.assign(new Error('no such file'), { code: 'ENOENT' })
    }
    const map = readTiled(naming('a.tsx'), { files: noFile })
    expect(wallsOf(map, 'walls', { tiles: (tile) => tile > 2 })).toEqual([{ x: 16, y: 24, width: 32, height: 16 }])
    expect(() => tileOf(map, 1)).toThrow(/"a.tsx" is needed.*Embed Tileset/)
    expect(() => wallsOf(map, 'walls', { property: 'solid' })).toThrow('"a.tsx" is needed')
  })

  test('is not guessed if two files fit', () => {
    expect(() => readTiled(naming('a.tsj'), { files: { 'x/a.tsj': file, 'y/a.tsj': file } })).toThrow('which can be')
  })
})

describe('files', () => {
  const json = mapOf([tiles(SQUARE, { name: 'Wände' })])
  const text = `\ufeff${JSON.stringify(json, null, 1).replaceAll('\n', '\r\n')}`
  const utf16 = () => Buffer.from(text, 'utf16le')

  test('are read as text and as bytes, with a byte order mark, and in UTF-16', () => {
    const forms = [text, Buffer.from(text), new TextEncoder().encode(text).buffer, utf16(), utf16().swap16()]
    for (const form of [...forms, utf16().subarray(2)]) expect(readTiled(form)).toEqual(readTiled(json))
  })

  const withData = (bytes: Buffer, compression: string) => mapOf([tiles(SQUARE, encoded(bytes, compression))])
  const farApart = [0, 100_000].map((at) => ({ x: at, y: at, width: 1, height: 1, data: [1] }))
  const endless = { type: 'group', layers: [] as object[] }
  endless.layers.push(endless)

  test.each([
    ['an LDtk project', '{"jsonVersion":"1.5.3","levels":[]}', /from LDtk.*Tiled export/],
    ['an LDtk level', { layerInstances: [] }, /from LDtk/],
    ["LDtk's simple export", { neighbourLevels: [], layers: ['Walls.png'] }, /from LDtk/],
    ['an Ogmo level', { ogmoVersion: '3.4.0', layers: [] }, /from Ogmo/],
    ['a Tiled project', { automappingRulesFile: '', folders: ['.'] }, /a Tiled project/],
    ['glTF', { asset: { version: '2.0' } }, /readGltf/],
    ['a pointer of Git LFS', 'version https://git-lfs.github.com/spec/v1', /git lfs pull/],
    ['a web page', '<!DOCTYPE html>', /web page/],
    ['a path', 'maps/cave.tmj', /Read or fetch the file/],
    ['a promise', Promise.resolve(json), /Await it/],
    ['nothing', undefined, /the map, but it is missing/],
    ['half a file', text.slice(0, 99), /damaged, or is no JSON/],
    ['UTF-16 as text', utf16().toString(), /Give its bytes/],
    ['a tileset', tileset({ type: 'tileset' }), /"tileset"\. Give the map's \.tmj or \.tmx/],
    ['an unknown compression', withData(bytesOf([1]), 'lzma'), /"lzma" of the layer "walls".*Tile Layer Format/],
    ['a short list', mapOf([tiles(SQUARE, { data: [1] })]), /has 1 cells, but its width and height make 4/],
    ['short data', withData(deflateSync(bytesOf([1])), 'zlib'), /has 1 cells/],
    ['cut data', withData(gzipSync(bytesOf([1, 2, 3, 4])).subarray(0, 15), 'gzip'), /damaged or cut off/],
    ['wrong base64', mapOf([tiles(SQUARE, { data: '*' })]), /no valid base64/],
    ['a negative cell', mapOf([tiles([[1, -1]])]), /Cell 1 of the layer "walls" of the map is -1/],
    ['a huge layer', mapOf([tiles(SQUARE, { width: 1e5, height: 1e5 })]), /more than 16777216 cells/],
    ['far chunks', mapOf([{ type: 'tilelayer', chunks: farApart }]), /erase tiles that lie far/],
    ['endless groups', mapOf([endless]), /nested more than 64/],
    ['a wrong value', mapOf([objects([{ id: 3, x: 'a' }])]), /"x" of the object 3 of the layer "things"/],
    ['null for a number', mapOf([objects([{ x: null }])]), /"x" of .* is null/],
  ])('%s gets an error that says what is wrong', (_, file, message) => {
    expect(() => readTiled(file)).toThrow(message)
  })

  test('data that would inflate to 4 GiB is refused after its first part', { tags: ['long'] }, () => {
    // Blocks that end with a full flush can be repeated.
    const blocks = deflateSync(Buffer.alloc(2 ** 22), { finishFlush: 3 })
    const bomb = Buffer.concat([blocks, ...new Array(1023).fill(blocks.subarray(2))])
    expect(() => readTiled(withData(bomb, 'zlib'))).toThrow('has more than 4 cells')
  })

  test.each(['zlib', 'gzip'] as const)('no changed bit in %s data gives other tiles', { tags: ['long'] }, (name) => {
    const packed = PACK[name](bytesOf(SQUARE.flat()))
    for (let bit = 0; bit < 8 * packed.length; bit++) {
      const changed = Buffer.from(packed.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte)))
      readsOrRefuses(() => expect(cellsOf(tiles(SQUARE, encoded(changed, name)))).toEqual(SQUARE.flat()))
    }
  })

  test('any value in any place gives plain data or BAD_ARGUMENT', { tags: ['long'] }, async () => {
    // Random keys would fill the log with warnings.
    onTestFinished(listenToAdvice(() => {}))
    const described = { ...CHEST, objectgroup: objects(THINGS.slice(0, 4)) }
    const whole = mapOf([tiles(SQUARE), objects(THINGS)], { tilesets: [tileset({ tiles: [described] })] })
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 190 }), fc.oneof(fc.jsonValue(), fc.double()), (place, other) => {
        let count = 0
        const changed = JSON.parse(JSON.stringify(whole), (_, value) => (count++ === place ? other : value))
        readsOrRefuses(() => {
          const map = readTiled(changed)
          const level = { map, walls: ['walls', 'things'].map((name) => wallsOf(map, name, { shapes: true })) }
          expect(JSON.stringify(level)).not.toMatch(/[:,[]null/)
          expect(JSON.parse(JSON.stringify(map))).toEqual(map)
        })
      }),
      { numRuns: searchRounds(200, 600, 5000) },
    )
  })
})

function readsOrRefuses(read: () => void): void {
  try {
    read()
  } catch (error) {
    if (!(error instanceof NetError && error.code === 'BAD_ARGUMENT')) throw error
  }
}

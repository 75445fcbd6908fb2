import zlib from 'node:zlib'
import { objectsOf, readTiled, tileLayer, tileOf, toTiledJson, wallsOf } from 'tickmesh/tiled'
import { describe, expect, test } from 'vitest'
import { HORIZONTAL, mapOf, objects, property, tiles, tileset } from './small-maps.ts'

const STONES = `name="stones" tilewidth="16" tileheight="16" tilecount="16" columns="4">
  <image source="stones.png" width="64" height="64"/>`
const tmx = (content: string, attributes = '') => `<?xml version="1.0" encoding="UTF-8"?>
<map orientation="orthogonal" width="2" height="2" tilewidth="16" tileheight="16" ${attributes}>
 <tileset firstgid="1" ${STONES}</tileset>
 ${content}
</map>`
const layer = (data: string) => `<layer name="walls" width="2" height="2">${data}</layer>`
const fromJson = (layers: object[], more = {}) => readTiled(mapOf(layers, { renderorder: 'right-down', ...more }))

const CELLS = [1, 0, HORIZONTAL + 3, 4]
const BYTES = Buffer.from(Uint32Array.from(CELLS).buffer)
const base64 = (bytes: Buffer, compression: string) =>
  `<data encoding="base64" compression="${compression}">\n   ${bytes.toString('base64')}\n  </data>`

test.each([
  ['CSV', `<data encoding="csv">\n1,0,\n${CELLS[2]},4\n</data>`],
  ['elements', `<data><tile gid="1"/><tile/><tile gid="${CELLS[2]}"/><tile gid="4"/></data>`],
  ['base64', base64(BYTES, '')],
  ['zlib', base64(zlib.deflateSync(BYTES), 'zlib')],
  ['gzip', base64(zlib.gzipSync(BYTES), 'gzip')],
])('a layer in %s gives the same map as JSON', (_, data) => {
  expect(readTiled(tmx(layer(data)))).toEqual(fromJson([tiles([CELLS.slice(0, 2), CELLS.slice(2)])]))
})

test('Zstandard is read', () => {
  // One frame with one uncompressed block.
  const frame = (bytes: Buffer) =>
    Buffer.from([0x28, 0xb5, 0x2f, 0xfd, 0x20, bytes.length, (bytes.length << 3) | 1, 0, 0, ...bytes])
  const read = (packed: Buffer) => () => tileLayer(readTiled(tmx(layer(base64(packed, 'zstd')))), 'walls').cells
  expect(read(frame(BYTES))()).toEqual(CELLS)
  expect(read(frame(Buffer.alloc(20)))).toThrow('has more than 4 cells')
  expect(read(BYTES)).toThrow('damaged or cut off')
})

test('an infinite map has chunks, groups and empty layers', () => {
  const xml = `<group name="7" offsetx="1.5" opacity="0.5" visible="0">
    ${layer('<data encoding="csv"><chunk x="-2" y="4" width="2" height="1">5,6</chunk></data>')}
    <imagelayer name="sky" repeatx="1" parallaxy="2"><image source="sky.png"/></imagelayer>
  </group>${layer('<data encoding="csv"/>')}`
  const inGroup = [
    { type: 'tilelayer', name: 'walls', chunks: [{ x: -2, y: 4, width: 2, height: 1, data: [5, 6] }] },
    { type: 'imagelayer', name: 'sky', repeatx: true, parallaxy: 2, image: 'sky.png' },
  ]
  const group = { type: 'group', name: '7', offsetx: 1.5, opacity: 0.5, visible: false, layers: inGroup }
  const empty = { type: 'tilelayer', name: 'walls', chunks: [] }
  expect(readTiled(tmx(xml, 'infinite="1"'))).toEqual(fromJson([group, empty], { infinite: true }))
})

test('objects of all shapes are as in JSON', () => {
  const xml = `<objectgroup name="things">
    <object id="1" type="door" x="1" y="2" width="3" height="4" rotation="90"/>
    <object><point/></object><object><ellipse/></object><object><capsule/></object>
    <object><polygon points="0,0 4,-1.5 2,3"/></object><object><polyline points="0,0 1e1,2"/></object>
    <object gid="${HORIZONTAL + 2}"/><object><text wrap="1" pixelsize="9" halign="right"> a &amp;\n 1</text></object>
  </objectgroup>`
  const points = (...pairs: number[][]) => pairs.map(([x, y]) => ({ x, y }))
  const json = objects([
    { id: 1, type: 'door', x: 1, y: 2, width: 3, height: 4, rotation: 90 },
    ...[{ point: true }, { ellipse: true }, { capsule: true }],
    ...[{ polygon: points([0, 0], [4, -1.5], [2, 3]) }, { polyline: points([0, 0], [10, 2]) }],
    { gid: HORIZONTAL + 2 },
    { text: { wrap: true, pixelsize: 9, halign: 'right', text: ' a &\n 1' } },
  ])
  expect(readTiled(tmx(xml))).toEqual(fromJson([json]))
})

test('properties keep their types, also in classes and lists, and strings stay strings', () => {
  const xml = `<properties>
    <property name="code" value="007"/><property name="story">one\r\n  <![CDATA[<two>]]> &#228;</property>
    <property name="gold" type="int" value="-3"/><property name="open" type="bool" value="false"/>
    <property name="key" type="file" value="a/../key.png"/><property name="empty" type="class" propertytype="E"/>
    <property name="stats" type="class" propertytype="S"><properties>
      <property name="speed" type="float" value="1.5"/><property name="__proto__" type="object" value="4"/>
    </properties></property>
    <property name="loot" type="list"><item type="int" value="1"/><item value="2"/></property>
  </properties>`
  expect(readTiled(tmx(xml)).properties).toEqual({
    ...{ code: '007', story: 'one\n  <two> ä', gold: -3, open: false, key: 'key.png', empty: {} },
    ...{ stats: { speed: 1.5, ___proto__: 4 }, loot: [1, '2'] },
  })
})

const TSX = `<tileset name="props" tilewidth="16" tileheight="16" tilecount="1" columns="0"><tileoffset x="1" y="2"/>
  <tile id="3" type="chest">
    <properties><property name="gold" type="int" value="5"/></properties>
    <image source="../art/chest.png" width="20" height="10"/>
    <objectgroup><object x="1" y="1" width="8" height="8"/></objectgroup>
    <animation><frame tileid="3" duration="90"/></animation>
  </tile>
</tileset>`
const naming = (source: string, layers: object[] = []) => mapOf(layers, { tilesets: [{ firstgid: 10, source }] })

test('a JSON map reads its XML tileset and template', () => {
  const template = `<template><tileset firstgid="1" source="sets/props.tsx"/>
    <object name="box" gid="4" width="40" height="20"/></template>`
  const json = naming('sets/props.tsx', [objects([{ template: 'chest.tx', x: 5, y: 6 }])])
  const map = readTiled(json, {
    files: { 'sets/props.tsx': Buffer.from(`\ufeff${TSX}`, 'utf16le'), 'chest.tx': template },
  })
  expect(objectsOf(map)).toMatchObject([
    { name: 'box', class: 'chest', tile: 13, x: 5, width: 40, properties: { gold: 5 } },
  ])
  expect(tileOf(map, 13)).toMatchObject({ image: 'art/chest.png', width: 20, height: 10, shapes: [{ x: 1, width: 8 }] })
  expect([tileOf(map, 13)?.animation, map.tilesets[0]?.offsetY]).toEqual([[{ tile: 13, durationMs: 90 }], 2])
})

describe('a JSON map with an XML tileset', () => {
  const files = { 'a.tsx': TSX.replace('name="props"', 'name="props" objectalignment="center"') }
  const chests = objects([
    { id: 7, gid: 13, x: 50, y: 60, width: 40, height: 20 },
    { id: 8, gid: HORIZONTAL + 13, x: 150, y: 60 },
  ])
  const json = naming('a.tsx', [tiles([[13]]), chests])
  const map = readTiled(json, { files })

  test("gives Tiled's objects", () => {
    expect(objectsOf(map, { class: 'chest' })).toMatchObject([
      { centre: { x: 52, y: 64 }, properties: { gold: 5 } },
      { centre: { x: 151, y: 62 }, width: 20, height: 10 },
    ])
  })

  test('has the same walls in a stored level whose objects have inherited nothing', () => {
    const tilesets = map.tilesets.map((tileset) => ({ ...tileset, ignoredByObjects: true }))
    const stored = JSON.parse(JSON.stringify({ ...readTiled(json), tilesets }))
    expect(wallsOf(stored, 'things')).toEqual([{ x: 70, y: 50, width: 40, height: 20 }])
    for (const layer of ['walls', 'things'])
      for (const options of [{ property: 'gold' }, { shapes: true }]) {
        expect(() => wallsOf(readTiled(json), layer, options)).toThrow('is needed')
        expect(wallsOf(stored, layer, options)).toEqual(wallsOf(map, layer, options))
        expect(wallsOf(stored, layer, options)).not.toEqual([])
      }
    expect(toTiledJson(stored).tilesets).toEqual(toTiledJson(map).tilesets)
  })
})

test('an object of an XML map overrides only what it names of its template', () => {
  const properties = [property('a', 'int', 1), property('b', 'int', 2)]
  const files = { 'pond.tj': { object: { name: 'pond', ellipse: true, width: 9, visible: false, properties } } }
  const xml = `<objectgroup><object template="pond.tj" x="3">
    <properties><property name="b" type="int" value="7"/></properties></object></objectgroup>`
  expect(objectsOf(readTiled(tmx(xml), { files }))).toMatchObject([
    { name: 'pond', shape: 'ellipse', x: 3, width: 9, visible: false, properties: { a: 1, b: 7 } },
  ])
})

test.each([
  ['its export', tileset(), 'stones'],
  ['a map', naming('desert.tsx'), 'desert'],
  ['a texture atlas', { frames: [], meta: {} }, 'desert'],
])('a JSON file stands in only for a missing tileset, and only if it is a tileset: %s', (_, json, name) => {
  const nameWith = (files: Record<string, unknown>) => readTiled(naming('desert.tsx'), { files }).tilesets[0]?.name
  expect(nameWith({ 'desert.json': json })).toBe(name)
  expect(nameWith({ 'desert.tsx': TSX, 'desert.json': json })).toBe('props')
})

test.each([
  ['a missing end tag', '\n\n<?xml version="1.0"?>\n<tileset>\n<tile>\n</tileset>', /"a.tsx" is malformed.*line 6/],
  ['a merge conflict', '<tileset>\n<<<<<<< HEAD\n</tileset>', /"a.tsx" is malformed.*line 2/],
  ['an entity', '<!DOCTYPE tileset [<!ENTITY a "aaaa">]><tileset name="&a;"/>', /"a.tsx" declares entities/],
  ['an entity of an external DTD', '<!DOCTYPE tileset SYSTEM "a.dtd"><tileset name="&a;"/>', /malformed.*&a;/],
  ['other XML', '<svg/>', /is a "svg", not a Tiled/],
  ['a map', tmx(''), /is "map". Give the tileset's \.tsj or \.tsx/],
  ['a wrong number', '<tileset tilewidth="1,5"/>', /"tilewidth" of the tileset "a.tsx" is "1,5"/],
  ['a wrong property', TSX.replace('"5"', '"five"'), /"gold" is "five", which is no int/],
  ['deep nesting', `<tileset>${'<a>'.repeat(200)}${'</a>'.repeat(200)}</tileset>`, /nested more than 128/],
  ['a wrong image size', '<tileset><image source="a.png" width="wide"/></tileset>', /"imagewidth"/],
  ['no content', '', /is empty/],
  ['its URL for content', '/assets/a.tsx', /Got the path/],
  ['a promise for content', Promise.resolve(TSX), /Got a promise/],
])('a tileset file with %s fails an XML map and a JSON map', (_, file, message) => {
  const files = { 'a.tsx': file }
  expect(() => readTiled(tmx('<tileset firstgid="99" source="a.tsx"/>'), { files })).toThrow(message)
  expect(() => readTiled(naming('a.tsx'), { files })).toThrow(message)
})

test('a tileset that `files` cannot give fails the map, as does a damaged export', () => {
  expect(() => readTiled(naming('a.tsx'), { files: { 'x/a.tsx': TSX, 'y/a.tsx': TSX } })).toThrow('which can be')
  expect(() => readTiled(naming('a.tsx'), { files: () => JSON.parse(TSX) })).toThrow(SyntaxError)
  for (const source of ['a.tsx', 'a.tsj'])
    expect(() => readTiled(naming(source), { files: { 'a.tsj': '{' } })).toThrow('is damaged')
})

/** Tiled's format reference, name by name. Each row changes one thing in a map that has every element. */
import { listenToAdvice } from '@tickmesh/shared/internal'
import { objectsOf, propertyOf, readTiled, tileLayer, tileOf, toTiledJson, wallsOf } from 'tickmesh/tiled'
import { describe, expect, test } from 'vitest'
import { JSON_KEYS } from '../../src/tiled/format-names.ts'
import { mapOf, objects, property, tiles, tileset } from './small-maps.ts'

/** `@name` marks a place for attributes, and `$name` one for children. */
const MAP = `<map orientation="orthogonal" width="2" height="1" tilewidth="16" tileheight="16" @map>$map
  <properties @properties>$properties
    <property name="a" value="1" @property>$property</property>
    <property name="b" type="list"><item value="1" @item>$item</item></property>
  </properties>
  <tileset firstgid="1" name="sheet" tilewidth="16" tileheight="16" tilerendersize="grid" @tileset>$tileset
    <tileoffset @tileoffset/><grid orientation="isometric" @grid/>
    <image source="a.png" width="64" height="64" @image>$image</image>
  </tileset>
  <tileset firstgid="50" name="collection" @collection>
    <tile id="0" @tile>$tile<image source="b.png" width="8" height="8" @tileimage/>
      <animation @animation>$animation<frame tileid="0" duration="9" @frame/></animation>
    </tile>
  </tileset>
  <group @group>$group
    <layer width="2" height="1" @tilelayer>$tilelayer<data @data>$data<tile gid="1" @cell/><tile gid="1"/></data></layer>
  </group>
  <layer><data encoding="csv"><chunk width="1" height="1" @chunk>1$chunk</chunk></data></layer>
  <objectgroup @objectgroup>$objectgroup
    <object @object>$object</object><object><text @text>a</text></object>
    <object><polygon points="0,0 1,1 1,0" @polygon/></object><object><polyline points="0,0 1,1" @polyline/></object>
  </objectgroup>
  <imagelayer @imagelayer>$imagelayer<image source="c.png" @layerimage/></imagelayer>
</map>`
const sheet = (name: string) =>
  `<tileset name="${name}" tilewidth="8" tileheight="8"><image source="a.png" width="16" height="8"/></tileset>`
const FILES = {
  'a.tsx': sheet('a'),
  'ring.tx': '<template><object name="ring" x="7" width="4" height="6"><polygon points="0,0 1,1"/></object></template>',
  'guard.tx': '<template><tileset firstgid="1" source="a.tsx"/><object gid="2"/></template>',
}

/** `change` is `name=value` for an attribute, or else a child element. */
function changed(place = '', change = ''): string {
  const [name, value] = change.split('=')
  // The new attribute replaces one of that name.
  const withAttribute = (tag: string) => `${tag.replace(new RegExp(` ${name}="[^"]*"`), '')}${name}="${value}"`
  const xml = change.startsWith('<')
    ? MAP.replace(new RegExp(`\\$${place}\\b`), change)
    : MAP.replace(new RegExp(`(<[^<]*)@${place || 'none'}\\b`), (_, tag) => withAttribute(tag))
  if (place !== '') expect(xml).not.toBe(MAP)
  return xml.replace(/[@$]\w+/g, '')
}

function read(file: unknown) {
  const warnings: string[] = []
  const stop = listenToAdvice(({ problem }) => warnings.push(problem))
  try {
    return { map: readTiled(file, { files: FILES }), warnings }
  } finally {
    stop()
  }
}

const rowsOf = (table: Record<string, string>) =>
  Object.entries(table).flatMap(([place, list]) =>
    (list.match(/<.*>|\S+/g) ?? []).map((change) => [place, change] as const),
  )

const OWN = '\n<properties><property name="own" value="1"/></properties>\n'
const LAYER = `name=a visible=0 opacity=0.5 tintcolor=#f80 mode=add offsetx=1 offsety=1 parallaxx=2 parallaxy=2 ${OWN}`
const LAYERS = '\n<layer width="1" height="1"/>\n<objectgroup/>\n<imagelayer/>\n<group><imagelayer/></group>'
const READ = {
  map: `class=a orientation=oblique renderorder=left-up width=3 height=3 tilewidth=8 tileheight=8 skewx=1 skewy=1
    hexsidelength=4 staggeraxis=x staggerindex=odd parallaxoriginx=1 parallaxoriginy=1 backgroundcolor=#102030
    infinite=1 ${OWN} <tileset firstgid="90" source="a.tsx"/> ${LAYERS}`,
  tileset: `firstgid=2 source=a.tsx name=a class=a tilewidth=8 tileheight=8 spacing=1 margin=1 objectalignment=top
    tilerendersize=tile fillmode=preserve-aspect-fit ${OWN} <tile id="1"/>`,
  collection: 'tilecount=3 columns=3',
  tileoffset: 'x=1 y=1',
  grid: 'orientation=orthogonal width=8 height=8',
  image: 'source=d.png trans=ff00ff trans=#ff00ff width=32 height=32',
  tileimage: 'source=d.png width=4 height=4',
  layerimage: 'source=d.png trans=ff00ff width=4 height=4',
  tile: `id=1 type=a class=a x=1 y=1 width=4 height=4 ${OWN} <objectgroup><object width="1"/></objectgroup>
    <objectgroup>${OWN.trim()}</objectgroup>`,
  frame: 'tileid=1 duration=1',
  tilelayer: `id=1 class=a x=1 y=1 width=3 height=3 ${LAYER}`,
  cell: 'gid=2',
  chunk: 'x=1 y=1',
  objectgroup: `id=1 class=a draworder=index ${LAYER} <object/>`,
  object: `id=1 name=a type=a class=a x=1 y=1 width=1 height=1 rotation=90 opacity=0.5 gid=1 visible=0
    template=ring.tx template=guard.tx ${OWN} <ellipse/>\n<capsule/>\n<point/>`,
  polygon: 'points=0,0',
  polyline: 'points=0,0',
  text: `fontfamily=a pixelsize=9 wrap=1 color=#ff0000 bold=1 italic=1 underline=1 strikeout=1 kerning=0 halign=right
    valign=bottom`,
  imagelayer: `id=1 class=a x=1 y=1 repeatx=1 repeaty=1 ${LAYER}`,
  group: `${LAYER} ${LAYERS}`,
  property: 'name=c type=int value=2',
  item: 'type=int value=2',
}
const WITHOUT_EFFECT = {
  map: `version=1.12 tiledversion=1.12.2 compressionlevel=1 nextlayerid=9 nextobjectid=9 xmlns:xsi=a
    <editorsettings><chunksize width="8" height="8"/><export target="a.tmj" format="json"/></editorsettings>`,
  tileset: `version=1.12 tiledversion=1.12.2 backgroundcolor=#102030 columns=9 tilecount=9 margin=
    <editorsettings><export target="a.tsj" format="json"/></editorsettings>
    <transformations hflip="1" vflip="1" rotate="1" preferuntransformed="1"/>
    <terraintypes><terrain name="a" tile="0"/></terraintypes>
    <wangsets><wangset name="a" tile="0"><wangcolor name="a"/><wangtile tileid="0" wangid="1"/></wangset></wangsets>`,
  image: 'id=1 format=png',
  tileimage: 'trans=ff00ff',
  tile: 'terrain=0,0,0,0 probability=0.5',
  tilelayer: 'locked=1 mode=normal',
  objectgroup: 'locked=1 color=#ff0000 x=1 y=1 width=1 height=1 draworder=topdown',
  imagelayer: 'locked=1 width=1 height=1',
  group: 'locked=1 id=1 class=a x=1 y=1 width=1 height=1',
  property: 'propertytype=A',
  item: 'propertytype=A',
}
const REFUSED = {
  map: 'orientation=round tilewidth=wide',
  tilelayer: 'tintcolor=red visible=perhaps',
  data: 'encoding=hex',
  objectgroup: 'draworder=random',
  object: 'template=missing.tx',
}
const plain = read(changed())

test.each(rowsOf(READ))('%s: %s is read, and toTiledJson keeps it', (place, change) => {
  const { map, warnings } = read(changed(place, change))
  expect([map, warnings]).toEqual([expect.not.objectContaining(plain.map), []])
  // Groups are flattened, and tilesets are embedded.
  const layers = map.layers.map((layer) => ({ ...layer, name: layer.path }))
  const tilesets = map.tilesets.map((one) => ({ ...one, source: '' }))
  expect(read(toTiledJson(map))).toEqual({ map: { ...map, layers, tilesets }, warnings: [] })
})

test.each(rowsOf(WITHOUT_EFFECT))('%s: %s does not change what Tiled shows', (place, change) => {
  expect(read(changed(place, change))).toEqual({ map: plain.map, warnings: [] })
})

test.each(rowsOf(REFUSED))('%s: %s is refused by name', (place, change) => {
  expect(() => read(changed(place, change))).toThrow(`"${change.split('=')[1]}"`)
})

test.each(MAP.match(/[@$]\w+/g) ?? [])('an unknown name at %s gets one warning', (mark) => {
  const { warnings } = read(changed(mark.slice(1), mark.startsWith('@') ? 'glow=1' : '<glow/>'))
  expect(warnings).toEqual([expect.stringMatching(/ignores "<?glow>?" in "\w+"/)])
})

test('an unknown key of any JSON object is named', () => {
  const json = toTiledJson(read(changed('map', 'infinite=1')).map)
  const visit = (value: unknown): void => {
    if (typeof value !== 'object' || value === null) return
    // The inside of a property's value is the author's own.
    for (const [key, inner] of Object.entries(value)) if (key !== 'value') visit(inner)
    if (Array.isArray(value)) return
    expect(read(Object.assign(value, { glow: 1 }) && json).warnings).toEqual([expect.stringContaining('"glow"')])
    Reflect.deleteProperty(value, 'glow')
  }
  visit(json)
})

test('each key that the reader accepts has a row above, or is one that only JSON has', () => {
  const onlyInJson = `type properties propertytypes layers tilesets editorsettings data chunks compression encoding startx
    starty objects image imagewidth imageheight transparentcolor point ellipse capsule polygon polyline text tileoffset grid
    tiles tileproperties tilepropertytypes terrains wangsets transformations objectgroup animation tileset object`
  const rows = [...rowsOf(READ), ...rowsOf(WITHOUT_EFFECT)].map(([place, change]) => `${place} ${change.split('=')[0]}`)
  const untried = Object.entries(JSON_KEYS)
    .flatMap(([kind, list]) => (list.match(/\w+/g) ?? []).map((key) => [kind, key] as const))
    .filter(([kind, key]) => !rows.includes(`${kind} ${key}`) && !onlyInJson.split(/\s+/).includes(key))
  // Every chunk and every polygon of the map has these.
  expect(untried.join(' ')).toBe('chunk,width chunk,height point,x point,y')
})

const tmx = (content: string) =>
  `<map orientation="orthogonal" width="2" height="1" tilewidth="8" tileheight="8">${content}</map>`

describe('as in Tiled', () => {
  test.each([
    ['', [0, 0]],
    ['<data encoding="csv"/>', [0, 0]],
    ['<data encoding="csv">1,2,</data>', [1, 2]],
    ['<data><tile gid="1"/></data>', [1, 0]],
  ])('the layer data "%s" is %j', (data, cells) => {
    expect(tileLayer(read(tmx(`<layer name="a" width="2" height="1">${data}</layer>`)).map, 'a').cells).toEqual(cells)
  })

  test("a layer's position moves its chunks, and an image layer's offset replaces its position", () => {
    const chunks = [{ x: 1, y: 0, width: 1, height: 1, data: [1] }]
    const json = mapOf([
      { type: 'tilelayer', x: 1, chunks },
      { type: 'imagelayer', x: 5, offsetx: 2 },
    ])
    expect(read(json).map.layers).toMatchObject([{ left: 2 }, { offsetX: 2 }])
  })

  test('a tint may have three digits, but has no effect without its #', () => {
    const { map, warnings } = read(mapOf(['#f80', 'ff8800'].map((tintcolor) => objects([], { tintcolor }))))
    expect(map.layers.map(({ tint }) => tint)).toEqual(['#ffff8800', ''])
    expect(warnings).toEqual([expect.stringContaining('"ff8800"')])
  })

  test('a tileset that only templates name is added once, after all other tiles', () => {
    const guards = objects([{ template: 'guard.tx' }, { template: 'guard.tx', gid: 0 }])
    const { map } = read(mapOf([guards], { tilesets: [tileset({ tiles: [{ id: 40 }] })] }))
    expect(map.tilesets.map(({ firstTile }) => firstTile)).toEqual([1, 42])
    expect(objectsOf(map).map(({ tile }) => tileOf(map, tile ?? 0)?.x)).toEqual([8, 8])
    expect(() => read(mapOf([guards], { tilesets: [{ firstgid: 1, source: 'b.tsx' }] }))).toThrow('"b.tsx" is needed')
    expect(() => readTiled(mapOf([guards]), { files: { ...FILES, 'a.tsx': undefined } })).toThrow('"a.tsx" is needed')
  })

  test("an object's shape overrides its template, but an empty name or size does not", () => {
    const { map } = read(mapOf([objects([{ template: 'ring.tx', name: '', width: 0, height: 0, ellipse: true }])]))
    expect(objectsOf(map)).toMatchObject([{ name: 'ring', shape: 'ellipse', x: 0, width: 4, height: 6 }])
  })

  test('a collision shape may have a template, but not that of a tile', () => {
    const withShape = (template: string) =>
      read(mapOf([], { tilesets: [tileset({ tiles: [{ id: 0, objectgroup: objects([{ template }]) }] })] })).map
    expect(tileOf(withShape('ring.tx'), 1)?.shapes).toMatchObject([{ shape: 'polygon' }])
    expect(() => withShape('guard.tx')).toThrow('cannot be a collision shape')
  })
})

test('an embedded image becomes a data URL', () => {
  const withData = (encoding: string) =>
    read(tmx(`<imagelayer><image format="gif"><data encoding="${encoding}"> R0//\n lG</data></image></imagelayer>`))
  expect(withData('base64').map.layers).toMatchObject([{ image: 'data:image/gif;base64,R0//lG' }])
  expect(() => withData('csv')).toThrow('embedded <image>')
})

test('collision shapes on an isometric grid are refused as walls', () => {
  const described = [{ id: 0, objectgroup: objects([{ width: 4, height: 4 }]) }]
  const tilesets = [tileset({ grid: { orientation: 'isometric', width: 16, height: 8 }, tiles: described })]
  const { map } = read(mapOf([tiles([[1]])], { tilesets }))
  expect(wallsOf(map, 'walls')).toHaveLength(1)
  expect(() => wallsOf(map, 'walls', { shapes: true })).toThrow(/"stones".*isometric/)
})

describe("LDtk's export", () => {
  test.each(['int', 'float', 'bool', 'object'])('has "null" for an unset %s, which is no property', (type) => {
    const xml = tmx(
      `<properties><property name="a" type="${type}" value="null"/><property name="b" value="null"/></properties>`,
    )
    const json = mapOf([], { properties: [property('a', type, 'null'), property('b', 'string', 'null')] })
    for (const { map } of [read(xml), read(json)])
      expect([propertyOf(map, 'a', 7), map.properties]).toEqual([7, { b: 'null' }])
  })

  test('counts tiles without their spacing, so the size of the image decides', () => {
    const spaced = tileset({ imagewidth: 70, imageheight: 34, spacing: 2, columns: 5, tilecount: 15 })
    const { map } = read(mapOf([], { tilesets: [spaced] }))
    expect([map.tilesets[0], tileOf(map, 5)]).toMatchObject([
      { columns: 4, count: 8 },
      { x: 0, y: 18 },
    ])
  })
})

/**
 * Every name in Tiled's formats, up to Tiled 1.12. Like Tiled, the reader accepts other names, but it warns of each.
 * The names after a `|` serve only the editor, or follow from other values. Nothing inside them is checked.
 */
import { advise } from '@tickmesh/shared/internal'
import type { XmlElement } from './decoders.ts'
import { type JsonReader, shown } from './json-reader.ts'

const PROPERTIES = 'properties propertytypes'
const IMAGE = 'image imagewidth imageheight'
const LAYER = `type name visible opacity tintcolor mode offsetx offsety parallaxx parallaxy ${PROPERTIES}`

/** The keys of JSON objects. An XML element passes its attributes on as such keys, unless `XML_ATTRIBUTES` lists it. */
export const JSON_KEYS = {
  map: `type class orientation width height tilewidth tileheight infinite backgroundcolor renderorder hexsidelength
    staggeraxis staggerindex skewx skewy parallaxoriginx parallaxoriginy layers tilesets ${PROPERTIES}
    | version tiledversion compressionlevel nextlayerid nextobjectid editorsettings`,
  tilelayer: `${LAYER} id class x y width height data chunks compression | encoding startx starty locked`,
  objectgroup: `${LAYER} id class objects draworder | x y width height color locked`,
  imagelayer: `${LAYER} id class x y ${IMAGE} transparentcolor repeatx repeaty | width height locked`,
  group: `${LAYER} layers | id class x y width height locked`,
  chunk: 'x y width height data',
  object: `id name type class x y width height rotation visible opacity gid template point ellipse capsule polygon
    polyline text ${PROPERTIES}`,
  point: 'x y',
  text: 'text fontfamily pixelsize wrap color bold italic underline strikeout kerning halign valign',
  tileset: `type firstgid source name class tilewidth tileheight spacing margin tilecount columns ${IMAGE}
    transparentcolor objectalignment tilerendersize fillmode tileoffset grid tiles tileproperties tilepropertytypes
    ${PROPERTIES} | version tiledversion backgroundcolor editorsettings terrains wangsets transformations`,
  tileoffset: 'x y',
  grid: 'orientation width height',
  tile: `id type class ${IMAGE} x y width height objectgroup animation ${PROPERTIES} | terrain probability`,
  frame: 'tileid duration',
  property: 'name type value | propertytype',
  template: 'type tileset object',
} as const

const LAYERS = 'layer objectgroup imagelayer group'

/** An element that is not listed has no children. */
const XML_CHILDREN = {
  map: `properties tileset ${LAYERS} | editorsettings`,
  tileset: 'properties image tileoffset grid tile | editorsettings terraintypes wangsets transformations',
  tile: 'properties image objectgroup animation',
  animation: 'frame',
  image: 'data',
  layer: 'properties data',
  data: 'tile chunk',
  chunk: 'tile',
  objectgroup: 'properties object',
  object: 'properties point ellipse capsule polygon polyline text',
  imagelayer: 'properties image',
  group: `properties ${LAYERS}`,
  properties: 'property',
  property: 'properties item',
  item: 'properties item',
  template: 'tileset object',
}

/** `cell` stands for a `<tile>` of a layer. */
const XML_ATTRIBUTES = {
  image: 'source width height trans format | id',
  data: 'encoding compression',
  cell: 'gid',
  property: JSON_KEYS.property,
  item: 'type value | propertytype',
  polygon: 'points',
  polyline: 'points',
  ...{ properties: '', animation: '', point: '', ellipse: '', capsule: '', template: '' },
}

/** For each owner, its names, and whether they are read. */
function indexed(table: Record<string, string>): Map<string, Map<string, boolean>> {
  const namesOf = (list: string) =>
    list.split('|').flatMap((part, index) => (part.match(/\w+/g) ?? []).map((name) => [name, index === 0] as const))
  return new Map(Object.entries(table).map(([owner, list]) => [owner, new Map(namesOf(list))]))
}

const keys = /* @__PURE__ */ indexed(JSON_KEYS)
const children = /* @__PURE__ */ indexed(XML_CHILDREN)
const attributes = /* @__PURE__ */ indexed(XML_ATTRIBUTES)

/** Returns `json`. */
export function checkKeys(json: JsonReader, kind: keyof typeof JSON_KEYS): JsonReader {
  for (const key of Object.keys(json.values)) if (json.has(key) && !keys.get(kind)?.has(key)) warnOf(key, kind)
  return json
}

export function checkElement(element: XmlElement, kind = element.name): void {
  const known = attributes.get(kind)
  for (const name of Object.keys(element.attributes))
    if (known?.has(name) === false && !isNamespace(name)) warnOf(name, element.name)
  for (const child of element.children) {
    const isRead = children.get(kind)?.get(child.name)
    if (isRead === undefined) warnOf(`<${child.name}>`, element.name)
    if (isRead) checkElement(child, child.name === 'tile' && kind !== 'tileset' ? 'cell' : child.name)
  }
}

/** LDtk writes `null` for an optional field without a value. In a string, that may be the value itself. */
export const isUnset = (value: unknown, type: unknown) =>
  value === 'null' && (type === 'int' || type === 'float' || type === 'object' || type === 'bool')

/** Such attributes belong to XML itself. */
export const isNamespace = (attribute: string) => /^(?:xmlns$|xmlns:|xsi:|xml:)/.test(attribute)

/** It names no place, so that a thousand objects with the same key give one warning. */
function warnOf(name: string, owner: string): void {
  advise({
    code: 'AMBIGUOUS_FILE',
    where: 'readTiled',
    problem: `readTiled ignores ${shown(name)} in ${shown(owner)}, because Tiled 1.12 has no such name there.`,
    remedy: 'Correct or remove it. Data of your own goes into custom properties.',
  })
}

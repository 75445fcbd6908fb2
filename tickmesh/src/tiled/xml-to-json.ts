/** Converts Tiled's XML files (.tmx, .tsx, .tx) to its JSON format. The JSON reader then validates the values. */
import { NetError } from '@tickmesh/shared'
import { decoders } from '#tiled-decoders'
import type { XmlElement } from './decoders.ts'
import { checkElement, isNamespace, isUnset } from './format-names.ts'
import { mapError, SAVE_AGAIN, shown } from './json-reader.ts'

type Json = Record<string, unknown>

/** Enough for the deepest groups and classes that the reader accepts. */
const MAX_DEPTH = 128
const NUMBER_ATTRIBUTE =
  /^(?:(?:first)?gid|(?:tile)?(?:id|width|height)|(?:offset|parallax|parallaxorigin|skew)?[xy]|rotation|opacity|margin|spacing|columns|tilecount|duration|hexsidelength|pixelsize)$/
const FLAG_ATTRIBUTE = /^(?:visible|infinite|repeat[xy]|wrap|bold|italic|underline|strikeout|kerning)$/

export function xmlToJson(text: string, place: string): Json {
  const root = parse(text, place)
  if (isDeeperThan(MAX_DEPTH, root))
    throw mapError(
      `The XML of ${place} is nested more than ${MAX_DEPTH} deep.`,
      'Nest groups and classes less in Tiled.',
    )
  if (['map', 'tileset', 'template'].includes(root.name)) checkElement(root)
  if (root.name === 'map') return mapJson(root)
  if (root.name === 'tileset') return { ...tilesetJson(root), type: 'tileset' }
  if (root.name === 'template')
    return {
      type: 'template',
      ...part(root, 'tileset', attributesOf),
      ...part(root, 'object', objectJson),
    }
  throw mapError(
    `The XML of ${place} is a ${shown(root.name)}, not a Tiled map, tileset or template.`,
    'Give a .tmx, .tsx or .tx file that Tiled has saved.',
  )
}

function parse(text: string, place: string): XmlElement {
  // A browser would expand entities, so a small file could fill the memory.
  if (text.includes('<!DOCTYPE') && text.includes('<!ENTITY'))
    throw mapError(`The XML of ${place} declares entities, which are not supported.`, 'Remove its <!DOCTYPE>.')
  // The text is decoded already, so the declaration can go. Line breaks stay, because errors name lines.
  const body = text.replace(/^\s*(?:<\?xml\s[^>]*>)?/, (start) => start.replace(/[^\r\n]/g, ' '))
  try {
    return decoders.parseXml(body)
  } catch (error) {
    if (error instanceof NetError) throw error
    const [why] = (error instanceof Error ? error.message : String(error)).split(/\n(?!Location|Line)/)
    throw mapError(`The XML of ${place} is malformed: ${why}.`, 'Correct that line, or restore the file.')
  }
}

function isDeeperThan(depth: number, { children }: XmlElement): boolean {
  return depth === 0 || children.some((child) => isDeeperThan(depth - 1, child))
}

/** Invalid numbers and flags stay strings, so that the reader's error shows them. */
function numberOf(text: string): number | string {
  return text.trim() !== '' && Number.isFinite(Number(text)) ? Number(text) : text
}

function flagOf(text: string): boolean | string {
  if (text === '1' || text === 'true') return true
  return text === '0' || text === 'false' ? false : text
}

function attributesOf({ attributes }: XmlElement): Json {
  const typed = (name: string, text: string) => {
    if (NUMBER_ATTRIBUTE.test(name)) return numberOf(text)
    return FLAG_ATTRIBUTE.test(name) ? flagOf(text) : text
  }
  // For Tiled, an empty number or flag is a missing one.
  const given = Object.entries(attributes).filter(
    ([name, text]) =>
      !isNamespace(name) && (text !== '' || !(NUMBER_ATTRIBUTE.test(name) || FLAG_ATTRIBUTE.test(name))),
  )
  return Object.fromEntries(given.map(([name, text]) => [name, typed(name, text)]))
}

const childrenOf = (parent: XmlElement, name: string) => parent.children.filter((child) => child.name === name)
/** Of several, Tiled keeps the last. */
const childOf = (parent: XmlElement, name: string) => childrenOf(parent, name).at(-1)

/** Returns `{ [name]: convert(child) }` for the child of that name, or `{}` if there is none. */
function part(parent: XmlElement, name: string, convert: (child: XmlElement) => unknown): Json {
  const child = childOf(parent, name)
  return child === undefined ? {} : { [name]: convert(child) }
}

/** The attributes and custom properties, which most elements have. */
function baseJson(element: XmlElement): Json {
  const properties = propertiesOf(element).map((one) => ({ name: one.attributes.name, ...typedValue(one) }))
  return { ...attributesOf(element), properties }
}

const propertiesOf = (owner: XmlElement) =>
  childrenOf(owner, 'properties')
    .flatMap((list) => childrenOf(list, 'property'))
    .filter(({ attributes }) => !isUnset(attributes.value, attributes.type))

function typedValue(property: XmlElement): { type: string; value: unknown } {
  // A string with several lines is the element's text.
  const { name, type = 'string', value = property.text } = property.attributes
  if (type === 'list') return { type, value: childrenOf(property, 'item').map(typedValue) }
  if (type === 'class') {
    const members = propertiesOf(property).map((member) => [member.attributes.name, typedValue(member).value])
    return { type, value: Object.fromEntries(members) }
  }
  if (!['int', 'float', 'object', 'bool'].includes(type)) return { type, value }
  const converted = (type === 'bool' ? flagOf : numberOf)(value || '0')
  if (typeof converted === 'string')
    throw mapError(`The value of the property ${shown(name)} is ${shown(value)}, which is no ${type}.`, SAVE_AGAIN)
  return { type, value: converted }
}

function imageJson(owner: XmlElement): Json {
  const image = childOf(owner, 'image')
  if (image === undefined) return {}
  const { source, width, height, trans } = attributesOf(image)
  // Tiled applies no transparent colour to the image of a single tile.
  const transparentcolor = owner.name === 'tile' ? undefined : trans
  return { image: source || embeddedImage(image), imagewidth: width, imageheight: height, transparentcolor }
}

/** Returns a data URL. */
function embeddedImage(image: XmlElement): string | undefined {
  const data = childOf(image, 'data')
  if (data === undefined) return undefined
  if (data.attributes.encoding !== 'base64' || data.attributes.compression)
    throw mapError('The <data> of an embedded <image> is not plain base64.', 'Save the image as a file of its own.')
  return `data:image/${image.attributes.format ?? 'png'};base64,${data.text.replace(/\s/g, '')}`
}

function mapJson(map: XmlElement): Json {
  const json = baseJson(map)
  const tilesets = childrenOf(map, 'tileset').map(tilesetJson)
  return { renderorder: 'right-down', ...json, type: 'map', tilesets, layers: layersJson(map, json.infinite === true) }
}

function layersJson(parent: XmlElement, isInfinite: boolean): Json[] {
  return parent.children.flatMap((layer): Json[] => {
    const { name: type } = layer
    if (type === 'layer') return [{ ...baseJson(layer), type: 'tilelayer', ...dataJson(layer, isInfinite) }]
    if (type === 'objectgroup') return [objectGroupJson(layer)]
    if (type === 'imagelayer') return [{ ...baseJson(layer), type, ...imageJson(layer) }]
    return type === 'group' ? [{ ...baseJson(layer), type, layers: layersJson(layer, isInfinite) }] : []
  })
}

function dataJson(layer: XmlElement, isInfinite: boolean): Json {
  const data = childOf(layer, 'data')
  if (data === undefined) return isInfinite ? { chunks: [] } : {}
  const { encoding = '', compression } = data.attributes
  const cellsOf = (block: XmlElement) => {
    if (encoding === 'base64') return block.text
    if (encoding === 'csv') return block.text.trim().replace(/,$/, '').split(',').map(numberOf)
    if (encoding === '') return childrenOf(block, 'tile').map(({ attributes }) => numberOf(attributes.gid ?? '0'))
    throw mapError(`The layer ${shown(layer.attributes.name)} has the unknown encoding ${shown(encoding)}.`, SAVE_AGAIN)
  }
  const chunks = childrenOf(data, 'chunk').map((chunk) => ({ ...attributesOf(chunk), data: cellsOf(chunk) }))
  // An empty layer of an infinite map has no chunks.
  const isEmpty = data.children.length === 0 && data.text.trim() === ''
  const format = { encoding: encoding || 'xml', compression }
  if (chunks.length > 0 || (isInfinite && isEmpty)) return { ...format, chunks }
  return { ...format, data: isEmpty ? undefined : cellsOf(data) }
}

function objectGroupJson(group: XmlElement): Json {
  return { ...baseJson(group), type: 'objectgroup', objects: childrenOf(group, 'object').map(objectJson) }
}

/** It has only the keys that the XML has, because each key overrides the object's template. */
function objectJson(object: XmlElement): Json {
  return Object.assign(
    baseJson(object),
    ...['point', 'ellipse', 'capsule'].map((shape) => part(object, shape, () => true)),
    ...['polygon', 'polyline'].map((shape) => part(object, shape, pointsJson)),
    part(object, 'text', (text) => ({ ...attributesOf(text), text: text.text })),
  )
}

function pointsJson({ attributes: { points = '' } }: XmlElement): Json[] {
  return (points.match(/\S+/g) ?? []).map((pair) => {
    const [x = '', ...y] = pair.split(',')
    return { x: numberOf(x), y: numberOf(y.join(',')) }
  })
}

function tilesetJson(tileset: XmlElement): Json {
  const tiles = childrenOf(tileset, 'tile').map((tile) => ({
    ...baseJson(tile),
    ...imageJson(tile),
    ...part(tile, 'objectgroup', objectGroupJson),
    ...part(tile, 'animation', (animation) => childrenOf(animation, 'frame').map(attributesOf)),
  }))
  return {
    ...baseJson(tileset),
    ...imageJson(tileset),
    ...part(tileset, 'tileoffset', attributesOf),
    ...part(tileset, 'grid', attributesOf),
    tiles,
  }
}

/** Custom properties: reading them from a file, and giving a property to an author. */
import { checkKeys, isUnset } from './format-names.ts'
import { isObject, type JsonReader, mapError, SAVE_AGAIN, shown } from './json-reader.ts'
import { pathFrom } from './tiled-files.ts'
import type { TiledProperties, TiledValue } from './tiled-map.ts'

const MAX_DEPTH = 16

/** A key `__proto__` would change the prototype of an object that is copied or decoded. So it gets one more `_`. */
const keyOf = (name: string) => (name.endsWith('__proto__') ? `_${name}` : name)
export const nameOfKey = (key: string) => (key.endsWith('__proto__') ? key.slice(1) : key)

/** `file` is the path of the file that has the properties. Before Tiled 1.2 they were an object, with their types in another. */
export function readProperties(owner: JsonReader, file: string): TiledProperties {
  const types = owner.part('propertytypes').values
  const { properties } = owner.values
  const all = isObject(properties)
    ? Object.entries(properties).map(([name, value]) => ({ name, value, type: types[name] }))
    : owner
        .parts('properties', 'property', [])
        .map((property) => checkKeys(property, 'property'))
        .map((property) => ({ name: property.text('name'), value: property.values.value, type: property.values.type }))
  return Object.fromEntries(
    all
      .filter(({ value, type }) => !isUnset(value, type))
      .map(({ name, value, type }) => {
        const place = `the property ${shown(name)} of ${owner.place}`
        return [keyOf(name), plainValue(typed(value, type, file, place), place, 0)]
      }),
  )
}

function typed(value: unknown, type: unknown, file: string, place: string): unknown {
  if (type === 'class') return value ?? {}
  if (typeof value !== 'string') return value
  if (type === 'file') return pathFrom(file, value)
  // Some versions of Tiled write these types as texts.
  const isNumber = type === 'int' || type === 'float' || type === 'object'
  if (isNumber && value.trim() !== '' && Number.isFinite(Number(value))) return Number(value)
  if (type === 'bool' && (value === 'true' || value === 'false')) return value === 'true'
  if (isNumber || type === 'bool')
    throw mapError(`The value of ${place} is ${shown(value)}, which is no ${type}.`, SAVE_AGAIN)
  return value
}

function plainValue(value: unknown, place: string, depth: number): TiledValue {
  if (typeof value === 'string' || typeof value === 'boolean') return value
  if (typeof value === 'number' && Number.isFinite(value)) return value + 0
  if (depth === MAX_DEPTH)
    throw mapError(`Classes and lists in ${place} are nested more than ${MAX_DEPTH} deep.`, 'Nest them less in Tiled.')
  // Each item of a list has its type beside its value.
  if (Array.isArray(value))
    return value.map((item) => plainValue(isObject(item) && 'type' in item ? item.value : item, place, depth + 1))
  if (isObject(value)) return plainMembers(value, place, depth + 1)
  throw mapError(`A value in ${place} is ${shown(value)}.`, SAVE_AGAIN)
}

export const plainMembers = (members: Record<string, unknown>, place: string, depth: number): TiledProperties =>
  Object.fromEntries(Object.entries(members).map(([name, value]) => [keyOf(name), plainValue(value, place, depth)]))

/** Returns a property of any type, or `undefined`. Names such as `constructor` are names like all others. */
export function ownValue(properties: TiledProperties, name: string): TiledValue | undefined {
  const key = keyOf(name)
  return Object.hasOwn(properties, key) ? properties[key] : undefined
}

interface Owner {
  readonly properties: TiledProperties
}

const kindOf = (value: TiledValue) => (Array.isArray(value) ? 'list' : isObject(value) ? 'class' : typeof value)

/**
 * Returns a custom property of a map, layer, object, tileset or tile, or `fallback` if the property is missing. Throws
 * if its type differs from the type of `fallback`. For a class, `fallback` also supplies the members that Tiled did not
 * save.
 *
 *     propertyOf(chest, 'gold', 0)
 *     propertyOf(monster, 'stats', { health: 10, flies: false }).health
 */
export function propertyOf(owner: Owner, name: string, fallback: number): number
export function propertyOf(owner: Owner, name: string, fallback: string): string
export function propertyOf(owner: Owner, name: string, fallback: boolean): boolean
export function propertyOf(owner: Owner, name: string, fallback: readonly TiledValue[]): readonly TiledValue[]
export function propertyOf<T extends TiledProperties>(owner: Owner, name: string, fallback: T): T
export function propertyOf(owner: Owner, name: string, fallback: TiledValue): TiledValue {
  const value = ownValue(owner.properties, name)
  if (value === undefined) return fallback
  if (kindOf(value) !== kindOf(fallback))
    throw mapError(
      `The property ${shown(name)} is ${shown(value)}, but the game asks for a ${kindOf(fallback)}.`,
      'Change the type of the property in Tiled, or give a fallback of its type.',
    )
  if (!isObject(value) || !isObject(fallback)) return value
  const members = { properties: value as TiledProperties }
  const filled = Object.entries(fallback).map(([key, member]) => [key, propertyOf(members, key, member as string)])
  return { ...value, ...Object.fromEntries(filled) }
}

/** The arrays and objects of which plain data consists. */
import { placeOf, setOwn } from '@tickmesh/shared/internal'

/** An object or an array. */
export type Container = Record<PropertyKey, unknown>
export type Key = string | number

export function isContainer(value: unknown): value is Container {
  return typeof value === 'object' && value !== null
}

/** True for objects made by `{}` or JSON, also in another realm, as under Jest. */
export function isPlainRecord(value: unknown): value is Container {
  if (!isContainer(value) || Array.isArray(value)) return false
  const prototype: object | null = Object.getPrototypeOf(value)
  if (prototype === Object.prototype || prototype === null) return true
  return Object.getPrototypeOf(prototype) === null && prototype.constructor?.name === 'Object'
}

export function isPlainContainer(value: unknown): value is Container {
  return Array.isArray(value) || isPlainRecord(value)
}

/** Unlike `Object.create(null)`, an object with this prototype is not kept as a slow hash table. */
const NOTHING_INHERITED: object = Object.create(null)

/** A shallow copy. That of an object inherits nothing, so any key can be read and assigned, even `__proto__`. */
export function copyOf(container: Container): Container {
  if (Array.isArray(container)) return [...container] as object as Container
  const copy: Container = Object.create(NOTHING_INHERITED)
  for (const key of Object.keys(container)) copy[key] = container[key]
  return copy
}

export function sizeOf(container: Container): number {
  return Array.isArray(container) ? container.length : Object.keys(container).length
}

/** Compares with the result of `copyOf`, which has `size` items. It allocates nothing. */
export function hasItemsOf(container: Container, copy: Container, size: number): boolean {
  if (Array.isArray(container)) {
    for (let at = 0; at < size; at++) if (!Object.is(container[at], copy[at])) return false
    return container.length === size
  }
  let count = 0
  for (const key in container) {
    if (!Object.is(container[key], copy[key])) return false
    count++
  }
  return count === size
}

/** Gives `container` the items of `copy`, in their order. */
export function restore(container: Container, copy: Container): void {
  if (Array.isArray(container)) container.length = sizeOf(copy)
  else if (Object.isExtensible(container)) for (const key of Object.keys(container)) delete container[key]
  for (const key of Object.keys(copy)) setOwn(container, key, copy[key])
}

/** Such as `room.state.hands[2]`. */
export function pathText(name: string, path: readonly Key[]): string {
  const place = placeOf(path)
  return place === '' || place.startsWith('[') ? name + place : `${name}.${place}`
}

/**
 * The engine's `structuredClone` refuses every proxy, but rules must be able to copy their attributes and characters with
 * it. So the global function gets a wrapper. It acts only after a refusal, and only on a value that contains our proxies.
 */
import { isObject } from '@tickmesh/shared/internal'
import { isContainer } from './containers.ts'
import { DRAFT } from './draft.ts'

type Clone = (value: unknown, ...options: unknown[]) => unknown

const WRAPPER = Symbol('clones drafts')

export function letStructuredCloneCopyDrafts(): void {
  const clone = Reflect.get(globalThis, 'structuredClone') as Clone | undefined
  if (clone === undefined || WRAPPER in clone) return
  const structuredClone: Clone = (...args) => {
    try {
      return clone(...args)
    } catch (error) {
      const [value, ...options] = args
      const copies = new Map<object, object>()
      const plain = withoutProxies(value, copies)
      if (![...copies.keys()].some((part) => DRAFT in part)) throw error
      return clone(plain, ...options)
    }
  }
  Reflect.set(globalThis, 'structuredClone', Object.assign(structuredClone, { [WRAPPER]: true }))
}

/** `copies` has the copy of each object so far, which keeps cycles and shared parts. */
function withoutProxies(value: unknown, copies: Map<object, object>): unknown {
  if (!isContainer(value)) return value
  const known = copies.get(value)
  if (known !== undefined) return known
  const copy = emptyLike(value)
  if (copy === undefined) return value
  copies.set(value, copy)
  const plain = (inner: unknown) => withoutProxies(inner, copies)
  if (value instanceof Map && copy instanceof Map) for (const [key, inner] of value) copy.set(plain(key), plain(inner))
  else if (value instanceof Set && copy instanceof Set) for (const inner of value) copy.add(plain(inner))
  else
    for (const [key, inner] of Object.entries(value))
      Object.defineProperty(copy, key, { value: plain(inner), enumerable: true })
  return copy
}

function emptyLike(value: object): object | undefined {
  if (Array.isArray(value)) return new Array(value.length)
  if (value instanceof Map) return new Map()
  if (value instanceof Set) return new Set()
  return isObject(value) || Object.prototype.toString.call(value) === '[object Object]' ? {} : undefined
}

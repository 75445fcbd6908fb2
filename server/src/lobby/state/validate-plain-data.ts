import { packedKeyBytes } from '@tickmesh/shared/internal'

/** Plain data that lobbies can send and compare. */
export type Plain = string | number | boolean | null | readonly Plain[] | { readonly [key: string]: Plain }

const MAX_DEPTH = 6

/** Checks data from outside. Functions, dates, class instances, NaN and infinite numbers are not allowed. */
export function isPlain(value: unknown, depth = 0): value is Plain {
  if (value === null || typeof value === 'boolean' || typeof value === 'string') return true
  if (typeof value === 'number') return Number.isFinite(value)
  if (typeof value !== 'object' || depth >= MAX_DEPTH) return false
  if (Array.isArray(value)) return value.every((item) => isPlain(item, depth + 1))
  const prototype: unknown = Object.getPrototypeOf(value)
  if (prototype !== Object.prototype && prototype !== null) return false
  return Object.values(value).every((item) => isPlain(item, depth + 1))
}

/** JSON with sorted keys. Equal data gives the same text on all machines. */
export function canonical(value: Plain): string {
  if (value === null || typeof value !== 'object') return JSON.stringify(Object.is(value, -0) ? 0 : value)
  if (isList(value)) return `[${value.map(canonical).join(',')}]`
  const parts = Object.keys(value)
    .sort()
    .map((key) => `${JSON.stringify(key)}:${canonical(value[key] ?? null)}`)
  return `{${parts.join(',')}}`
}

function isList(value: readonly Plain[] | { readonly [key: string]: Plain }): value is readonly Plain[] {
  return Array.isArray(value)
}

/** Says why the lobby cannot store these data, or returns undefined if it can. */
export function problemOf(data: unknown, maxBytes: number): string | undefined {
  if (!isPlain(data)) return 'its data are not plain data'
  const bytes = packedSize(data)
  return bytes > maxBytes ? `its data take ${bytes} bytes` : undefined
}

/** Returns an upper bound for the size of the value in msgpack, in bytes. */
export function packedSize(value: Plain): number {
  if (value === null || typeof value === 'boolean') return 1
  if (typeof value === 'number') return 9
  if (typeof value === 'string') return 5 + textSize(value)
  let size = 5
  if (isList(value)) {
    for (const item of value) size += packedSize(item)
  } else {
    for (const [key, item] of Object.entries(value))
      size += Math.max(5 + textSize(key), packedKeyBytes(key)) + packedSize(item)
  }
  return size
}

function textSize(text: string): number {
  let size = text.length
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i)
    if (unit >= 0x80) size += unit >= 0x800 ? 2 : 1
  }
  return size
}

/** Says whether a field can hold a plain value, and what it then holds. */
import { type AnyField, fromRaw, isRecord, type ListBlockType, toRaw, wellFormed } from '@tickmesh/shared/internal'

/** The innermost value that its field cannot hold. */
export interface Misfit {
  /** The name of that field, part or flag. */
  readonly name: string
  readonly value: unknown
  readonly kind: 'value' | 'length' | 'part' | 'flag'
  /** Follows the name of the whole field in a sentence. */
  readonly problem: string
}

/** Steps such as 0.1 are not exact. A number counts as the same if it differs by less than this share of a step. */
const ROUNDING_ERROR = 1e-3
const MAX_SHOWN = 60
const LONGEST_NUMBER = 24

export function listTypeOf({ block }: AnyField): ListBlockType | undefined {
  return block as ListBlockType | undefined
}

/** Allocates nothing for a value that fits. Records and flags may lack parts. */
export function misfitOf(field: AnyField, name: string, value: unknown, mayRound: boolean): Misfit | undefined {
  const type = listTypeOf(field)
  if (type === undefined)
    return field.kind === 'flags' ? ofFlags(field, name, value) : ofOne(field, name, value, mayRound)
  if (field.kind === 'record') return misfitOfItem(type, name, value, mayRound)
  const isText = field.kind === 'textField'
  if (typeof value === 'string' ? !isText || wellFormed(value) !== value : isText || !Array.isArray(value))
    return misfit(name, value, `is no ${isText ? 'valid text' : 'array'}`)
  const items = value as ArrayLike<unknown>
  if (items.length > type.max)
    return {
      name,
      value,
      kind: 'length',
      problem: `holds at most ${type.max} ${isText ? 'letters' : 'items'}, not ${items.length}`,
    }
  for (let at = 0; !isText && at < items.length; at++) {
    const found = misfitOfItem(type, name, items[at], mayRound)
    if (found !== undefined) return found
  }
  return undefined
}

function misfitOfItem({ items }: ListBlockType, name: string, item: unknown, mayRound: boolean): Misfit | undefined {
  const { parts } = items
  if (!items.isRecord) return parts[0] && misfitOf(parts[0].field, name, item, mayRound)
  if (!isRecord(item)) return misfit(name, item, 'is no object')
  for (const key in item) {
    const value = item[key]
    if (value === undefined) continue
    let at = 0
    while (at < parts.length && parts[at]?.name !== key) at++
    const part = parts[at]
    if (part === undefined) return { name: key, value, kind: 'part', problem: `has no part ${shown(key)}` }
    const found = misfitOf(part.field, key, value, mayRound)
    if (found !== undefined) return found
  }
  return undefined
}

/** An unknown flag that is off loses nothing. */
function ofFlags({ names }: AnyField, name: string, flags: unknown): Misfit | undefined {
  if (!isRecord(flags)) return misfit(name, flags, 'is no object')
  for (const flag in flags) {
    const value = flags[flag] ?? false
    if (typeof value !== 'boolean') return misfit(flag, value, 'is no boolean')
    if (value && !names.includes(flag))
      return { name: flag, value, kind: 'flag', problem: `has no flag ${shown(flag)}` }
  }
  return undefined
}

function ofOne(field: AnyField, name: string, value: unknown, mayRound: boolean): Misfit | undefined {
  const { kind, names, step, rawMin, rawMax } = field
  if (kind === 'bool') return typeof value === 'boolean' ? undefined : misfit(name, value, 'is no boolean')
  if (kind === 'enumeration')
    return typeof value === 'string' && names.includes(value) ? undefined : misfit(name, value, 'is none of its names')
  if (typeof value !== 'number' || !Number.isFinite(Math.fround(value)))
    return misfit(name, value, 'is no usable number')
  const isBounded = kind !== 'angle' && kind !== 'float32'
  if (isBounded && (value <= (rawMin - 0.5) * step || value >= (rawMax + 0.5) * step))
    return misfit(name, value, `is outside of ${rawMin * step} to ${rawMax * step}`)
  // A timer counts ticks, so what it has saved is seldom a whole number of milliseconds.
  if (kind === 'timer') return undefined
  if (
    mayRound ||
    Math.abs(Number(storedValueOf(field, value)) - value) <= (kind === 'float32' ? 0 : ROUNDING_ERROR * step)
  )
    return undefined
  return misfit(name, value, 'it would round')
}

function misfit(name: string, value: unknown, which: string): Misfit {
  return { name, value, kind: 'value', problem: `cannot hold ${shown(value)}, which ${which}` }
}

function shown(value: unknown): string {
  return (typeof value === 'number' ? String(value) : (JSON.stringify(value) ?? 'a missing value')).slice(0, MAX_SHOWN)
}

/** What the field has after it got a value that fits. For undefined, that is what it has in a new entity. */
export function storedValueOf(field: AnyField, value: unknown): unknown {
  const items = listTypeOf(field)?.items
  if (items === undefined) return fromRaw(field, value === undefined ? field.initial : toRaw(field, value, false, ''))
  if (field.kind === 'textField') return value ?? ''
  const storedItem = (item: unknown): unknown => {
    const parts = items.parts.map((part) => [
      part.name,
      storedValueOf(part.field, part.name ? Object(item)[part.name] : item),
    ])
    return items.isRecord ? Object.fromEntries(parts) : parts[0]?.[1]
  }
  return field.kind === 'record' ? storedItem(value) : Array.isArray(value) ? value.map(storedItem) : []
}

/** The most bytes that the field's value can take as JSON, with its name. */
export function maxBytesOf(field: AnyField, name: string): number {
  const type = listTypeOf(field)
  const bytesOf = (text: string) => JSON.stringify(text).replace(/[^ -~]/g, '...').length + 2
  const sum = (all: number[]) => all.reduce((total, one) => total + one, bytesOf(name))
  if (field.kind === 'textField') return sum([6 * (type?.max ?? 0)])
  if (type !== undefined) return sum(type.items.parts.map((part) => type.max * maxBytesOf(part.field, part.name)))
  if (field.kind === 'flags') return sum(field.names.map((flag) => bytesOf(flag) + 'false'.length))
  if (field.kind === 'enumeration') return sum([Math.max(...field.names.map(bytesOf))])
  return sum([field.step === 1 && field.kind !== 'float32' ? `${field.rawMin}${field.rawMax}`.length : LONGEST_NUMBER])
}

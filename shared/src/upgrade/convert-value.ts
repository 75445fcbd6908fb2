/** Decides whether a field of a new version can hold a value of the old version's field of the same name. */
import { fromRaw, toRaw } from '../fields/quantize.ts'
import type { FieldDescription } from './schema-description.ts'

/** Steps such as 0.1 are not exact. A value counts as the same if it differs by less than this share of a step. */
const ROUNDING_ERROR = 1e-3

/** Fields of one family have values of the same meaning. */
export function familyOf({ kind }: FieldDescription): string {
  return kind === 'int' || kind === 'fixed' || kind === 'float32' ? 'number' : kind
}

/**
 * Returns the raw value that means in `to` what `raw` means in `from`, or undefined if there is none. Flags are like
 * fields of their own: added ones are off, and removed ones go. A timer is shortened to its new maximum.
 */
export function convertValue(from: FieldDescription, to: FieldDescription, raw: number): number | undefined {
  const family = familyOf(from)
  if (family !== familyOf(to)) return undefined
  if (from.kind === 'float32' && to.kind === 'float32') return raw
  if (family === 'timer') return Math.min(raw, to.rawMax)
  const value = fromRaw(from, raw)
  const carried = toRaw(to, value, false, '')
  if (family === 'flags') return carried
  const result = fromRaw(to, carried)
  if (typeof value !== 'number' || typeof result !== 'number') return result === value ? carried : undefined
  const steps = [from, to].filter(({ kind }) => kind !== 'float32').map(({ step }) => step)
  return Math.abs(result - value) <= ROUNDING_ERROR * Math.min(...steps) ? carried : undefined
}

/** How many of the values of `from` carry over to `to`. */
export function convertibleShare(from: FieldDescription, to: FieldDescription): 'all' | 'some' | 'none' {
  if (familyOf(from) !== familyOf(to)) return 'none'
  if (from.parts !== undefined) return carriedItems(from, to)
  if (from.kind === 'float32') return to.kind === 'float32' ? 'all' : 'some'
  const { rawMin, rawMax, kind, names } = from
  // If two neighbours at each end of the range carry over, then range and step hold all numbers between them.
  const samples = kind === 'enumeration' ? [...names.keys()] : [rawMin, rawMin + 1, rawMax - 1, rawMax]
  return samples.every((raw) => convertValue(from, to, raw) !== undefined) ? 'all' : 'some'
}

/** An empty list or text always carries over. */
function carriedItems(from: FieldDescription, to: FieldDescription): 'all' | 'some' | 'none' {
  const shares = (to.parts ?? []).map(({ name, field }) => {
    const before = from.parts?.find((part) => part.name === name)
    if (before !== undefined) return convertibleShare(before.field, field)
    return name === '' || from.parts?.[0]?.name === '' ? 'none' : 'all'
  })
  if (from.kind === 'record' && shares.includes('none')) return 'none'
  return (to.max ?? 0) >= (from.max ?? 0) && shares.every((share) => share === 'all') ? 'all' : 'some'
}

export function isSameField(a: FieldDescription, b: FieldDescription): boolean {
  return fieldText(a) === fieldText(b)
}

/** Writes the values that a field can hold, as an author declares them. */
export function fieldText({ kind, rawMin, rawMax, step, names, max, parts = [] }: FieldDescription): string {
  const item = parts
    .map(({ name, field }) => (name === '' ? fieldText(field) : `${name}: ${fieldText(field)}`))
    .join(', ')
  if (kind === 'textField') return `textField(${max})`
  if (kind === 'record') return `record({ ${item} })`
  if (kind === 'list') return `list(${parts[0]?.name === '' ? item : `record({ ${item} })`}, ${max})`
  const exact = (raw: number) => Number((raw * step).toPrecision(12))
  if (kind === 'int') return `int(${rawMin}, ${rawMax})`
  if (kind === 'fixed') return `fixed(${exact(rawMin)}, ${exact(rawMax)}, ${step})`
  if (kind === 'timer') return `timer(${exact(rawMax)})`
  if (kind === 'angle') return `angle(${32 - Math.clz32(rawMax - rawMin)})`
  return `${kind}(${names.map((name) => `'${name}'`).join(', ')})`
}

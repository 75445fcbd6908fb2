/** The value of any field outside of a world. With the field's description, it can be read, converted and stored. */
import { tooLong } from '../collections/field-block-lookup.ts'
import { NetError } from '../errors/error.ts'
import type { AnyField } from '../fields/field.ts'
import { fromRaw, toRaw } from '../fields/quantize.ts'
import {
  COLUMN_FLAGS,
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  HEADER_COUNTS,
  HEADER_TICK,
} from '../game/compiled-game.ts'
import { heldTimer, ticksOf, timeLeft } from '../timers/stored-timer.ts'
import type { ListBlockType } from '../wire/blocks/list-block-type.ts'
import { cutText, wellFormed } from '../wire/messages/well-formed-unicode.ts'
import { FRACTION_ONE } from '../world/interpolation.ts'
import type { World } from '../world/world.ts'
import { convertValue, familyOf } from './convert-value.ts'
import type { FieldDescription, NamedField } from './schema-description.ts'

/** A raw number, or the words of a list, record or text: one for each part of each item. */
export type Raw = number | readonly number[]

/** An entity. `raws` has a value for each field. */
export interface Row {
  readonly id: number
  readonly owner: number
  readonly flags: number
  readonly raws: readonly Raw[]
}

export function* rowsOf(world: World, { index, base, rows, fields }: CompiledEntity): Generator<Row, void, void> {
  const { ints } = world
  for (let row = 0; row < (ints[HEADER_COUNTS + index] ?? 0); row++)
    yield {
      id: ints[base + COLUMN_ID * rows + row] ?? 0,
      owner: ints[base + COLUMN_OWNER * rows + row] ?? 0,
      flags: ints[base + COLUMN_FLAGS * rows + row] ?? 0,
      raws: fields.map(({ field, offset }) => readRaw(world, field, offset + row)),
    }
}

/** The values of an entity, as the author's functions get them. */
export function valuesOf(
  fields: readonly NamedField[],
  { id, owner, raws }: Pick<Row, 'id' | 'owner'> & { readonly raws: readonly (Raw | undefined)[] },
): Record<string, unknown> {
  const values: Record<string, unknown> = { id, owner }
  for (const [at, { name, field }] of fields.entries()) {
    const raw = raws[at]
    if (raw !== undefined) values[name] = plainOf(field, raw)
  }
  return values
}

/** Outside of a world, a timer is its time left in ms. So it needs neither that world's tick nor its tick rate. */
export function readRaw(
  { game, ints, blocks }: Pick<World, 'game' | 'ints' | 'blocks'>,
  field: AnyField,
  at: number,
): Raw {
  const { block } = field
  const raw = ints[at] ?? 0
  if (field.timer) {
    const ticks = timeLeft(raw, ints[HEADER_TICK] ?? 0) / FRACTION_ONE
    return Math.min(field.rawMax, Math.round((ticks * 1000) / game.tickRate))
  }
  const read = block && blocks?.read(raw, block)
  return read ? copyOf(read.words, read.length) : raw
}

function copyOf(words: Int32Array, length: number): number[] {
  const copy: number[] = []
  for (let at = 0; at < length; at++) copy.push(words[at] ?? 0)
  return copy
}

/** A timer stands still until `resumeTimerFields` is called. */
export function writeRaw({ game, ints, blocks }: World, { block, timer }: AnyField, at: number, raw: Raw): void {
  if (typeof raw === 'number') ints[at] = timer ? heldTimer(ticksOf(raw / 1000, game.tickRate) * FRACTION_ONE) : raw
  else if (block && blocks) {
    const draft = blocks.copy(block.blank)
    blocks.resize(draft, raw.length)
    draft.words.set(raw)
    ints[at] = blocks.finish(draft)
  }
}

export function initialRaw({ kind, initial, parts }: FieldDescription): Raw {
  if (parts === undefined) return initial
  return kind === 'record' ? parts.map(({ field }) => field.initial) : []
}

export function isSameRaw(a: Raw | undefined, b: Raw | undefined): boolean {
  if (typeof a !== 'object' || typeof b !== 'object') return a === b
  return a.length === b.length && a.every((word, at) => word === b[at])
}

/** A single value counts as one item with one part, whose name is ''. */
export function partsOf(field: FieldDescription): readonly NamedField[] {
  return field.parts ?? [{ name: '', field }]
}

export function itemsOf(field: FieldDescription, raw: Raw): number[][] {
  if (typeof raw === 'number') return [[raw]]
  const width = partsOf(field).length
  return Array.from({ length: raw.length / width }, (_, index) => raw.slice(index * width, (index + 1) * width))
}

/** The value as plain data that the author's functions may change. A list is an array. */
export function plainOf(field: FieldDescription, raw: Raw): unknown {
  if (typeof raw === 'number') return fromRaw(field, raw)
  if (field.kind === 'textField') return String.fromCharCode(...raw)
  const parts = partsOf(field)
  const all: unknown[] = []
  for (let start = 0; start < raw.length; start += parts.length) {
    const item: Record<string, unknown> = {}
    for (const [at, part] of parts.entries()) item[part.name] = fromRaw(part.field, raw[start + at] ?? 0)
    all.push(hasNamedParts(field) ? item : item[''])
  }
  return field.kind === 'record' ? all[0] : all
}

const STRICT = { strict: true }

/** The reverse of `plainOf`. Throws a NetError that names `place` if the value does not fit. */
export function rawOf(field: AnyField, value: unknown, place: string): Raw {
  if (field.block === undefined) return toRaw(field, value, true, place)
  const { kind } = field
  const type = field.block as ListBlockType
  const isText = kind === 'textField'
  if (kind !== 'record' && (isText ? typeof value !== 'string' : !Array.isArray(value)))
    throw new NetError(
      'OUT_OF_RANGE',
      `${place} is ${String(value)}, but must be ${isText ? 'a string' : 'an array'}.`,
      '',
    )
  const text = field.saturates ? cutText(String(value), type.max) : value
  const all = isText ? codeUnits(String(text)) : kind === 'record' ? [value] : (value as unknown[])
  if (all.length > type.max)
    tooLong({ world: STRICT }, { place, type, offset: 0 }, all.length, isText ? 'UTF-16 code units' : 'items')
  return all.flatMap((item) => [...type.items.convert(item, STRICT, place)])
}

function codeUnits(text: string): number[] {
  return wellFormed(text)
    .split('')
    .map((unit) => unit.charCodeAt(0))
}

function hasNamedParts(field: FieldDescription): boolean {
  return partsOf(field)[0]?.name !== ''
}

/** Returns what means in `to` what `raw` means in `from`, or undefined. Added parts get their initial value. */
export function convertRaw(from: FieldDescription, to: FieldDescription, raw: Raw): Raw | undefined {
  if (typeof raw === 'number') return convertValue(from, to, raw)
  if (from.kind !== to.kind) return undefined
  const [before, now] = [partsOf(from), partsOf(to)]
  const count = raw.length / before.length
  if (count > (to.max ?? 0) || (count > 0 && hasNamedParts(from) !== hasNamedParts(to))) return undefined
  const sources = now.map((part) => before.findIndex(({ name }) => name === part.name))
  const words: number[] = []
  for (let start = 0; start < raw.length; start += before.length) {
    for (const [at, { field }] of now.entries()) {
      const source = sources[at] ?? -1
      const was = before[source]?.field
      const word = was === undefined ? field.initial : convertValue(was, field, raw[start + source] ?? 0)
      if (word === undefined) return undefined
      words.push(word)
    }
  }
  return words
}

/**
 * Why a value does not carry over. `narrowed`: the field is only smaller, as after the rollback of an addition. `renamed`:
 * a new name stands where the value stood in its enumeration. `retyped`: the field is of another type.
 */
export function incompatibilityOf(
  from: FieldDescription,
  to: FieldDescription,
  raw: Raw,
): 'narrowed' | 'renamed' | 'retyped' {
  if (familyOf(from) !== familyOf(to) || hasNamedParts(from) !== hasNamedParts(to)) return 'retyped'
  if (typeof raw === 'number') {
    const [was, now] = [from.names[raw], to.names[raw]]
    if (from.kind !== 'enumeration' || was === undefined || now === undefined) return 'narrowed'
    return to.names.includes(was) || from.names.includes(now) ? 'narrowed' : 'renamed'
  }
  const parts = partsOf(from)
  for (const [at, word] of raw.entries()) {
    const was = parts[at % parts.length]
    const now = partsOf(to).find(({ name }) => name === was?.name)
    const misfit = was && now ? incompatibilityOf(was.field, now.field, word) : 'narrowed'
    if (misfit !== 'narrowed') return misfit
  }
  return 'narrowed'
}

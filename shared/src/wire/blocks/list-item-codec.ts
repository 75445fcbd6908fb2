/** Converts the items of a list between the values that game code sees and the words of a block. */
import { FULL_TEXTS } from '#texts'
import { hashSteps } from '../../bytes/hash.ts'
import { usageError } from '../../errors/usage-error.ts'
import type { AnyField } from '../../fields/field.ts'
import { fromRaw, toRaw } from '../../fields/quantize.ts'
import { isGuarded, type WriteJudge } from '../../fields/write-policy.ts'
import { hasOwn } from '../../platform/has-own.ts'

export interface ItemPart {
  /** Empty if the item is a single value. */
  readonly name: string
  readonly field: AnyField
}

/** The objects of this many different records are kept, so that reading them again allocates nothing. */
const KEPT_RECORDS = 4_096

export class ListItemCodec {
  /** Each part takes one word. */
  readonly parts: readonly ItemPart[]
  readonly isRecord: boolean
  readonly initial: Int32Array
  /** Where `convert` puts the words of an item. */
  readonly converted: Int32Array
  readonly #names: readonly string[]
  readonly #records: (object | undefined)[] = []
  #recordWords: Int32Array | undefined

  constructor(parts: readonly ItemPart[]) {
    this.parts = parts
    this.#names = parts.map(({ name }) => name)
    this.isRecord = parts[0]?.name !== ''
    this.initial = Int32Array.from(parts, ({ field }) => field?.initial)
    this.converted = new Int32Array(parts.length)
  }

  /** The value of the item that begins at `words[at]`. A record is frozen, because equal records share one object. */
  read(words: Int32Array, at: number): unknown {
    const { parts } = this
    if (!this.isRecord) return Object.freeze(fromRaw((parts[0] as ItemPart).field, words[at] ?? 0))
    const slot = hashSteps(0, words, at, at + parts.length) >>> (Math.clz32(KEPT_RECORDS) + 1)
    const kept = this.#recordWords ?? this.#startKeeping()
    let record = this.#records[slot]
    for (let n = 0; n < parts.length; n++) {
      if (kept[slot * parts.length + n] !== words[at + n]) record = undefined
      kept[slot * parts.length + n] = words[at + n] ?? 0
    }
    record ??= this.#makeRecord(words, at)
    this.#records[slot] = record
    return record
  }

  #startKeeping(): Int32Array {
    for (let slot = 0; slot < KEPT_RECORDS; slot++) this.#records.push(undefined)
    this.#recordWords = new Int32Array(KEPT_RECORDS * this.parts.length)
    return this.#recordWords
  }

  #makeRecord(words: Int32Array, at: number): object {
    const record: Record<string, unknown> = {}
    for (let n = 0; n < this.parts.length; n++) {
      const { name, field } = this.parts[n] as ItemPart
      record[name] = Object.freeze(fromRaw(field, words[at + n] ?? 0))
    }
    return Object.freeze(record)
  }

  /** Fills `converted` with an item. The parts that a record leaves out are taken from `rest`, from `at` on. */
  convert(item: unknown, judge: WriteJudge, place: string, rest = this.initial, at = 0): Int32Array {
    const { parts, converted } = this
    if (this.isRecord && isGuarded(judge, place)) this.#checkRecord(item, judge, place)
    for (let n = 0; n < parts.length; n++) {
      const { name, field } = parts[n] as ItemPart
      const value = this.isRecord ? (item as Record<string, unknown> | undefined)?.[name] : item
      const isLeftOut = this.isRecord && value === undefined
      converted[n] = isLeftOut ? (rest[at + n] ?? 0) : toRaw(field, value, judge, place, name)
    }
    return converted
  }

  /** Allocates nothing for a valid record, because steps write to saved lists. */
  #checkRecord(item: unknown, judge: WriteJudge, place: string): void {
    const names = this.#names
    const isObject = typeof item === 'object' && item !== null
    let unknown: string | undefined
    if (isObject) for (const name in item) if (!names.includes(name) && hasOwn(item, name)) unknown ??= name
    if (isObject && unknown === undefined) return
    judge.policy?.noteRefusal()
    throw usageError(
      'BAD_ARGUMENT',
      place,
      FULL_TEXTS && [
        isObject ? `${place} has no field "${unknown}".` : `${place} takes an object, but got ${String(item)}.`,
        `Its fields are: ${names.join(', ')}.`,
      ],
    )
  }
}

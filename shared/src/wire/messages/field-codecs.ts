/** Converts texts, bytes, lists and records in messages. Lists and records are sent as arrays. */
import { FULL_TEXTS } from '#texts'
import type { NetError } from '../../errors/error.ts'
import { usageError } from '../../errors/usage-error.ts'
import type { MessageCoding, MessageField, MessageFields } from '../../game/message-field.ts'
import { decodeFields, decodeValue, encodeFields, encodeValue } from './message-codec.ts'
import { wellFormed } from './well-formed-unicode.ts'

function wrongType(place: string, value: unknown, remedy: string | false): NetError {
  const type = value === null ? 'null' : typeof value
  return usageError('OUT_OF_RANGE', place, FULL_TEXTS && [`${place} is of type ${type}.`, `${remedy}`])
}

function checkLength(place: string, length: number, max: number, units: string, kind: string): void {
  if (length <= max) return
  throw usageError(
    'OUT_OF_RANGE',
    `the length of ${place}`,
    FULL_TEXTS && [
      `${place} has ${length} ${units}, but at most ${max} are allowed.`,
      `Shorten it, or declare a longer ${kind}.`,
    ],
  )
}

export function textCoding(maxLength: number): MessageCoding {
  return {
    encode(value = '', place) {
      if (typeof value !== 'string') throw wrongType(place, value, FULL_TEXTS && 'Pass a string.')
      checkLength(place, value.length, maxLength, 'UTF-16 code units', 'text')
      return wellFormed(value)
    },
    decode: (sent) => (typeof sent === 'string' && sent.length <= maxLength ? sent : undefined),
    schema: () => ['text', maxLength],
  }
}

export function bytesCoding(maxLength: number): MessageCoding {
  return {
    encode(value = new Uint8Array(0), place) {
      if (!(value instanceof Uint8Array)) throw wrongType(place, value, FULL_TEXTS && 'Pass a Uint8Array.')
      checkLength(place, value.length, maxLength, 'bytes', 'field')
      return value
    },
    // The copy has a buffer of its own, so `.buffer` is not the whole message.
    decode: (sent) => (sent instanceof Uint8Array && sent.length <= maxLength ? new Uint8Array(sent) : undefined),
    schema: () => ['bytes', maxLength],
  }
}

export function listCoding(item: MessageField, max: number): MessageCoding {
  return {
    encode(value = [], place) {
      if (!Array.isArray(value))
        throw wrongType(place, value, FULL_TEXTS && 'Pass an array. `[...items]` makes one from any list.')
      checkLength(place, value.length, max, 'items', 'list')
      // Array.from also visits holes.
      return Array.from(value, (one: unknown, at) => {
        if (one === undefined) throw wrongType(`${place}[${at}]`, one, FULL_TEXTS && 'Pass a value for each item.')
        return encodeValue(item, one, `${place}[${at}]`)
      })
    },
    decode(sent) {
      if (!Array.isArray(sent) || sent.length > max) return undefined
      const items = Array.from(sent, (one: unknown) => decodeValue(item, one))
      return items.includes(undefined) ? undefined : items
    },
    schema: (inner) => ['list', max, inner(item)],
  }
}

export function recordCoding(declared: MessageFields): MessageCoding {
  const fields = Object.entries(declared).map(([name, field]) => ({ name, field }))
  return {
    encode(value = {}, place) {
      if (typeof value !== 'object' || value === null || Array.isArray(value))
        throw wrongType(place, value, FULL_TEXTS && `Pass an object with: ${Object.keys(declared).join(', ')}.`)
      return encodeFields(fields, value as Readonly<Record<string, unknown>>, place)
    },
    decode: (sent) => decodeFields(fields, sent),
    schema: (inner) => ['record', fields.map(({ name, field }) => [name, inner(field)])],
  }
}

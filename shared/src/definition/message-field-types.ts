/** Texts and bytes for the messages that server and clients send each other. */
import { CHECKS_DEFINITIONS } from '#texts'
import { definitionError } from '../fields/definition-assertions.ts'
import type { Bytes, Text } from '../game/message-field.ts'
import { bytesCoding, textCoding } from '../wire/messages/field-codecs.ts'

/**
 * A string in a message, with at most `maxLength` UTF-16 code units (1 to 4,096). In an entity, use `textField`.
 *
 *     messages: { toServer: { chat: { line: text(200) } } }
 */
export function text(maxLength: number): Text {
  if (CHECKS_DEFINITIONS && !(Number.isInteger(maxLength) && maxLength >= 1 && maxLength <= 4096)) {
    throw definitionError([`text(${maxLength}) has an unusable length.`, 'Choose 1 to 4096.'])
  }
  return { kind: 'text', maxLength, coding: textCoding(maxLength) }
}

/**
 * A `Uint8Array` in a message, with at most `maxLength` bytes: `paint: { pixels: bytes(1024) }`. The limit is 8,192 in
 * messages to the server, and 16,384 in those to clients.
 */
export function bytes(maxLength: number): Bytes {
  if (CHECKS_DEFINITIONS && !(Number.isInteger(maxLength) && maxLength >= 1 && maxLength <= 16_384)) {
    throw definitionError([`bytes(${maxLength}) has an unusable length.`, 'Choose 1 to 16384, and send more in parts.'])
  }
  return { kind: 'bytes', maxLength, coding: bytesCoding(maxLength) }
}

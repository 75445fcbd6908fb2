/** Text fields for the messages that server and clients send each other. */
import { CHECKS_DEFINITIONS } from '#texts'
import { wrong } from './checks.ts'

export interface Text {
  readonly kind: 'text'
  /** The greatest length of the text, in UTF-16 code units. */
  readonly maxLength: number
}

/** A text in a message, with at most `maxLength` UTF-16 code units (1 to 4,096): `chat: { line: text(200) }`. */
export function text(maxLength: number): Text {
  if (CHECKS_DEFINITIONS && !(Number.isInteger(maxLength) && maxLength >= 1 && maxLength <= 4096)) {
    throw wrong([`text(${maxLength}) has an unusable length.`, 'Choose 1 to 4096.'])
  }
  return { kind: 'text', maxLength }
}

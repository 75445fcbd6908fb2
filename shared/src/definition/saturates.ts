import { CHECKS_DEFINITIONS } from '#texts'
import { definitionError } from '../fields/definition-assertions.ts'
import type { Field } from '../fields/field.ts'
import type { MessageCoding, Text } from '../game/message-field.ts'
import { cutText } from '../wire/messages/well-formed-unicode.ts'

const KINDS = ['int', 'fixed', 'timer', 'text', 'textField']

/**
 * Lets a field clamp what does not fit, instead of throwing: for health, or a badge that stops at 99. It takes an `int`, a
 * `fixed` or a `timer`, wherever that stands. A `text` or `textField` is cut to its length. NaN still throws.
 *
 *     fields: { health: saturates(int(0, 100, { initial: 100 })), name: saturates(textField(24)) }
 *
 * Never use it for a value that is traded, such as coins: what is clamped off is lost. A list cannot saturate:
 * only the game knows which item should go.
 *
 * It clamps only writes. A saved value that a deploy makes too large is still refused, except that a timer is
 * shortened.
 */
export function saturates<F extends Field<number> | Field<string> | Text>(field: F): F {
  if (CHECKS_DEFINITIONS && !KINDS.includes(field?.kind))
    throw definitionError([
      `saturates(…) got a field of kind ${String(field?.kind)}.`,
      'Give it an int, a fixed, a timer, a text or a textField. In a list or a record, wrap the item: list(saturates(int(0, 9)), 8).',
    ])
  const { coding, maxLength } = field as Partial<Text>
  return { ...field, saturates: true, ...(coding && { coding: cutting(coding, maxLength ?? 0) }) }
}

function cutting(coding: MessageCoding, maxLength: number): MessageCoding {
  return {
    ...coding,
    encode: (value, place) => coding.encode(typeof value === 'string' ? cutText(value, maxLength) : value, place),
  }
}

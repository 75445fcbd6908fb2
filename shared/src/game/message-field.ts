/** The kinds of fields that messages can have. No runtime code. */

import type { AnyField } from '../fields/field.ts'
import type { RequestOptions, ResponseInbox, RpcHost, RpcRoom } from './rpc-types.ts'

/**
 * Converts the values of a field that is not a number. The function that declares such a field brings this code, so a
 * page has it only if its game needs it.
 */
export interface MessageCoding {
  /** Returns what is sent for a value, which is undefined if it was left out. Throws if the value does not fit. */
  encode(value: unknown, place: string): unknown
  /** Returns the value, or undefined if `sent` does not match the declaration. Never throws. */
  decode(sent: unknown): unknown
  /** The field as plain data, for hashes. `inner` describes the fields within it. */
  schema(inner: (field: MessageField) => unknown): unknown[]
}

export interface Text {
  readonly kind: 'text'
  /** The greatest length of the text, in UTF-16 code units. */
  readonly maxLength: number
  /** @internal */
  readonly coding: MessageCoding
}

/** A `textField` is declared for entities. In a message, it is a text. */
interface EntityText extends Omit<Text, 'kind'> {
  readonly kind: 'textField'
}

export interface Bytes {
  readonly kind: 'bytes'
  readonly maxLength: number
  /** @internal */
  readonly coding: MessageCoding
}

interface MessageList {
  readonly kind: 'list'
  readonly item: MessageField
  readonly max: number
  readonly coding: MessageCoding
}

interface MessageRecord {
  readonly kind: 'record'
  readonly fields: MessageFields
  readonly coding: MessageCoding
}

/** The hidden last field of a request. Its value is the request's number, which the answer repeats. */
export interface RequestField<Answer = MessageFields> {
  readonly kind: 'request'
  /** @internal */
  readonly answer: Answer
  /** @internal */
  readonly coding: MessageCoding
  /** @internal Converts the answer. */
  readonly answerCoding: MessageCoding
  /** @internal Sends the request, and returns its answer. Throws if it cannot be sent. */
  ask(
    room: RpcRoom,
    host: RpcHost,
    inbox: ResponseInbox,
    name: string,
    values?: Readonly<Record<string, unknown>>,
    options?: RequestOptions,
  ): Promise<unknown>
}

export type MessageField = AnyField | Text | EntityText | Bytes | MessageList | MessageRecord | RequestField
export interface MessageFields {
  readonly [name: string]: MessageField
}

/** The types of the values in messages and requests, derived from the game definition. No runtime code. */

import type { Shape, ValueOf } from './inferred-types.ts'
import type { Bytes, RequestField } from './message-field.ts'

/** A Uint8Array that `Blob` and `fetch` accept, in old and new versions of TypeScript. */
type OwnBytes = ReturnType<Uint8Array['slice']>

type Received<F> = F extends { readonly kind: 'list'; readonly item: infer Item }
  ? Received<Item>[]
  : F extends { readonly kind: 'record'; readonly fields: infer Fields }
    ? ReceivedValues<Fields>
    : F extends Bytes
      ? OwnBytes
      : ValueOf<F>

type Sent<F> = F extends { readonly kind: 'list'; readonly item: infer Item }
  ? readonly Sent<Item>[]
  : F extends { readonly kind: 'record'; readonly fields: infer Fields }
    ? SentValues<Fields>
    : F extends Bytes
      ? Uint8Array
      : ValueOf<F>

/** The values of a message as they arrive: numbers, strings, arrays, plain objects and Uint8Arrays. */
export type ReceivedValues<M> = string extends keyof M
  ? Record<string, unknown>
  : { -readonly [K in keyof M as Exclude<K, '#'>]: Received<M[K]> }

/** The values for sending a message. Arrays may be read-only. */
export type SentValues<M> = string extends keyof M
  ? Readonly<Record<string, unknown>>
  : { readonly [K in keyof M as Exclude<K, '#'>]: Sent<M[K]> }

/** The names of the messages that a game declares with `request()`. */
export type RequestName<S extends Shape> = string extends keyof S['toServer']
  ? string
  : { [Name in keyof S['toServer']]: '#' extends keyof S['toServer'][Name] ? Name : never }[keyof S['toServer']] &
      string

type AnswerFields<M> = M extends { readonly '#': RequestField<infer Answer> } ? Answer : Record<string, never>

/** A request's response, as the client receives it: `AnswerOf<ShapeOf<typeof game>, 'buy'>`. */
export type AnswerOf<S extends Shape, Name extends keyof S['toServer']> = ReceivedValues<
  AnswerFields<S['toServer'][Name]>
>

/** An `async` handler resolves with the response, or with the function that writes and returns it. */
type NowOrLater<Response> = Response | PromiseLike<Response | (() => NowOrLater<Response>)>
type Returned<Answer> = keyof Answer extends never ? unknown : NowOrLater<SentValues<Answer>>

/** What the rules' function for a message returns: the answer if it is a request, and otherwise anything. */
export type HandlerResult<M> = M extends { readonly '#': RequestField<infer Answer> } ? Returned<Answer> : unknown

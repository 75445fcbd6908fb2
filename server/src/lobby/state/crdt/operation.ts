/**
 * A change that one shard sends to all others: a chat line, or a change to settings, bans or parties. Operations are
 * delivered in causal order.
 */
import {
  flag,
  is,
  kindsOf,
  listOf,
  oneOf,
  optional,
  record,
  shape,
  type Validated,
  where,
} from '@tickmesh/shared/internal'
import { COUNT, MEMBERSHIP_ID, SHARD_ID, text } from '../../../core/message-field-validators.ts'
import { isPlain } from '../validate-plain-data.ts'
import type { Stamp } from './hybrid-clock.ts'
import type { Dot } from './version-vector.ts'

export type Operation = Validated<typeof OPERATION>
export type OperationBody = Operation['body']
export type StoreName = Validated<typeof STORE>

/** Applies a change here, and sends it to all other shards. */
export type SendOperation = (body: OperationBody) => Operation

export const MAX_ITEMS = 4096
export const KEY = text(256)
export const TEXT = text(2048)
export const VALUE = is(isPlain)
export const STORE = oneOf('settings', 'bans', 'parties')
export const DOT = record<Dot>({ life: SHARD_ID, counter: COUNT })
export const DOTS = listOf(DOT, MAX_ITEMS)
export const STAMP = record<Stamp>({ wallMs: COUNT, count: COUNT, life: SHARD_ID })

export const OPERATION = shape({
  dot: where(DOT, ({ counter }) => counter > 0),
  stamp: STAMP,
  /**
   * The author's membership when it created the operation. A shard with an older membership waits until it has caught
   * up, because the operation may depend on shards that joined since.
   */
  view: MEMBERSHIP_ID,
  /**
   * The operations that must be applied before this one: for each other shard, the newest operation that the author had
   * applied. A shard is left out if this has not changed since the author's previous operation.
   */
  needs: DOTS,
  body: kindsOf('kind', {
    line: { channel: KEY, from: KEY, text: TEXT, key: optional(KEY) },
    /** Deletes the entries in `removes`. If `adds` is true, it then sets `key` to `value`. */
    store: { store: STORE, adds: flag, key: KEY, value: VALUE, removes: DOTS },
    /** Takes the place of an operation that was lost, because no shard has it any more. It changes nothing. */
    waived: {},
  }),
})

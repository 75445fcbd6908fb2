/**
 * A change that one shard sends to all others: a chat line, or a change to settings, bans or parties. Operations are
 * delivered in causal order.
 */
import type { MembershipId } from '../membership/membership.ts'
import type { Stamp } from './hybrid-clock.ts'
import type { Plain } from './plain.ts'
import type { Dot } from './version-vector.ts'

export type StoreName = 'settings' | 'bans' | 'parties'

export type OperationBody =
  | { readonly kind: 'line'; readonly channel: string; readonly from: string; readonly text: string }
  | {
      readonly kind: 'store'
      readonly store: StoreName
      /** True: delete the entries in `removes`, then set `key` to `value`. False: only delete them. */
      readonly adds: boolean
      readonly key: string
      readonly value: Plain
      readonly removes: readonly Dot[]
    }
  /** Takes the place of an operation that was lost, because no shard has it any more. It changes nothing. */
  | { readonly kind: 'waived' }

/** Applies a change here, and sends it to all other shards. */
export type SendOperation = (body: OperationBody) => Operation

export interface Operation {
  readonly dot: Dot
  readonly stamp: Stamp
  /**
   * The author's membership when it created the operation. A shard with an older membership waits until it has caught
   * up, because the operation may depend on shards that joined since.
   */
  readonly view: MembershipId
  /**
   * The operations that must be applied before this one: for each other shard, the newest operation that the author had
   * applied. A shard is left out if this has not changed since the author's previous operation.
   */
  readonly needs: readonly Dot[]
  readonly body: OperationBody
}

/** The attributes of a room or a player: their committed values, the rules' draft of them, and the values that clients know. */
import { NetError } from '@tickmesh/shared'
import { isObject, type PlainObject } from '@tickmesh/shared/internal'
import type { DataFormat } from '../drafts/data-format.ts'
import { PlainState } from '../drafts/plain-state.ts'
import {
  ATTRIBUTE_FORMATS,
  type AttributeOwner,
  type AttributeVersion,
  checkedAttributes,
  measuredAttributes,
} from './attribute-limits.ts'
import { assertDeclared } from './declared-attributes.ts'
import type { Transaction } from './transaction.ts'

type Values = Readonly<Record<string, unknown>>

export class AttributeSet {
  /** The attributes as clients know them, or will as soon as they have got the changes that are on their way. */
  known: Readonly<PlainObject>
  /** Runs before each write of the rules, and may refuse it. */
  beforeWrite: (() => void) | undefined = undefined
  isLeaving: (() => boolean) | undefined = undefined
  readonly format: DataFormat
  readonly #owner: AttributeOwner
  readonly #state: PlainState<AttributeVersion>

  constructor(initial: Values, owner: AttributeOwner, transaction: Transaction) {
    this.#owner = owner
    this.format = ATTRIBUTE_FORMATS[owner]
    this.#state = new PlainState(measuredAttributes(owner, initial), {
      format: this.format,
      transaction,
      isLeaving: () => this.isLeaving?.() === true,
      enter: () => {
        this.beforeWrite?.()
        transaction.beforeWrite()
      },
      next(data, before) {
        const version = checkedAttributes(owner, data, before)
        assertDeclared(owner, initial, version.value, before.value)
        return version
      },
    })
    this.known = this.now
  }

  /** As of the last commit. It is frozen, and each change replaces it. */
  get now(): Readonly<PlainObject> {
    return this.#state.committed.value
  }

  /** What the rules read and change. */
  get draft(): PlainObject {
    return this.#state.draft as PlainObject
  }

  /** True if `now` may differ from what clients know. */
  get changed(): boolean {
    return this.now !== this.known
  }

  /** `now`, with its size. */
  get version(): AttributeVersion {
    return this.#state.committed
  }

  /** Merges `patch`, where undefined removes a property. Throws BAD_ARGUMENT if it is undeclared, not plain, or too large. */
  merge(patch: Values): void {
    if (!isObject(patch))
      throw new NetError('BAD_ARGUMENT', 'the attributes are not a plain object.', 'Set an object such as {score: 1}.')
    this.#state.merge(patch)
  }

  /** Continues with the attributes that clients already got from another shard. */
  adopt(known: Values): void {
    this.#state.replace(measuredAttributes(this.#owner, known))
    this.known = this.now
  }
}

/** What a field is. It stands apart from field.ts, whose functions import the code that reads and writes a field. */

import type { BlockFieldHooks } from './block-field-hooks.ts'
import type { TimerHooks } from './timer-hooks.ts'

export type FieldKind =
  | 'int'
  | 'fixed'
  | 'angle'
  | 'bool'
  | 'flags'
  | 'enumeration'
  | 'entityRef'
  | 'float32'
  | 'timer'
  | BlockKind
type BlockKind = 'list' | 'record' | 'textField' | 'cells'

/** Who gets a field's value: all clients, the entity's owner, the owner and its teammates, or only the server. */
export type Visibility = 'public' | 'owner' | 'team' | 'server'

/** Identifies an entity in its world. 0 (`NO_ENTITY`) means none. No two entities have the same id at the same time. */
export type EntityId = number & {
  /** @internal */
  readonly entityId?: never
}

/** A replicated value. `Value` is its type in game code, and `V` is its visibility. */
export interface Field<Value = unknown, V extends Visibility = Visibility> {
  /** @internal */
  readonly kind: FieldKind
  /** @internal */
  readonly visibility: V
  /** @internal The lowest and the highest raw value that are allowed. */
  readonly rawMin: number
  /** @internal */
  readonly rawMax: number
  /** @internal For `int`, `fixed` and `angle`: game code sees the raw value multiplied by this number. */
  readonly step: number
  /** @internal Raw value of the field in a new entity, unless `spawn` sets it. */
  readonly initial: number
  /**
   * True if screens interpolate the value between two snapshots. If false, the value jumps when the next snapshot is
   * shown.
   * @internal
   */
  readonly smooth: boolean
  /** @internal Whether the value slides after a correction. Undefined if that follows from the field's role. */
  readonly slide?: boolean | undefined
  /** The names of an enumeration's values, or of the flags. */
  readonly names: readonly string[]
  /** @internal Set for a list, a record or a text. The raw value is then the handle of a block, and has no range. */
  readonly block?: BlockFieldHooks
  /** @internal Set for a timer. */
  readonly timer?: TimerHooks
  /** @internal Never set at run time. TypeScript reads the type of the field's value from it. */
  readonly valueType?: Value
}

export type AnyField = Field<unknown, Visibility>

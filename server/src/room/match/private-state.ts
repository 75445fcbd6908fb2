/** A room's private state: the rules' draft of it, and the notes from which a copy of the room keeps it. */
import { NetError, type StateDefinition } from '@tickmesh/shared'
import {
  type AttributePatch,
  afterPatch,
  decodeControl,
  diffStates,
  earlierStateOf,
  encodeControl,
  isCount,
  isObject,
  type PlainObject,
  phase,
  SERVER_CONTROL_LIMITS,
  type UntypedDowngrade,
  UpgradeRefusal,
} from '@tickmesh/shared/internal'
import { functionsOf } from '../api/check-rules.ts'
import { PlainState } from '../drafts/plain-state.ts'
import type { ResumeContext, RoomState, StateNote, StateOwner, Version } from '../state/replicated-state-api.ts'
import type { AttributeVersion } from './attribute-limits.ts'
import { checkedState, firstState, STATE_FORMAT } from './state-limits.ts'
import { migratedState, type StateSchema, schemaOf } from './state-migration.ts'
import type { Transaction } from './transaction.ts'

type Values = Readonly<Record<string, unknown>>

export interface StoredState extends StateSchema {
  /** Counts the noted versions. A patch applies only to the version before its own, so a repeated one does no harm. */
  readonly number: number
  readonly value: Values
}

export const PRIVATE_STATE: RoomState<StoredState> = {
  lasts: 'world',
  checks: {
    state: ([number, migrations, kinds, value]) =>
      isCount(number) && isCount(migrations) && isObject(kinds) && isObject(value),
    'state-patch': ([number, patch]) => isCount(number) && patch instanceof Uint8Array,
  },
  fold(rows, [kind, number, ...rest]) {
    if (kind === 'state') {
      const [migrations, kinds, value] = rest
      rows.set(0, { number, migrations, kinds, value } as StoredState)
      return true
    }
    const row = rows.get(0)
    if (row === undefined) return false
    if (number !== row.number + 1) return (number as number) <= row.number
    const value = afterPackedPatch(row.value, rest[0] as Uint8Array)
    if (value !== undefined) rows.set(0, { ...row, number, value })
    return value !== undefined
  },
  refusal([row], { rules }) {
    if (row === undefined) return undefined
    if (rules.state === undefined)
      return functionsOf(rules).dropped?.includes('state')
        ? undefined
        : "it has a private state, but these rules have no `state`. To delete it, add 'state' to rules.upgrade.dropped"
    try {
      migratedState(row.value, row, rules.state)
      return undefined
    } catch (error) {
      if (error instanceof UpgradeRefusal) return error.message
      throw error
    }
  },
}

/** `earlier` is the result of `upgrade.back.state`, if any. It counts as having passed the earlier build's migrations. */
export function rolledBack(row: StoredState, earlier: Values | undefined, { rules }: Version): StoredState {
  return earlier === undefined ? row : { ...row, value: earlier, migrations: rules.state?.migrations?.length ?? 0 }
}

/** Returns why a room that `from` has just made could not go on under `next`, or undefined. `back` is for a rollback. */
export function stateRefusalBetween(from: StateDefinition, next: Version, back?: UntypedDowngrade): string | undefined {
  const value = from.initial() as Values
  try {
    const row = rolledBack({ ...schemaOf(from, value), number: 0, value }, back && earlierStateOf(value, back), next)
    return PRIVATE_STATE.refusal?.([row], next)
  } catch (error) {
    if (error instanceof UpgradeRefusal) return error.message
    throw error
  }
}

export function wholeStateNote({ number, migrations, kinds, value }: StoredState): StateNote {
  return ['state', number, migrations, kinds, value]
}

/** Undefined if the patch is damaged. The room that adopts the result checks all of it. */
function afterPackedPatch(before: Values, bytes: Uint8Array): Values | undefined {
  const decoded = decodeControl(bytes, SERVER_CONTROL_LIMITS)
  try {
    return decoded.ok ? afterPatch(before, decoded.value as AttributePatch) : undefined
  } catch {
    return undefined
  }
}

export class PrivateState implements StateOwner {
  readonly state = PRIVATE_STATE
  readonly format = STATE_FORMAT
  readonly definition: StateDefinition
  /** Runs before each write of the rules. */
  beforeWrite: (() => void) | undefined = undefined
  readonly #drafts: PlainState<AttributeVersion>
  readonly #schema: StateSchema
  /** The newest version that has a number. */
  #numbered: Values
  #number = 0
  /** The notes that the copies lack. Undefined in a room without copies. */
  #pending: StateNote[] | undefined

  constructor(definition: StateDefinition, transaction: Transaction) {
    const initial = definition.initial()
    this.definition = definition
    this.#drafts = new PlainState<AttributeVersion>(firstState(initial), {
      format: STATE_FORMAT,
      transaction,
      showsOnlyResults: true,
      enter: () => {
        this.beforeWrite?.()
        transaction.beforeWrite()
      },
      next: checkedState,
    })
    this.#schema = schemaOf(definition, initial as object)
    this.#numbered = this.now
  }

  /** As of the last commit. It is frozen, and each change replaces it. */
  get now(): Readonly<PlainObject> {
    return this.#drafts.committed.value
  }

  /** Like `now`, with the changes of the open call, once its transaction has run `finish`. */
  get current(): object {
    return this.#drafts.current
  }

  /** `now`, with its size. */
  get version(): AttributeVersion {
    return this.#drafts.committed
  }

  /** What the rules read and change. The functions of `interest` read it for each viewer and entity, so they get no proxy. */
  get draft(): object {
    return phase.isInInterest ? this.#drafts.current : this.#drafts.draft
  }

  get revision(): number {
    this.#numberNewest()
    return this.#number
  }

  note(notes: StateNote[], which: 'all' | 'changes'): void {
    this.#numberNewest()
    if (which === 'all') return void notes.push(this.#wholeNote())
    this.#pending ??= []
    if (this.#pending.length > 0) notes.push(...this.#pending.splice(0))
  }

  adopt({ stateTables }: ResumeContext): void {
    for (const row of stateTables.rowsOf(PRIVATE_STATE)) {
      this.#drafts.replace(migratedState(row.value, row, this.definition))
      this.#numbered = this.now
      this.#number = row.number + 1
      this.#pending &&= [this.#wholeNote()]
    }
  }

  #numberNewest(): void {
    const before = this.#numbered
    if (before === this.now) return
    this.#numbered = this.now
    this.#number++
    this.#pending?.push(this.#noteSince(before))
  }

  #noteSince(before: Values): StateNote {
    try {
      const patch = encodeControl(diffStates(before, this.now) ?? {}, SERVER_CONTROL_LIMITS)
      return ['state-patch', this.#number, patch]
    } catch (error) {
      // A patch that rewrites most of a large state can exceed the limits that the state itself keeps.
      if (error instanceof NetError && error.code === 'TOO_LARGE') return this.#wholeNote()
      throw error
    }
  }

  #wholeNote(): StateNote {
    return wholeStateNote({ ...this.#schema, number: this.#number, value: this.now })
  }
}

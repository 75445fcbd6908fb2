/**
 * The base of all objects through which game code reads and writes a row of a world's memory: an entity, or a player's
 * inputs. Its fields are its own enumerable properties, as in plain data, and all else is hidden.
 */

import { FULL_TEXTS } from '#texts'
import type { CollectionBlockStore } from '../blocks/collection-block-store.ts'
import { NetError } from '../errors/error.ts'
import { addHidden, showFields } from './enumerable-fields.ts'
import { printAsPlain } from './to-plain.ts'
import { refuses, type WriteJudge } from './write-policy.ts'

/**
 * Reasons why a row (an entity, or a player's inputs) is read-only. UNLOCKED must be 0, because setters test
 * `!view.locked`.
 */
export const UNLOCKED = 0
export const LOCKED_NOT_PREDICTED = 1
export const LOCKED_PAST = 2
export const LOCKED_INPUT = 3
export const LOCKED_SHOWN = 4
export const LOCKED_GONE = 5
/** The room is idle. A write wakes it, and is then carried out. */
export const LOCKED_IDLE = 6
/** The row is writable, but its writes take the slow path of locked rows, so `onFieldWrite` gets those of steps, too. */
export const OBSERVED = -1
/** The row is writable, but each write is first reported to the world's `onEffect`. */
export const WATCHED = -2
/** A room has despawned the entity in this tick. Only steps may still write it, and none of its saved fields. */
export const DESPAWNED = -3

/** Built clients leave out the reasons. */
const REASONS: Readonly<Record<number, readonly [why: string, remedy: string]>> = FULL_TEXTS
  ? {
      [LOCKED_NOT_PREDICTED]: [
        'this client does not predict the entity, so only the server can change it',
        "Let clients predict it: set `predict` in defineGame, for example to 'all'. Or declare a command, and ask the server by ctx.command(...). For an unowned item that players carry, give it a parentRef() field. To eat or collect it, call ctx.despawn(...), which clients do predict.",
      ],
      [LOCKED_PAST]: [
        'entities of the past cannot be changed',
        'Find the present entity by its id, or use ctx.command(...).',
      ],
      [LOCKED_INPUT]: ['inputs cannot be changed', 'Copy the value, and change the copy.'],
      [LOCKED_SHOWN]: [
        'a client cannot change the entities it renders',
        "Change them in a step, or in the server's rules. To ask the server, use room.send(...).",
      ],
      [LOCKED_GONE]: [
        'this entity is gone: it was despawned, or its room has ended',
        'Write it before the despawn. Check `alive` before you use an entity that you have kept, also after an `await`. Or keep its `id`, and call room.find(id). In a step or motion, do not use setTimeout: use a timer(…) field.',
      ],
    }
  : {}

/** Lets the server follow a world's entities at the moment of each change, in rules and in steps. */
export interface WorldObserver {
  /** A new entity has got the values that were given to `spawn`. */
  spawned(entity: RowView, given: Readonly<Record<string, unknown>>): void
  /** An entity of `seat` was despawned, or has another owner now. */
  lost(entity: RowView, seat: number): void
  /** Despawned entities are gone, and the others are sorted by id. */
  settled(): void
  /** A snapshot has replaced the world. */
  loaded(): void
}

/** A server's log of what its rules are about to change in a world, so that a call that throws can be undone. */
export interface WorldUndo {
  writing(view: RowView): void
  writingRow(table: number, row: number): void
  spawning(table: number, row: number): void
  takingId(): void
}

/**
 * `isInSteps` is true while a simulation of this process runs steps. Their writes are not logged one by one. `isInInterest`
 * is true while a server interrupts game code to ask `rules.interest` who sees something.
 */
export const phase = { isInSteps: false, isInInterest: false }

export interface ViewHost extends WriteJudge {
  readonly ints: Int32Array
  readonly floats: Float32Array
  /** True while a `motion` runs or `walk` writes: values that leave a field's range are clamped, even in development. */
  readonly clamping: boolean
  /** True on clients, which do not know server-only fields. */
  readonly hidesServerFields: boolean
  /** Why game code cannot write to entities: one of the reasons above, or UNLOCKED. */
  readonly viewsLocked: number
  /** @internal True in the world of a display frame. */
  readonly isDrawn?: boolean | undefined
  /** Ends the idle period of the room, which unlocks its entities. */
  readonly wake?: (() => void) | undefined
  readonly lastSeat: number
  /** @internal */
  readonly tables?: readonly { readonly places: { moved(row: number): void } | undefined }[]
  readonly tick: number
  /** How often the world was settled or loaded. */
  readonly settles: number
  /** @internal Has the bit `1 << seat` for each seat of which the running step has read a press. */
  pressesRead?: number
  /** The newest list, text or grid that got a write which it could not carry out in full. */
  misused?: string | undefined
  /** In development, `walk` sets this if its mesh has platforms. */
  hasPlatforms?: boolean | undefined
  /** @internal */
  readonly onEffect?: ((written?: RowView) => void) | undefined
  /** @internal */
  readonly onFieldWrite?: ((view: RowView, place: string) => void) | undefined
  /** @internal */
  readonly undo?: WorldUndo | undefined
  /** @internal */
  readonly observer?: WorldObserver | undefined
  /** @internal */
  readonly releases?: Releases | undefined
  /** The contents of lists, texts and grids. Undefined if the game has none, or if only motions use this world. */
  readonly blocks?: CollectionBlockStore | undefined
}

export type PartMaker = (view: RowView) => object

/**
 * Subclasses add the game's fields as properties. Names that begin with an underscore cannot clash with them, because
 * field names contain none.
 */
export class RowView {
  /** The world's memory. Once an entity is gone, other memory with its last values. */
  declare ints: Int32Array
  declare floats: Float32Array
  declare row: number
  /** UNLOCKED, or the reason why the row is read-only. */
  declare locked: number
  declare readonly world: ViewHost
  declare readonly _parts: object[]
  /** Only an entity has a type. */
  declare readonly _type: { readonly index: number } | undefined

  constructor(world: ViewHost, row: number, makers: readonly PartMaker[], locked = UNLOCKED) {
    addHidden(this, { ints: world.ints, floats: world.floats, row, locked, world, _parts: [] })
    showFields(this)
    for (const make of makers) this._parts.push(make(this))
  }
}
if (FULL_TEXTS) printAsPlain(RowView.prototype)

/** Call this before each write of game code to a row. `place` names the field, if it is one. */
export function noteWrite(view: RowView, place?: string): void {
  if (!phase.isInSteps && view.world.undo) logWrite(view, place)
}

/** Tells the spatial index of an entity's table, if it has one, that the entity may have moved. */
export function noteMove({ world, _type, row }: RowView): void {
  if (_type !== undefined) world.tables?.[_type.index]?.places?.moved(row)
}

/**
 * V8 does not inline a call of a proxy. Inlined into each setter, the undo log would leave no room for a step's other
 * setters, which then allocate their numbers.
 */
const logWrite = /* @__PURE__ */ new Proxy((view: RowView, place: string | undefined): void => {
  view.world.undo?.writing(view)
  if (place !== undefined) view.world.onFieldWrite?.(view, place)
}, {})

/** Calls `noteWrite`, and `refuse` if the row is read-only. Returns true if the write must not happen. */
export function isRefused(view: RowView, place: string, action?: string): boolean {
  noteWrite(view, place)
  return view.locked !== UNLOCKED && refuse(view, place, action)
}

/**
 * Handles an attempt to write to a read-only entity or input: throws READ_ONLY if the world refuses it, and else does
 * nothing. `place` is a name such as `player.x`. Returns false if the write may happen after all.
 */
export function refuse(view: RowView, place: string, action = 'written'): boolean {
  if (FULL_TEXTS && !(view instanceof RowView))
    throw new NetError(
      'BAD_ARGUMENT',
      `${place} was ${action}, but it is only a copy.`,
      'Get the entity itself by its `id`.',
    )
  const { world } = view
  const isDespawned = view.locked < UNLOCKED && (view as { alive?: boolean }).alive === false
  // The despawn was undone.
  if (view.locked === DESPAWNED && !isDespawned) view.locked = Math.min(UNLOCKED, world.viewsLocked)
  if (view.locked < UNLOCKED) world.onEffect?.(view)
  if ((view.locked === OBSERVED || isDespawned) && phase.isInSteps) world.onFieldWrite?.(view, place)
  if (view.locked === LOCKED_IDLE) world.wake?.()
  const isReadOnly = isDespawned ? world.policy?.guardsDespawned(place) === true : view.locked > UNLOCKED
  if (!isReadOnly || !refuses(world, place)) return isReadOnly
  const [why, remedy] = REASONS[isDespawned ? LOCKED_GONE : view.locked] ?? ['it is read-only', '']
  throw new NetError('READ_ONLY', `${place} was ${action}, but ${why}.`, remedy)
}

/** Says when players have let go of entities. Each result is a tick, or -1 if there was no recent release. */
export interface Releases {
  heldUntil(id: number, seat: number): number
  newestOf(seat: number): number
  /** Game code has taken an entity from this owner. */
  givenAway?(id: number, owner: number): void
}

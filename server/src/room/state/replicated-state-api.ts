/**
 * What a room keeps besides its world: timers, effects, players' sessions and so on. Each such state has one owner, a
 * `StateOwner`. The part describes its state in notes, and takes it back when the match resumes in a new room: after a
 * move, a failover, an upgrade, a restart, or a sleep in the database. Types only.
 */
import type { StateDefinition } from '@tickmesh/shared'
import type { CompiledGame, ConversionOutcome, Replica, UntypedUpgrade } from '@tickmesh/shared/internal'

/** One change of a state. Applying a note twice must do no harm: the tick after a keyframe may repeat its changes. */
export type StateNote = readonly [kind: string, ...values: unknown[]]

/** The version of the game under which a match is to go on. */
export interface Version {
  readonly game: CompiledGame
  readonly rules: Readonly<Partial<Record<'timers' | 'effects' | 'answers', Readonly<Record<string, unknown>>>>> & {
    readonly state?: StateDefinition
    readonly upgrade?: boolean | UntypedUpgrade
  }
}

/** How a copy of a room, which has no parts, keeps one state. `table` makes the usual kind. */
export interface RoomState<Row = unknown> {
  /** `world`: a persistent room saves it, and wakes with it. `session`: it ends when the room goes to sleep. */
  readonly lasts: 'world' | 'session'
  /** True if the state also goes on before the first tick. Other states do not, because `onCreate` then runs again. */
  readonly isEarly?: boolean
  /** True if nothing that leaves the room depends on its changes. Their tick then need not hurry to the standbys. */
  readonly mayWait?: boolean
  /** For each kind of note: whether its values are valid. */
  readonly checks: Readonly<Record<string, (values: readonly unknown[]) => boolean>>
  /** Applies a valid note. Returns false if no room can have so many rows. */
  fold(rows: Map<unknown, Row>, note: StateNote): boolean
  /** Returns why the match cannot go on under this version, or undefined. */
  refusal?(rows: readonly Row[], next: Version): string | undefined
}

/** The states of a copy. */
export interface Rows {
  /** By key. */
  of<Row>(state: RoomState<Row>): ReadonlyMap<unknown, Row>
  rowsOf<Row>(state: RoomState<Row>): Row[]
}

export interface ConversionReport {
  /** False if the world has the same schema and content as before. */
  readonly hasChanged: boolean
  readonly cuts: readonly ConversionOutcome[]
}

/** What a new room gets from the room before it. */
export interface ResumeContext {
  readonly stateTables: Rows
  readonly match: Replica
  /** After a planned migration: the inputs that the old owner had not used. */
  readonly late?: Uint8Array | undefined
  /** Only if the copy was converted to this version of the game, or something that was aside has returned. */
  readonly conversion?: ConversionReport | undefined
}

export interface StateOwner {
  readonly state: RoomState
  /** Adds notes about everything, or about what has changed since the last call with `changes`. */
  note(notes: StateNote[], which: 'all' | 'changes'): void
  /** Takes the state of a copy, before the new room's first tick. */
  adopt(arrival: ResumeContext): void
  /** Needed if the state lasts with the world: grows with each change that is worth a save. */
  readonly revision?: number
  /** Why the room must not go idle now. */
  readonly busyBecause?: string | undefined
  /** An idle period must end by this tick. */
  readonly dueTick?: number | undefined
}

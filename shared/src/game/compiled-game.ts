/**
 * A game definition in the form that the runtime uses: names are replaced by numbers, and every value has a fixed place
 * in a world's memory. It never changes after `defineGame` has made it.
 *
 * A world's memory is one array of 32-bit integers: a header, a table of the players, and a table for each entity type.
 * Tables are stored column by column. Their columns are in brackets here:
 *
 *     header     tick, next entity id, public seed, 0, then the number of entities of each type
 *     players    [present, held inputs..., press counters..., team], maxPlayers + 1 rows; row 0 stands for "no player".
 *                Held inputs keep their value, such as directions. Only games with `teamOnly` have `team`
 *     entities   [id, owner, flags, fields...], max + 1 rows; if the table is full, `spawn` returns the last row,
 *                which is then ignored
 */

import type { CollectionFieldRegistry } from '../blocks/collection-field-registry.ts'
import type { Hitbox } from '../collision/hitbox.ts'
import type { HitboxParts } from '../collision/hitbox-parts.ts'
import type { AnyField } from '../fields/field.ts'
import type { EntityTimers } from '../fields/timer-hooks.ts'
import type { Up } from '../fields/up-axis.ts'
import type { LevelDeclaration } from '../level/level.ts'
import type { Advice } from '../options/usage-warning.ts'
import type { CompiledPress, PressValuesCode } from '../presses/compiled-press.ts'
import type { Attachments, PlatformRefs } from './attachments.ts'
import type { WatchDeclaration } from './kill-cam-declaration.ts'
import type { MessageField } from './message-field.ts'
import type { CompiledPhysics } from './physics.ts'
import type { StateDeclaration } from './private-state.ts'
import type { Teams } from './teams.ts'

export const HEADER_TICK = 0
export const HEADER_NEXT_ID = 1
export const HEADER_SEED = 2
export const HEADER_COUNTS = 4

export const COLUMN_ID = 0
export const COLUMN_OWNER = 1
export const COLUMN_FLAGS = 2
export const BUILT_IN_COLUMNS = 3

/** The bits of an entity's flags. Bits 2 and 3 are a counter: it says how often the entity was teleported, modulo 4. */
export const FLAG_ASLEEP = 1
export const FLAG_DEAD = 2
export const TELEPORT_UNIT = 4
export const TELEPORT_MASK = 12

export interface CompiledField {
  readonly name: string
  readonly field: AnyField
  readonly column: number
  /** Index in a world's memory at which the field's column starts. */
  readonly offset: number
}

export interface CompiledGrid {
  readonly width: number
  readonly height: number
  readonly cellSize: number
  readonly predict: boolean
  readonly clips: boolean
  readonly cell: AnyField
  /** A chunk has 2^`shift` cells on each side. Chunk n is in column n % `across`. */
  readonly shift: number
  readonly across: number
  /** Makes the object that game code gets, from a World and the Table of the chunks. */
  view(world: object, table: object): object
  /** Gives a new World all chunks, with their initial contents. */
  create(world: object, table: object): void
}

export interface CompiledEntity {
  readonly name: string
  readonly index: number
  readonly max: number
  /** `max` + 1. If there are `max` entities already, `spawn` returns the extra row, which is then ignored. */
  readonly rows: number
  /** Where this type's table starts in a world's memory. Column c of row r is at `base + c * rows + r`. */
  readonly base: number
  readonly columns: number
  readonly fields: readonly CompiledField[]
  /** @internal The fields with the x, y and z of the position. Undefined for an axis that the type lacks. */
  readonly position: readonly (CompiledField | undefined)[]
  /** @internal True if the definition has the option `position`. */
  readonly namesPosition: boolean
  /** @internal The fields that slide to their new value after a correction. Clients show all others as they are. */
  readonly sliding: readonly CompiledField[]
  readonly hitbox: Hitbox | HitboxParts | undefined
  /** @internal The `groundedFlag` field, which makes the type a character. */
  readonly grounded?: CompiledField | undefined
  /** @internal A number, or the name of the field that has it. */
  readonly platformRadius?: number | string | undefined
  readonly placeIndex?: PlaceIndex | undefined
  /** @internal Undefined if no field is a `timer`. */
  readonly timers?: EntityTimers | undefined
  readonly motion: ((entity: object, held: object, dt: number, level?: unknown) => void) | undefined
  /** The fields that a `linear(...)` motion uses, as indexes into `fields`. Empty for any other motion. */
  readonly linear: readonly { readonly position: number; readonly velocity: number }[]
  readonly step: ((entity: object, input: object, ctx: object) => void) | undefined
  /** Set for the hidden type whose entities are the chunks of a grid. Game code must never get these entities. */
  readonly grid?: CompiledGrid | undefined
}

/** What `placeIndex` returns. */
export interface PlaceIndex {
  /** The names of an entity's two position fields. */
  readonly x: string
  readonly y: string
  /**
   * Returns the index for a game with this `up`: fields that the author has not named are those of the ground.
   * @internal
   */
  on(up: Up, resolve?: (axis: string) => string): PlaceIndex
}

/** An input that keeps its value until it changes, such as a held button. `axis2()` makes two of them: x and y. */
export interface CompiledLevel {
  readonly name: string
  /** `x` or `y` if the input has two parts, '' if it is a single number. */
  readonly part: string
  readonly field: AnyField
  /** Index in `CompiledGame.levels`, and also in the array with a player's inputs. */
  readonly index: number
  /** True if snapshots have a place for this value. Unless it `isPublic`, the server puts the initial value there. */
  readonly shared: boolean
  /** True if other clients may know it: it is a `publicInput`, or a motion reads it. It is not part of the schema. */
  readonly isPublic: boolean
  readonly private: boolean
  /** True if it keeps its value while inputs are missing. It is not part of the schema, because it changes no format. */
  readonly isSetting: boolean
}

export interface CompiledStick {
  /** The index of its `x` in `CompiledGame.levels`. Its `y` comes next. */
  readonly index: number
  /** A share of the full length. It is not part of the schema, because it acts before the input is sent. */
  readonly tolerance: number
}

export type { CompiledPress }

export interface CompiledRecord {
  readonly name: string
  readonly index: number
  /** `place` is the field's full name for error messages, such as `arena.events.shot.x`. */
  readonly fields: readonly { readonly name: string; readonly field: AnyField; readonly place: string }[]
}

export interface CompiledMessage {
  readonly name: string
  readonly index: number
  readonly fields: readonly { readonly name: string; readonly field: MessageField }[]
}

export type PredictRule =
  'own' | 'near' | 'all' | ((entity: object, seat: number, world: object, level: unknown) => boolean)

/** How the steps of an old file differ from today's. Only `journal/former-rules` compiles a game with these, to replay it. */
export interface FormerRules {
  /** `ctx.random()` gives a press no numbers of its own. */
  readonly rollsByTick?: true
  /** `ctx.seenBy` leaves predicted entities at the view stamp. */
  readonly rewindsToStamp?: true
  /** `jumpsUphill` of `walk` is off by default. */
  readonly jumpsFlat?: true
}

/** A game as Tickmesh runs it, with the defaults filled in. */
export interface CompiledGame {
  readonly id: string
  /** @internal What `defineGame` was given. Undefined if the game is known only by its description. */
  readonly definition?: object
  /** @internal Never set in the game of a room. */
  readonly former?: FormerRules | undefined
  /** The name of this build, if it has one. Together with `schemaHash`, it is the game's version. */
  readonly build?: string | undefined
  readonly tickRate: number
  readonly snapshotRate: number
  /** @internal */
  readonly ticksPerSnapshot: number
  /** @internal What development and `tickmesh check` warn of. Never set in production clients. */
  readonly advice?: readonly Advice[]
  /** @internal The unknown options of its fields, which have warned already. Never set in production clients. */
  readonly unknownInFields?: readonly Advice[]
  readonly maxPlayers: number
  readonly up?: Up
  /** @internal Number of rows in the table of the players: maxPlayers + 1. Row 0 stands for "no player". */
  readonly seatRows: number
  /**
   * Where the players' table starts in a world's memory. Column c of seat s is at `seatBase + c * seatRows + s`.
   * @internal
   */
  readonly seatBase: number
  /** @internal */
  readonly levels: readonly CompiledLevel[]
  /** @internal */
  readonly presses: readonly CompiledPress[]
  /** @internal Undefined if no press has values. */
  readonly pressValues?: PressValuesCode | undefined
  /** @internal */
  readonly sticks: readonly CompiledStick[]
  /**
   * Length of the array with the inputs of one player: first the raw values of `levels`, then the counters of
   * `presses`.
   * @internal
   */
  readonly inputWidth: number
  /** @internal */
  readonly entities: readonly CompiledEntity[]
  /** @internal */
  readonly events: readonly CompiledRecord[]
  /** @internal */
  readonly commands: readonly CompiledRecord[]
  /** @internal */
  readonly toServer: readonly CompiledMessage[]
  /** @internal */
  readonly toClient: readonly CompiledMessage[]
  /** @internal */
  readonly roomAttributes: Readonly<Record<string, unknown>>
  /** @internal */
  readonly playerAttributes: Readonly<Record<string, unknown>>
  /** @internal */
  readonly predict: PredictRule
  readonly inputDelayTicks: number
  /** @internal */
  readonly step: ((world: object, ctx: object) => void) | undefined
  /** @internal Trained statistics that make snapshots smaller, or '' if the game has none. */
  readonly prior: string
  /** @internal The step and motion functions, whose source text the checks read. */
  readonly code: readonly unknown[]
  /** @internal */
  readonly opaque:
    | { create(): unknown; save(state: unknown): Uint8Array; load(state: unknown, bytes: Uint8Array): void }
    | undefined
  /**
   * Undefined unless each room has a level, such as a map. It has nothing to do with `levels`, which are inputs.
   * @internal
   */
  readonly level?: LevelDeclaration | undefined
  /** @internal Undefined unless rooms have a private state. */
  readonly state?: StateDeclaration | undefined
  /** @internal Undefined unless players can watch each other. */
  readonly watch?: WatchDeclaration | undefined
  /** @internal Undefined if no entity has a body. */
  readonly physics?: CompiledPhysics | undefined
  /** @internal Undefined if the world has no lists, records, texts or grids. */
  readonly blocks?: CollectionFieldRegistry | undefined
  /** @internal Undefined if no field is a `parentRef`. */
  readonly attachments?: Attachments | undefined
  /** @internal Undefined unless a type has a `platformRef`. */
  readonly platformRefs?: PlatformRefs | undefined
  /** @internal Undefined if no field is `teamOnly`. */
  readonly teams?: Teams | undefined
  /** @internal Size of a world's memory in 32-bit integers. */
  readonly worldInts: number
  /**
   * A hash of everything that determines the bytes of messages. Server and client can read each other's bytes only if
   * their hashes are equal.
   * @internal
   */
  readonly schemaHash: number
}

export const SEAT_PRESENT = 0
export const SEAT_LEVELS = 1

/** At most this many ticks lie between two snapshots. */
export const MAX_TICKS_PER_SNAPSHOT = 32

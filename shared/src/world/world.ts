/**
 * The entities and inputs of a room at one tick, in one ArrayBuffer, so that saving and restoring are plain copies.
 * Entities are sorted by id, and every machine steps them in this order. During a tick, new entities are added at the
 * end. When the tick ends, `settle` sorts them in.
 */

import { FULL_TEXTS } from '#texts'
import type { CollectionBlockStore } from '../blocks/collection-block-store.ts'
import { hashInts } from '../bytes/hash.ts'
import { usageError } from '../errors/usage-error.ts'
import {
  DESPAWNED,
  noteWrite,
  phase,
  type Releases,
  type RowView,
  UNLOCKED,
  type WorldObserver,
  type WorldUndo,
} from '../fields/row-view.ts'
import type { TimerReads } from '../fields/timer-hooks.ts'
import { isGuarded, type WritePolicy } from '../fields/write-policy.ts'
import type { Riders } from '../game/attachments.ts'
import {
  COLUMN_FLAGS,
  COLUMN_ID,
  COLUMN_OWNER,
  type CompiledEntity,
  type CompiledField,
  type CompiledGame,
  FLAG_DEAD,
  HEADER_COUNTS,
  HEADER_NEXT_ID,
  HEADER_SEED,
  HEADER_TICK,
} from '../game/compiled-game.ts'
import { revisionOf } from '../game/physics.ts'
import { hasOwn } from '../platform/has-own.ts'
import { compactTable } from './compact-table.ts'
import { copyWorld } from './copy-and-compare.ts'
import { checkedSeat, makeViewClass, type View, type ViewClass } from './entity-view.ts'
import { makeMemory } from './entity-view-cache.ts'
import {
  heldInputOffset,
  makeHeldClass,
  makeInputClass,
  type PlayerInputView,
  type SeatInputViewClass,
} from './input-view.ts'
import type { Lifetimes } from './lifetimes.ts'
import type { OpaqueIds } from './opaque-id.ts'
import type { PathSweep } from './radius-query.ts'
import { rememberTable } from './scratch-world-copy.ts'
import { despawnedRow, Table, type TableHost } from './table.ts'

export type { View } from './entity-view.ts'
export type { Table } from './table.ts'

type Values = Readonly<Record<string, unknown>>

/**
 * Ids from here on are keys, by which a client recognises an entity that it predicted (see spawn-key.ts). Lower ids are
 * given out in order.
 */
export const FIRST_KEYED_ID = 2 ** 30

export interface WorldOptions {
  /** For development: a value that is out of range, or a write that is not allowed, throws an error. */
  readonly strict?: boolean
  /** True on clients, which do not know server-only fields. */
  readonly hidesServerFields?: boolean
  /** If set, game code cannot write to entities: one of the LOCKED constants in row-view.ts. */
  readonly viewsLocked?: number
  /** True for the world of a display frame, whose positions are between ticks. */
  readonly isDrawn?: boolean
  /** Holds the contents of this world's lists, texts and grids. */
  readonly blocks?: CollectionBlockStore | undefined
}

/** Lets interest management note who sees an entity begin and end. */
export interface SpawnListener {
  spawned(id: number): void
  /** The entity is still alive. */
  despawning(entity: View): void
}

interface ViewClasses {
  readonly entities: readonly ViewClass[]
  readonly input: SeatInputViewClass
  readonly held: SeatInputViewClass
}

const classesOf = new WeakMap<CompiledGame, ViewClasses>()
function viewClasses(game: CompiledGame): ViewClasses {
  let classes = classesOf.get(game)
  if (classes === undefined) {
    const entities = game.entities.map((type) => makeViewClass(type, game.up))
    const input = makeInputClass(game)
    classes = { entities, input, held: makeHeldClass(game) }
    classesOf.set(game, classes)
  }
  return classes
}

export class World implements TableHost {
  readonly game: CompiledGame
  readonly ints: Int32Array
  readonly floats: Float32Array
  readonly tables: readonly Table[]
  /** The world as game code gets it. A grid's name leads to the grid, and not to the table of its chunks. */
  readonly byName: Readonly<Record<string, Table>>
  readonly strict: boolean
  readonly hidesServerFields: boolean
  viewsLocked: number
  /** @internal */
  readonly isDrawn: boolean | undefined
  wake: (() => void) | undefined
  readonly lastSeat: number
  readonly blocks: CollectionBlockStore | undefined
  clamping = false
  /** The level of the room, for the game's code that runs on this world. */
  level: object | undefined
  /** The revision of the physics that moves this world's bodies and walkers. */
  physicsRevision: number
  /** True if the entities that steps spawn get their ids by `mixKey`. */
  mixesKeys: boolean | undefined
  /** @internal Set in a room with interest management. */
  opaqueIds: OpaqueIds | undefined
  /** In a game with bodies: how often `ints` was replaced, as by a snapshot. */
  loads = 0
  settles = 0
  /** @internal */
  pressesRead = 0
  /** @internal */
  observer: WorldObserver | undefined
  /** @internal Called before an event, a command, a secret draw, a step's spawn or despawn, and a write to an owner, a grid or a `WATCHED` entity. */
  onEffect: ((written?: RowView) => void) | undefined
  /** @internal Called before the rules write a field, and before a step writes one of a despawned or `OBSERVED` entity. It may throw. */
  onFieldWrite: ((view: RowView, place: string) => void) | undefined
  /** @internal Set in the world of a server's room, and while a client tries the values of an input. */
  undo: WorldUndo | undefined
  /** @internal Set in the world of a room. */
  policy: WritePolicy | undefined
  /** @internal A server notes here where each entity ends, and a client what it must no longer draw. */
  onDespawn: ((typeIndex: number, row: number) => void) | undefined
  /** @internal Set in the world of a room with interest management. */
  declare witness: SpawnListener | undefined
  /** @internal Set in the world of a room that runs late inputs. */
  declare sweep: PathSweep | undefined
  /** @internal Set in the simulated worlds of rooms and players. */
  releases: Releases | undefined
  /** @internal Set in the world of a server's room, if its game has timers. */
  declare timerReads: TimerReads | undefined
  /**
   * @internal A timer's end up to this tick lasts only one tick, and gets no mark. That is the rule of the previous
   * release, so it is set only in replicas of its files, and in clients of its servers.
   */
  instantEndsUntil: number | undefined
  misused: string | undefined
  hasPlatforms: boolean | undefined
  /** @internal Tells `interpolate` when the entities were spawned and despawned that it writes to this world. */
  lifetimes: Lifetimes | undefined
  /** @internal Set in the world of a server's `ctx.seenBy`, where a table may be empty until this is called for it. */
  rewindTable: ((index: number) => void) | undefined
  readonly #settled: Int32Array
  readonly #dirty: Uint8Array
  /** @internal What steps and motions get, by seat. A client replaces those of seats whose inputs it lacks. */
  readonly inputViews: PlayerInputView[] = []
  /** @internal */
  readonly heldViews: PlayerInputView[] = []

  constructor(game: CompiledGame, options: WorldOptions = {}) {
    this.game = game
    this.physicsRevision = revisionOf(game)
    const { ints, floats } = makeMemory(game.worldInts)
    this.ints = ints
    this.floats = floats
    this.strict = options.strict ?? false
    this.hidesServerFields = options.hidesServerFields ?? false
    this.viewsLocked = options.viewsLocked ?? UNLOCKED
    this.isDrawn = options.isDrawn
    this.lastSeat = game.maxPlayers
    this.blocks = options.blocks
    this.#settled = new Int32Array(game.entities.length)
    this.#dirty = new Uint8Array(game.entities.length)
    const classes = viewClasses(game)
    this.tables = game.entities.map((entity, index) => new Table(this, entity, classes.entities[index] as ViewClass))
    this.byName = Object.fromEntries(
      this.tables.map((table) => [table.type.name, (table.type.grid?.view(this, table) ?? table) as Table]),
    )
    for (let seat = 0; seat <= game.maxPlayers; seat++) {
      this.inputViews.push(new classes.input(this, seat))
      this.heldViews.push(new classes.held(this, seat))
      this.setNeutral(seat)
    }
    this.ints[HEADER_NEXT_ID] = 1
  }

  /** @internal Undefined unless entities may ride a mesh's platforms. */
  get riders(): Riders | undefined {
    return this.game.platformRefs?.ridersIn(this)
  }

  get tick(): number {
    return this.ints[HEADER_TICK] ?? 0
  }
  set tick(tick: number) {
    this.ints[HEADER_TICK] = tick
  }

  /** The seed of the public random numbers, which clients can compute, too. */
  get seed(): number {
    return this.ints[HEADER_SEED] ?? 0
  }

  table(index: number): Table {
    const table = this.tables[index]
    if (table === undefined) {
      throw usageError(
        'BAD_ARGUMENT',
        `table(${index})`,
        FULL_TEXTS && [`there is no entity type ${index}.`, 'Use an index of game.entities.'],
      )
    }
    return table
  }

  inputView(seat: number): PlayerInputView {
    return this.inputViews[seat] ?? (this.inputViews[0] as PlayerInputView)
  }
  heldView(seat: number): PlayerInputView {
    return this.heldViews[seat] ?? (this.heldViews[0] as PlayerInputView)
  }
  usePressed(pressed: Int32Array): void {
    for (const view of this.inputViews) view._pressed = pressed
  }

  setNeutral(seat: number): void {
    const { levels } = this.game
    for (let n = 0; n < levels.length; n++)
      this.ints[heldInputOffset(this.game, n) + seat] = levels[n]?.field.initial ?? 0
  }

  settledCount(typeIndex: number): number {
    return this.#settled[typeIndex] ?? 0
  }

  /** Returns an unused id below FIRST_KEYED_ID. */
  takeId(typeIndex = 0, owner = 0): number {
    if (!phase.isInSteps) this.undo?.takingId()
    if (this.opaqueIds?.draw !== undefined) return this.opaqueIds.draw(typeIndex, owner)
    for (;;) {
      const id = this.ints[HEADER_NEXT_ID] ?? 1
      this.ints[HEADER_NEXT_ID] = id + 1 >= FIRST_KEYED_ID ? 1 : id + 1
      if (!this.has(id)) return id
    }
  }

  /** True if an entity has this id, even if it was despawned in this tick. */
  has(id: number): boolean {
    for (let index = 0; index < this.tables.length; index++) {
      if ((this.tables[index] as Table).rowOf(id) >= 0) return true
    }
    return false
  }

  /** The entity with this id, of any type, unless it was despawned. */
  find(id: number): View | undefined {
    if (id === 0) return undefined
    for (let index = 0; index < this.tables.length; index++) {
      const table = this.tables[index] as Table
      const view = table.get(id)
      if (view !== undefined) return table.type.grid !== undefined ? undefined : view
    }
    return undefined
  }

  /**
   * Adds an entity with its initial values. If there are already `max` entities of this type, nothing is spawned: the
   * returned object belongs to no entity. Entities that were despawned in this tick still count. A room refuses such a
   * spawn before it gets here, but predictions and replays of older recordings do not.
   */
  spawn(typeIndex: number, id: number, owner: number): View {
    const table = this.table(typeIndex)
    const { type } = table
    const seat = checkedSeat(this, owner, `${type.name}.owner`)
    const row = table.count
    if (!phase.isInSteps) this.undo?.spawning(typeIndex, row)
    if (row < type.max) this.ints[HEADER_COUNTS + typeIndex] = row + 1
    return this.#spawnAt(table, row, id, seat)
  }

  /**
   * Like `spawn`, but in a full table, the new entity takes the place of an entity that was despawned in this tick. Only for
   * the game's server code, whose changes are recorded, and not computed again.
   */
  spawnByRules(typeIndex: number, id: number, owner: number): View {
    const table = this.table(typeIndex)
    const row = table.count < table.type.max ? -1 : despawnedRow(table)
    if (row < 0) return this.spawn(typeIndex, id, owner)
    const seat = checkedSeat(this, owner, `${table.type.name}.owner`)
    this.seal()
    this.undo?.spawning(typeIndex, row)
    table.reuseRow(row)
    this.#settled[typeIndex] = Math.min(row, this.settledCount(typeIndex))
    return this.#spawnAt(table, row, id, seat)
  }

  #spawnAt(table: Table, row: number, id: number, seat: number): View {
    this.#dirty[table.type.index] = 1
    clearRow(this.ints, table.type, row, id, seat)
    table.places?.moved(row)
    this.witness?.spawned(id)
    const view = table.viewAt(row)
    view.locked = Math.min(UNLOCKED, this.viewsLocked)
    return view
  }

  /**
   * Sets several fields. Unknown names throw, except in the steps of production. `values` may be another
   * entity, or a copy of an entity.
   */
  assign(view: View, values: Values): void {
    const { type } = this.byName[view.type] as Table
    const target = view as unknown as Record<string, unknown>
    if (isGuarded(this, type.name)) checkNames(type, values, this.game)
    for (let i = 0; i < type.fields.length; i++) {
      const { name, field } = type.fields[i] as CompiledField
      if (this.hidesServerFields && field.visibility === 'server') continue
      const value = values[name]
      if (value !== undefined) target[name] = value
    }
  }

  /** @internal Completes a spawn of game code. The entity exists even if a wrong value throws. */
  initialize(view: View, values: Values): View {
    try {
      this.assign(view, values)
    } finally {
      this.observer?.spawned(view, values)
    }
    return view
  }

  /** Marks an entity as despawned. The next `settle` removes its row. */
  despawn(view: View): void {
    const table = this.byName[view.type]
    if (table === undefined || view.ints !== this.ints) return
    const at = table.type.base + COLUMN_FLAGS * table.type.rows + view.row
    const wasAlive = view.alive
    noteWrite(view)
    if (wasAlive) this.witness?.despawning(view)
    this.ints[at] = (this.ints[at] ?? 0) | FLAG_DEAD
    this.#dirty[table.type.index] = 1
    if (this.policy) view.locked = DESPAWNED
    if (wasAlive) this.onDespawn?.(table.type.index, view.row)
    this.observer?.lost(view, view.owner)
  }

  /** Makes the handles of changed lists, texts and grids final. Call this before you copy `ints` within a tick. */
  seal(): void {
    this.blocks?.seal()
  }

  /** Ends the changes of a tick: removes despawned entities, and sorts new ones in by id. */
  settle(): void {
    this.settles++
    invalidateSpatialIndex(this)
    this.seal()
    for (let index = 0; index < this.tables.length; index++) {
      if (this.#dirty[index] === 0) continue
      const table = this.table(index)
      const before = rememberTable(this, table)
      compactTable(table.type, this.ints)
      table.objects.follow(before, this.ints)
      table.reusedRows.length = 0
      this.#dirty[index] = 0
      this.#settled[index] = this.ints[HEADER_COUNTS + index] ?? 0
    }
    this.observer?.settled()
  }

  /** Copies the whole world into a snapshot of `game.worldInts` integers. Call `settle` first. */
  save(into: Int32Array): void {
    into.set(this.ints)
  }

  load(snapshot: Int32Array): void {
    for (let index = 0; index < this.tables.length; index++)
      this.tables[index]?.objects.follow(this.ints, snapshot, this.settledCount(index))
    copyWorld(this.game, snapshot, this.ints)
    this.adopt()
    this.observer?.loaded()
  }

  /**
   * Points each entity object, which game code may keep, from its entity's row in `old` to the row in `now`. Call this
   * after writing to `ints` directly. Otherwise a kept object shows the entity that now has its old row.
   */
  follow(old: Int32Array, now = this.ints): void {
    for (let index = 0; index < this.tables.length; index++) this.tables[index]?.objects.follow(old, now)
  }

  /** Call this when the room has ended. The entities that game code has kept are then no longer `alive`. */
  end(): void {
    this.follow(this.ints, new Int32Array(0))
  }

  /** Call this after writing to `ints` directly. Entities must be sorted by id, and none despawned. */
  adopt(): void {
    this.settles++
    this.loads++
    invalidateSpatialIndex(this)
    for (let index = 0; index < this.tables.length; index++) {
      this.#settled[index] = this.ints[HEADER_COUNTS + index] ?? 0
      this.#dirty[index] = 0
    }
  }

  /** A 32-bit hash of the whole state. Call `settle` first, so that equal worlds have equal hashes. */
  hash(): number {
    return hashInts(this.blocks?.withHashes(this.ints) ?? this.ints, 0, this.ints.length, 0)
  }
}

/** Call this after writing positions to `ints` directly. The next query builds its spatial index again. */
export function invalidateSpatialIndex({ tables }: World): void {
  for (let index = 0; index < tables.length; index++) tables[index]?.places?.discard()
}

function clearRow(ints: Int32Array, type: CompiledEntity, row: number, id: number, owner: number): void {
  ints[type.base + COLUMN_ID * type.rows + row] = id
  ints[type.base + COLUMN_OWNER * type.rows + row] = owner
  ints[type.base + COLUMN_FLAGS * type.rows + row] = 0
  for (let i = 0; i < type.fields.length; i++) {
    const compiled = type.fields[i]
    if (compiled !== undefined) ints[compiled.offset + row] = compiled.field.initial
  }
}

function hasField({ fields }: CompiledEntity, name: string): boolean {
  for (let i = 0; i < fields.length; i++) if (fields[i]?.name === name) return true
  return false
}

/** A copy of an entity may also have what every entity has, and the fields of its own type. */
function checkNames(type: CompiledEntity, values: Values, game: CompiledGame): void {
  for (const name in values) {
    if (name === 'owner' || hasField(type, name) || !hasOwn(values, name)) continue
    const source = game.entities.find((one) => one.name === values.type)
    const isCopy = source !== undefined || typeof values.alive === 'boolean'
    if (isCopy && (['id', 'type', 'alive', 'asleep'].includes(name) || (source && hasField(source, name)))) continue
    throw usageError(
      'BAD_ARGUMENT',
      `${type.name}.${name}`,
      FULL_TEXTS && [
        `${type.name} has no field "${name}".`,
        `Declare it, or leave it out. Its fields: ${type.fields.map((field) => field.name).join(', ')}.`,
      ],
    )
  }
}

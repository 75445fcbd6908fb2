/** What the core knows of `parentRef`. The field brings the code in shared/src/attachments, so other games load none of it. */

/** Which entities of a world are attached to which. An entity's index counts through all tables, by their `max`. */
export interface Hierarchy {
  /** The first `count` entries are the entities that have a parent. A parent comes before its children. */
  readonly children: Int32Array
  readonly count: number
  /** By an entity's index: the index of its parent, or -1. */
  readonly parents: Int32Array
  /** By an entity's index: 1 if it has a parent or a child. */
  readonly isLinked: Uint8Array
  ownerAt(at: number): number
  idAt(at: number): number
  indexOf(entity: object): number
  /** The seat that steers or owns the entity, or else its nearest such ancestor; 0 if there is none. */
  holderAt(at: number): number
}

/** Moves the children of one simulation with their parents. */
export interface Propagator {
  /** Calls `stepRows` for the entities that have no parent, then `stepBodies`, then `stepRows` for the children. */
  step(stepRows: (type: number, from: number, to: number) => void, stepBodies: () => void): void
  /** Call this after game code has run. */
  carry(): void
}

/** A `platformRef`. It brings the code for riders, so other games load none of it. */
export interface PlatformField {
  compileRefs(entities: readonly object[]): PlatformRefs
}

/** The `platformRef` fields of a game. */
export interface PlatformRefs {
  /** The name of the field, by that of its entity type. */
  readonly fields: Readonly<Record<string, string>>
  /** The platforms that the field of this type counts. Undefined until the world has its level. */
  platformsOf(world: object, type: number): readonly object[] | undefined
  /** Undefined if the world's level has no platforms. */
  ridersIn(world: object): Riders | undefined
}

/** Moves walkers that are drawn in the past with their platforms, which are drawn in the present. */
export interface Riders {
  draw(display: object): void
  /** True if the entities of this type may ride. */
  carries(type: number): boolean
  /** Does the same for lag compensation, if the client in `seat` draws them so. */
  rewind(seen: object, frame: object, inputs: object): void
  /** Moves all riders from the moment of a view stamp to `tick`. Returns true if there are any. `supports` gets each one's platform, from 1, at its type's `base` plus its row. */
  carryAll(seen: object, stamp: Int32Array, tick: number, supports?: Int32Array): boolean
}

/** A `NearDrawing`. */
interface Drawing {
  draw(world: object, frame: object, next: Int32Array): void
  shownTickOf(seat: number, values: Readonly<Record<string, unknown>>): number
}

export interface Attachments {
  linksOf(world: object): Hierarchy
  /** Also makes `context.seenBy` put children on their parents. */
  carrierFor(simulation: object): Propagator
  /** Returns what puts the children of a display frame on their parents, after `near` has drawn the bodies. */
  screenFor(display: object, near: Drawing | undefined): Drawing
  hasParent(type: object, ints: Int32Array, row: number): boolean
  /** The id of a row's parent, or 0. Unlike `linksOf`, this includes changes since the world settled. */
  parentIdAt(type: object, ints: Int32Array, row: number): number
  /** The seat whose inputs an entity gets: that of the child that steers it, or else its owner. */
  seatOf(entity: object): number
  /** True if the screen of `seat` draws the entity in the present. */
  isAhead(entity: object, seat: number, present: object): boolean
  /** True if the client of `seat` computes the entity wherever it draws it, so that its steps can grab it. */
  isWritable(entity: object, seat: number): boolean
  /** Mends the children of `out`, which was interpolated between two snapshots, or extrapolated if they are the same. */
  mixed(out: object, older: Int32Array, newer: Int32Array): void
  /** Puts the children of a view that the server has composed for `seat` on their parents. */
  putAll(world: object, seat: number, past: Int32Array, present: Int32Array): void
  /** Lag compensation calls this before it moves bodies and riders away from the moment of playback. */
  keepPlayback(seen: object): void
}

/** Lag compensation: the world as a player's screen showed it. */

import { checkStepOptions } from '#check-options'
import { FULL_TEXTS } from '#texts'
import type { CollectionBlockStore } from '../../blocks/collection-block-store.ts'
import type { Finder, Hit, Present, RayQuery, TeleportCheck } from '../../collision/hit-finder.ts'
import { checkRayStop } from '../../collision/ray-obstacles.ts'
import { LOCKED_PAST } from '../../fields/row-view.ts'
import type { CompiledEntity, CompiledGame } from '../../game/compiled-game.ts'
import { copyWorld } from '../../world/copy-and-compare.ts'
import { teleportsOf } from '../../world/entity-rows.ts'
import type { View } from '../../world/entity-view.ts'
import { advanceByMotion } from '../../world/extrapolation.ts'
import { interpolate } from '../../world/interpolation.ts'
import type { Lifetimes } from '../../world/lifetimes.ts'
import { World } from '../../world/world.ts'

export type { Finder, Hit, Present, RayQuery }

export type Visit = (id: number, type: string, part?: string, teleported?: true) => void

/** The entity that casts a ray, with the ray's default origin. */
export type Shooter = { readonly id: number } & Partial<RayQuery['origin']>

export interface QueryObserver {
  /** A step has cast a 2D ray in the rewound world. Observers get the angle, so that clients need no `sin` for them. */
  cast?(from: Shooter, angle: number, query: RayQuery, hit: Hit | undefined): void
  /** The same in 3D. The direction may have any length. */
  cast3?(from: Shooter, dx: number, dy: number, dz: number, query: RayQuery, hit: Hit | undefined): void
  /** A step searches a circle or sphere in the rewound world. `found` follows for each entity in it. */
  searched?(x: number, y: number, z: number, radius: number): void
  found?(id: number, part: string | undefined): void
}

export interface SnapshotSource {
  /** @internal On a client: the spawns and despawns that came with the snapshots. */
  readonly lifetimes?: Lifetimes | undefined
  find(tick: number): Int32Array | undefined
}

export interface SeatViews {
  /** Returns the snapshots of one player's client. The next call overwrites the result. */
  of(seat: number): SnapshotSource
  /**
   * Adds the entities that interest has hidden from the client to `past`, the world that the client rendered at this
   * view stamp.
   */
  addHidden?(past: World, stamp: Int32Array): void
  /** @internal The same for one type. `has` is true if hidden entities of the type are added. */
  readonly hidden?: {
    has(type: CompiledEntity): boolean
    add(type: CompiledEntity, past: World, stamp: Int32Array): void
  }
}

/** If no new snapshot arrives, a client extrapolates the entities for at most this many ticks. */
export const MAX_EXTRAPOLATED_TICKS = 64

export const ANY_RAY: RayQuery = /* @__PURE__ */ Object.freeze({})

/**
 * Fills `out` with the world that a player's screen showed. STAMP_INTS in input-ring.ts explains `older`, `newer` and
 * `fraction`. Returns false, and leaves `out` unchanged, if one of the snapshots is no longer stored.
 */
export function worldAtStamp(
  source: SnapshotSource,
  older: number,
  newer: number,
  fraction: number,
  out: World,
): boolean {
  const a = source.find(older)
  const b = source.find(newer)
  if (a === undefined || b === undefined) return false
  if (older !== newer) {
    if (source.lifetimes) out.lifetimes = source.lifetimes
    interpolate(out.game, a, b, fraction, out)
  } else {
    copyWorld(out.game, a, out.ints)
    out.adopt()
    const ticks = Math.min(fraction, MAX_EXTRAPOLATED_TICKS)
    for (let tick = 0; tick < ticks; tick++) advanceByMotion(out, 1 / out.game.tickRate)
  }
  if (fraction > 0) out.game.attachments?.mixed(out, a, b)
  return true
}

/** Makes a world that game code can only read. */
export function makePastWorld(
  game: CompiledGame,
  strict: boolean,
  hidesServerFields: boolean,
  blocks?: CollectionBlockStore,
): World {
  return new World(game, { strict, hidesServerFields, viewsLocked: LOCKED_PAST, blocks })
}

/**
 * What `ctx.seenBy` returns: the world as a player saw it. Do not keep it: the next call of `seenBy` changes this
 * object, and the next ray changes the returned hit.
 *
 * Rays and circles find nothing in this class, which serves clients of games without hitboxes. See `SearchableWorld`.
 */
export class RewoundWorld {
  world: Readonly<Record<string, unknown>>
  moment: World
  /** The entity that `ctx.seenBy` was called with. */
  declare viewer: View
  tick = 0
  /** @internal The `SeenFrame` that `moment` shows. */
  frame: object | undefined
  /** @internal Returns one of the viewer's entities as its screen drew it. */
  drawn: (entity: View) => View
  /** @internal Undefined if the game has no hitbox. */
  finder: Finder | undefined
  readonly #live: World

  constructor(moment: World, live: World, drawn: (entity: View) => View) {
    this.drawn = drawn
    this.#live = live
    this.moment = moment
    this.world = moment.byName
  }

  show(moment: World): void {
    this.moment = moment
    this.world = moment.byName
  }

  get self(): View {
    return this.drawn(this.viewer)
  }

  hasTeleported(id: number): boolean {
    const now = this.#live.find(id)
    const table = now && this.moment.byName[now.type]
    if (table === undefined) return false
    this.moment.rewindTable?.(table.type.index)
    const row = table.rowOf(id)
    return row >= 0 && this.teleportedSince(table.type.index, id, this.moment.ints, row)
  }

  protected readonly teleportedSince: TeleportCheck = (typeIndex, id, ints, row) => {
    const table = this.#live.table(typeIndex)
    const now = table.rowOf(id)
    return now >= 0 && teleportsOf(table.type, this.#live.ints, now) !== teleportsOf(table.type, ints, row)
  }

  /** Where a ray from this entity starts. The screen of one player says nothing about where another one shoots from. */
  originOf(from: View): View {
    return from.owner === this.viewer?.owner ? this.drawn(from) : from
  }

  raycast(_from: View, _angle: number, query: RayQuery = ANY_RAY): Hit | undefined {
    if (FULL_TEXTS) checkRay(this.moment, query, 2, false)
    return undefined
  }

  raycast3(_from: View, _dx: number, _dy: number, _dz: number, query: RayQuery = ANY_RAY): Hit | undefined {
    if (FULL_TEXTS) checkRay(this.moment, query, 3, false)
    return undefined
  }

  within(_x: number, _y: number, _radius: number, _visit: Visit, _z?: number): void {}
}

export function checkRay(moment: World, query: RayQuery, dimensions: 2 | 3, hasHitboxes: boolean): void {
  if (moment.strict) checkStepOptions('ctx.raycast', query)
  checkRayStop(query.stopAt, dimensions, hasHitboxes)
}

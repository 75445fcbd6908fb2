/**
 * A client renders moving platforms at predicted time, but interpolates remote players. This code shifts each remote
 * player on or above a platform by the platform's movement between those times. Lag compensation does the same.
 */

import { PlatformRiderPoses, type Ride, type RiderType } from '../attachments/platform-rider-poses.ts'
import type { AttachmentDisplay } from '../attachments/render-frame-api.ts'
import { RowView } from '../fields/row-view.ts'
import type { Riders } from '../game/attachments.ts'
import { COLUMN_ID, type CompiledEntity, type CompiledField } from '../game/compiled-game.ts'
import { WALK_REVISION } from '../game/physics.ts'
import type { SeenFrame } from '../sim/lag-compensation/seen-frame.ts'
import type { TickInputs } from '../sim/tick-inputs.ts'
import { FRACTION_ONE } from '../world/interpolation.ts'
import { invalidateSpatialIndex, type Table, type View, World } from '../world/world.ts'
import type { CollisionMesh } from './collision-mesh.ts'
import { onPath } from './level-mesh.ts'
import { LENGTH, ray, shortenRay } from './mesh-raycast.ts'
import type { SubMeshCollider } from './sub-mesh-collider.ts'

/** A rider stays with its platform during a jump of this many of its heights. */
const JUMP = 2
/** Rays go down at the middle of a rider, and at four points of its rim. */
const RIM = [0, 0, 1, 0, -1, 0, 0, 1, 0, -1]

/** The two snapshots between which a screen shows others, and how far between them. */
const stamp = /* @__PURE__ */ new Float64Array(3)
const shift = /* @__PURE__ */ new Float64Array(3)

interface WalkerType extends RiderType {
  readonly axes: readonly CompiledField[]
  hasWalked: boolean
  /** Up to edition 3, these are what `walk` was last given for this type, or else for any. */
  solid: CollisionMesh
  radius: number
  height: number
}

/** Call this whenever something walks in a mesh with platforms. It does nothing for an object that is no entity. */
export function noteRider(
  walker: object,
  solid: CollisionMesh,
  size: { readonly radius: number; readonly height: number },
): void {
  if (!(walker instanceof RowView && walker.world instanceof World)) return
  const { world } = walker
  // The server may be of an earlier release, which judges riders in the past.
  if (world.physicsRevision < WALK_REVISION || !world.game.defaults.drawsCarried) return
  world.riders ??= new PlatformRiders(world, solid)
  if (world.riders instanceof PlatformRiders) world.riders.note(walker as View, solid, size)
}

class PlatformRiders implements Riders {
  readonly #world: World
  /** Indexed by entity type. A client does not step every character, so it finds character types by their `groundedFlag`. */
  readonly #types: readonly (WalkerType | undefined)[]
  readonly #largest = { radius: 0, height: 0, isOfPlayer: false }
  #drawn: RenderedCharacters | undefined

  constructor(world: World, solid: CollisionMesh) {
    this.#world = world
    this.#types = world.game.entities.map((type) => walkerTypeOf(type, solid))
  }

  note(walker: View, solid: CollisionMesh, size: { readonly radius: number; readonly height: number }): void {
    const { type } = this.#world.byName[walker.type] as Table
    const isShared = this.#world.game.defaults.rewindsPredicted
    if (isShared && !this.#measure(walker, size)) return
    for (let index = 0; index < this.#types.length; index++) {
      const known = this.#types[index]
      if (known === undefined || (!isShared && known.hasWalked && index !== type.index)) continue
      known.hasWalked = index === type.index
      known.solid = solid
      known.radius = (isShared ? this.#largest : size).radius
      known.height = (isShared ? this.#largest : size).height
    }
  }

  /**
   * A client may walk only its own character, and the server walks all. Both must find the same riders, so the largest
   * size of a player's character counts for every type. Returns false if this walker does not count.
   */
  #measure({ owner }: View, size: { readonly radius: number; readonly height: number }): boolean {
    const largest = this.#largest
    if (owner === 0 && largest.isOfPlayer) return false
    if (owner !== 0 && !largest.isOfPlayer) largest.radius = largest.height = 0
    largest.isOfPlayer = owner !== 0
    largest.radius = Math.max(largest.radius, size.radius)
    largest.height = Math.max(largest.height, size.height)
    return true
  }

  draw(display: AttachmentDisplay): void {
    this.#drawn ??= new RenderedCharacters(display)
    this.#drawn.draw(this.#types)
  }

  /** Earlier releases left riders in the past, so replays do. New journals have the result of a tick that moves one. */
  rewind(seen: World, frame: SeenFrame, inputs: TickInputs): void {
    if (inputs.isReplayed || inputs.drawsPast?.[frame.seat] === 1 || seen.game.predict === 'all') return
    if (this.carryAll(seen, frame.stamp, frame.presentTick)) inputs.isRepeatable = false
  }

  carries(type: number): boolean {
    return this.#types[type] !== undefined
  }

  carryAll(seen: World, viewStamp: Int32Array, tick: number, supports?: Int32Array): boolean {
    let hasRiders = false
    stamp.set(viewStamp)
    for (let index = 0; index < this.#types.length; index++) {
      const walker = this.#types[index]
      for (let row = 0; walker !== undefined && row < seen.table(index).count; row++) {
        const below = platformBelow(walker, seen, row)
        if (supports !== undefined) supports[walker.type.base + row] = below + 1
        if (below < 0) continue
        carry(walker, walker.solid.platforms[below] as SubMeshCollider, seen, row, tick)
        hasRiders = true
      }
    }
    invalidateSpatialIndex(seen)
    return hasRiders
  }
}

/** A support is the number of a platform, from 1. Only walkers on timeline 0, the past, have one. */
class RenderedCharacters implements Ride {
  support = 0
  timeline = 0
  readonly snaps = false
  readonly #display: AttachmentDisplay
  readonly #riders: PlatformRiderPoses
  /** The walker that is being drawn, with its rows in the frame and in the past. */
  #walker: WalkerType | undefined
  #row = 0
  #pastRow = 0

  constructor(display: AttachmentDisplay) {
    this.#display = display
    this.#riders = new PlatformRiderPoses(display)
  }

  draw(types: readonly (WalkerType | undefined)[]): void {
    const { screen, prediction, playback } = this.#display
    const { world, past, present, leaving } = screen
    setStamp(playback.stamp.older, playback.stamp.newer, playback.stamp.fraction)
    this.#riders.begin()
    for (let index = 0; index < types.length; index++) {
      const walker = types[index]
      const { type, count } = world.table(index)
      this.#walker = walker
      for (let row = 0; walker !== undefined && row < count; row++) {
        const id = world.ints[type.base + COLUMN_ID * type.rows + row] ?? 0
        const view = present.table(index).get(id)
        this.#row = row
        this.#pastRow = past.table(index).rowOf(id)
        const isAhead = (view !== undefined && prediction.predicts(view, present)) || leaving?.entities.has(id)
        this.timeline = isAhead || this.#pastRow < 0 ? 1 : 0
        this.support = this.timeline === 0 ? platformBelow(walker, past, this.#pastRow) + 1 : 0
        this.#riders.draw(walker, row, this)
      }
    }
  }

  placeOn(support: number, asBefore: boolean): boolean {
    const { world, past } = this.#display.screen
    const walker = this.#walker
    const platform = walker?.solid.platforms[support - 1]
    if (asBefore || walker === undefined || platform === undefined) return false
    for (let axis = 0; axis < 3; axis++) {
      const { offset } = walker.axes[axis] as CompiledField
      world.ints[offset + this.#row] = past.ints[offset + this.#pastRow] as number
    }
    carry(walker, platform, world, this.#row, this.#display.drawnTick)
    return true
  }
}

/** Moves a walker with a platform, from the time in `stamp` to `tick`. */
function carry(walker: WalkerType, platform: SubMeshCollider, { ints, game }: World, row: number, tick: number): void {
  const older = stamp[0] as number
  const share = older === stamp[1] ? 0 : (stamp[2] as number) / FRACTION_ONE
  shift.fill(0)
  addOffset(platform, tick / game.tickRate, 1)
  // The walker was interpolated between two snapshots, so its platform must be, too.
  addOffset(platform, (older === stamp[1] ? shownTick() : older) / game.tickRate, share - 1)
  addOffset(platform, (stamp[1] as number) / game.tickRate, -share)
  for (let axis = 0; axis < 3; axis++) {
    const { field, offset } = walker.axes[axis] as CompiledField
    const raw = (ints[offset + row] ?? 0) + Math.round((shift[axis] as number) / field.step)
    ints[offset + row] = Math.min(field.rawMax, Math.max(field.rawMin, raw))
  }
}

/** The platform's index; -1 if the fixed triangles are nearer than any platform. */
function platformBelow({ axes, solid, radius, height }: WalkerType, { ints, game }: World, row: number): number {
  const { fixed, platforms } = solid
  let found = -1
  ray.fill(0)
  ray[4] = -1
  ray[LENGTH] = radius + JUMP * height
  onPath[3] = shownTick() / game.tickRate
  for (let part = -1; part < platforms.length; part++) {
    // A walker whose middle is above fixed ground of the same height stands on that ground.
    for (let at = 0; at < (part < 0 ? 2 : RIM.length); at += 2) {
      for (let axis = 0; axis < 3; axis++) {
        const { field, offset } = axes[axis] as CompiledField
        ray[axis] = (ints[offset + row] ?? 0) * field.step + radius * (axis === 1 ? 1 : (RIM[at + axis / 2] as number))
      }
      if (!shortenRay(platforms[part] ?? fixed)) continue
      if (part < 0) ray[LENGTH] = (ray[LENGTH] as number) - radius / 8
      else found = part
    }
  }
  return found
}

function walkerTypeOf(type: CompiledEntity, solid: CollisionMesh): WalkerType | undefined {
  const { fields } = type
  const axes = ['x', 'y', 'z'].flatMap((axis) =>
    fields.filter(({ name, field }) => name === axis && field.kind === 'fixed'),
  )
  const canWalk = axes.length === 3 && type.grounded !== undefined
  const sliding = axes.filter(({ field }) => field.smooth)
  return canWalk ? { type, sliding, axes, hasWalked: false, solid, radius: 0.5, height: 0.5 } : undefined
}

function setStamp(older: number, newer: number, fraction: number): void {
  stamp[0] = older
  stamp[1] = newer
  stamp[2] = fraction
}

/** Beyond the newest snapshot, both ticks of a stamp are the same, and its fraction counts whole ticks. */
function shownTick(): number {
  const older = stamp[0] as number
  return older + (((stamp[1] as number) - older || FRACTION_ONE) * (stamp[2] as number)) / FRACTION_ONE
}

function addOffset(platform: SubMeshCollider, seconds: number, weight: number): void {
  onPath[3] = seconds
  platform.place()
  shift[0] = (shift[0] as number) + weight * platform.x
  shift[1] = (shift[1] as number) + weight * platform.y
  shift[2] = (shift[2] as number) + weight * platform.z
}

/** Without a `platformRef`, editions 2 to 4 find a character's platform with rays, by a size that `walk` was given. */

import { slidesOnSupport } from '../../attachments/platform-rider-poses.ts'
import { RowView } from '../../fields/row-view.ts'
import type { CompiledEntity, CompiledField } from '../../game/compiled-game.ts'
import { WALK_REVISION } from '../../game/physics.ts'
import { type Table, type View, World } from '../../world/world.ts'
import type { CollisionMesh } from '../collision-mesh.ts'
import { onPath } from '../level-mesh.ts'
import { LENGTH, ray, shortenRay } from '../mesh-raycast.ts'
import { PlatformRiders, shownTick, type WalkerType } from '../platform-riders.ts'

/** A rider stays with its platform during a jump of this many of its heights. */
const JUMP = 2
/** Rays go down at the middle of a rider, and at four points of its rim. */
const RIM = [0, 0, 1, 0, -1, 0, 0, 1, 0, -1]

/** Call this whenever something walks in a mesh with platforms. It does nothing for an object that is no entity. */
export function guessRiders(
  walker: object,
  solid: CollisionMesh,
  size: { readonly radius: number; readonly height: number },
): void {
  if (!(walker instanceof RowView && walker.world instanceof World)) return
  const { world } = walker
  const { defaults, platformRefs } = world.game
  if (defaults.declaresRiders || platformRefs !== undefined) return
  // The server may be of an earlier release, which judges riders in the past.
  if (world.physicsRevision < WALK_REVISION || !defaults.drawsCarried) return
  world.guessedRiders ??= new GuessedRiders(world, solid)
  if (world.guessedRiders instanceof GuessedRiders) world.guessedRiders.note(walker as View, solid, size)
}

class GuessedRiders extends PlatformRiders {
  readonly #world: World
  /** Indexed by entity type. A client does not step every character, so it finds character types by their `groundedFlag`. */
  readonly #types: readonly (GuessedWalkerType | undefined)[]
  readonly #largest = { radius: 0, height: 0, isOfPlayer: false }

  constructor(world: World, solid: CollisionMesh) {
    const types = world.game.entities.map((type) => walkerTypeOf(type, solid))
    super(types)
    this.#world = world
    this.#types = types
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
}

class GuessedWalkerType implements WalkerType {
  readonly type: CompiledEntity
  readonly axes: readonly CompiledField[]
  readonly sliding: readonly CompiledField[]
  hasWalked = false
  /** Up to edition 3, these are what `walk` was last given for this type, or else for any. */
  solid: CollisionMesh
  radius = 0.5
  height = 0.5

  constructor(type: CompiledEntity, axes: readonly CompiledField[], solid: CollisionMesh) {
    this.type = type
    this.axes = axes
    this.sliding = axes.filter((axis) => slidesOnSupport(type, axis))
    this.solid = solid
  }

  get platforms(): CollisionMesh['platforms'] {
    return this.solid.platforms
  }

  supportOf(world: World, row: number): number {
    return platformBelow(this, world, row) + 1
  }
}

/** The platform's index; -1 if the fixed triangles are nearer than any platform. */
function platformBelow({ axes, solid, radius, height }: GuessedWalkerType, { ints, game }: World, row: number): number {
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

function walkerTypeOf(type: CompiledEntity, solid: CollisionMesh): GuessedWalkerType | undefined {
  const axes = ['x', 'y', 'z'].flatMap((axis) =>
    type.fields.filter(({ name, field }) => name === axis && field.kind === 'fixed'),
  )
  return axes.length === 3 && type.grounded !== undefined ? new GuessedWalkerType(type, axes, solid) : undefined
}

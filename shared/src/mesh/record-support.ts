/** Writes the result of a character's move to its `platformRef`. */

import { FULL_TEXTS } from '#texts'
import { NetError } from '../errors/error.ts'
import { RowView } from '../fields/row-view.ts'
import { type Table, type View, World } from '../world/world.ts'
import { type CharacterController, IN_AIR } from './character-controller.ts'
import type { CollisionMesh } from './collision-mesh.ts'
import { onPath } from './level-mesh.ts'

/** The largest value of a `platformRef`. */
export const MAX_PLATFORMS = 0xffff

/** In the air, a walker keeps its platform, so that a jump is drawn relative to it. Does nothing without the field. */
export function recordSupport(walker: object, moved: CharacterController, solid: CollisionMesh): void {
  if (!(walker instanceof RowView && walker.world instanceof World)) return
  const view = walker as View & Record<string, unknown>
  const name = walker.world.game.platformRefs?.fields[view.type]
  if (name === undefined) return
  if (FULL_TEXTS && walker.world.strict) checkPlatforms(walker.world, view, name, solid)
  if (moved.support !== IN_AIR) view[name] = moved.support
  else if (view[name] !== 0 && hasFallenPast(moved, solid, view[name] as number)) view[name] = 0
}

function hasFallenPast(moved: CharacterController, { platforms }: CollisionMesh, support: number): boolean {
  const platform = platforms[support - 1]
  if (platform === undefined) return true
  onPath[3] = moved.tick * moved.dt
  platform.place()
  return moved.y + moved.shape.height < (platform.tree.boxes[1] as number) + platform.y
}

/** Clients that never step this entity find its platform by the field's mesh, so that must be the one in which it walks. */
function checkPlatforms(world: World, { type }: View, name: string, { platforms, platformData }: CollisionMesh): void {
  if (platforms.length > MAX_PLATFORMS)
    throw new NetError(
      'BAD_ARGUMENT',
      `walk: the mesh has ${platforms.length} platforms, but a platformRef counts only to ${MAX_PLATFORMS}.`,
      'Join platforms that share a path.',
    )
  const declared = world.game.platformRefs?.platformsOf(world, (world.byName[type] as Table).type.index)
  if (platforms.length === 0 || declared === undefined || declared === platformData) return
  throw new NetError(
    'BAD_ARGUMENT',
    `walk: the platforms of this mesh are not those of the platformRef ${type}.${name}, which looks in the room's level by default.`,
    'Give it a function that returns the same mesh, as in platformRef((level) => level.mesh).',
  )
}

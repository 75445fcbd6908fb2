/** Checks the entities that the game's server code passes to its room. */
import { NetError } from '@tickmesh/shared'
import { type CompiledEntity, LOCKED_GONE, type View, type World } from '@tickmesh/shared/internal'

/** Returns the type of an entity that was passed to `call`. Throws if it is gone, a copy, or of another room. */
export function typeOfLive(world: World, entity: View | undefined, call: string): CompiledEntity {
  const table = entity?.world === world && entity.locked !== LOCKED_GONE ? world.byName[entity.type] : undefined
  if (table !== undefined) return table.type
  throw new NetError(
    'BAD_ARGUMENT',
    `${call} needs an entity of this room and this tick.`,
    'Check `alive` of an entity that you have kept. If you have only a copy, get the entity from `room.find(id)`.',
  )
}

/** Throws for a copy of an entity, and for an entity of another room. */
export function checkOwnEntity(world: World, entity: View, call: string): void {
  if (entity.world === world) return
  throw new NetError(
    'BAD_ARGUMENT',
    `${call} got ${entity.world === undefined ? 'a copy of an entity' : 'an entity of another room'}.`,
    'Keep the `id` of the entity, and get the entity from `room.find(id)`.',
  )
}

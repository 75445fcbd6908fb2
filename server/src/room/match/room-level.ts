/** How the rules set and read their room's level. */
import { NetError } from '@tickmesh/shared'
import { useLevel } from '@tickmesh/shared/internal'
import { takeLevel } from './level-packing.ts'
import type { Match } from './match.ts'

export function setLevel({ game, sim, tick }: Match, data: unknown): void {
  if (game.level === undefined)
    throw new NetError(
      'BAD_STATE',
      `room.setLevel was called, but the game "${game.id}" declares no level.`,
      'Add `level: level<YourType>()` to defineGame.',
    )
  if (sim.world.level !== undefined || tick > 0)
    throw new NetError(
      'BAD_STATE',
      'room.setLevel was called, but the room has its level already.',
      'Call it once, in onCreate. For the next map, let the players join a new room.',
    )
  useLevel(sim.world, takeLevel(game.level, data))
}

/** Undefined if the game declares no level. Throws if the game declares a level, but the rules have not set it. */
export function levelOf({ game, sim }: Match): unknown {
  if (game.level === undefined || sim.world.level !== undefined) return sim.world.level
  throw new NetError(
    'BAD_STATE',
    `the game "${game.id}" declares a level, but the room has none.`,
    'Call room.setLevel(…) in rules.onCreate, before you read room.level. If you load the level, await it there.',
  )
}

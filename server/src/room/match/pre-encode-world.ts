/**
 * Packs the level and the lists, texts and grids of a new room, which remember the result. Otherwise the first snapshot,
 * standby or recording would pack all of them within one tick.
 */
import { type IncrementalWork, packBlocks } from '@tickmesh/shared/internal'
import { packTaken } from './level-packing.ts'
import type { Match } from './match.ts'

export function* preEncodeWorld({ game, sim: { world } }: Match): IncrementalWork {
  if (game.level && world.level) yield* packTaken(game.level, world.level)
  world.seal()
  yield* packBlocks(world, world.ints)
}

/** Gives a match its level, and finds the packed form again. */

import type { PackedLevel } from '../level/level-codec.ts'
import type { World } from './world.ts'

/** Builds the level's scenery now, so that a mistake in it throws here, and no tick has to wait for it. */
export function useLevel(world: World, level: object): void {
  world.game.physics?.prepare(level)
  world.level = level
}

/** Undefined if the game has no level, or if the rules have not set it yet. */
export function packedLevelOf({ game, level }: Pick<World, 'game' | 'level'>): PackedLevel | undefined {
  return level === undefined ? undefined : game.level?.pack(level)
}

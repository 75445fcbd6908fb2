/** Finds the variant of a game with which to replay a recording. */
import { stopShowingFields } from '../../fields/enumerable-fields.ts'
import type { CompiledGame } from '../../game/compiled-game.ts'
import { World } from '../../world/world.ts'
import { VERSION_WITHOUT_IDLE } from '../format.ts'
import { type Journal, recordAt, versionOf } from '../open-journal.ts'
import { Replica } from '../replica.ts'
import { bestVariant, variantsOf } from './former-variants.ts'

const found = new WeakMap<Journal, CompiledGame>()

/** For a file of 0.8.0 or earlier, the first call may compute the whole match, up to five times. */
export function gameAsRecorded(journal: Journal): CompiledGame {
  const variants = () =>
    variantsOf(journal.game, journal.head).map((variant) => withEntitiesAsRecorded(journal, variant))
  const game =
    found.get(journal) ?? bestVariant(variants(), (variant) => firstWrongTick(journal, variant)) ?? journal.game
  found.set(journal, game)
  return game
}

/**
 * In the releases that recorded formats 1 and 2, a copy of an entity had no fields, and steps may have computed with such
 * a copy. Restart files, which have an `epoch`, still have format 2. Lists and grids came later.
 */
export function hidesFields({ game, bytes, head }: Journal): boolean {
  return versionOf(bytes) <= VERSION_WITHOUT_IDLE && !('epoch' in head) && game.blocks === undefined
}

function withEntitiesAsRecorded(journal: Journal, variant: CompiledGame): CompiledGame {
  if (!hidesFields(journal)) return variant
  // Each game object has classes of its own, so `variant` stays as it is.
  const world = new World({ ...variant })
  for (const view of [world.inputView(0), world.heldView(0), ...world.tables.map((table) => table.viewAt(0))])
    stopShowingFields(view)
  return world.game
}

function firstWrongTick(journal: Journal, variant: CompiledGame): number | undefined {
  const replica = new Replica(variant, journal.head)
  replica.sim.world.level = journal.level
  try {
    for (const keyframe of journal.keyframes.slice(0, 1)) replica.load(recordAt(journal, keyframe))
    return journal.ticks.find((place) => !replica.apply(recordAt(journal, place)))?.tick
  } catch {
    // The replay itself reports the error, if this variant is the best.
    return replica.tick + 1
  }
}

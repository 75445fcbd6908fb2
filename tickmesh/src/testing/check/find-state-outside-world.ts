/**
 * Finds state that steps and motions keep outside the world. Each test computes the same ticks twice, from the same world
 * and with the same inputs, so a difference is certain to be a mistake.
 */
import type { CompiledGame } from '@tickmesh/shared/internal'
import type { Problem } from './problem.ts'
import { type Difference, playOn, type WorldCheckpoint } from './world-checkpoint.ts'

const USE_THE_WORLD =
  'Keep the value in a field of an entity, in a grid, or in the level (room.setLevel). Never change a variable or an object of a module that a step or motion reads.'

/**
 * Compares a simulation that has played for a while with a new simulation that starts from the same world, as a
 * newcomer's does.
 */
export function findUnsentState(game: CompiledGame, moments: readonly WorldCheckpoint[]): Problem | undefined {
  for (const moment of moments) {
    const onServer = differenceOfRollback(game, moment) ?? differenceOfNewcomer(game, moment, 'server')
    const difference = onServer ?? differenceOfNewcomer(game, moment, 'client')
    if (difference === undefined) continue
    const place =
      game.opaque === undefined
        ? 'outside the world, as in a closure or a WeakMap'
        : 'in ctx.opaque, or elsewhere outside the world'
    const who = `A player who joins late or reloads${onServer === undefined ? '' : ', or a server that takes over,'}`
    return {
      level: 'error',
      code: 'UNSENT_STATE',
      where: difference.where,
      message: `A step keeps state ${place}, which is never sent or rolled back. ${who} computes with other state: ${difference.text}.`,
      remedy:
        'Keep tiles and cells in a grid (`grids` in defineGame), and other state in fields or lists. Use ctx.opaque only for what can be computed again from these.',
    }
  }
  return undefined
}

/** Plays far ahead, and then the first ticks again. State in a closure still has what the later ticks put into it. */
function differenceOfRollback(game: CompiledGame, worldCheckpoint: WorldCheckpoint): Difference | undefined {
  const sim = worldCheckpoint.resume(game, 'server')
  const expected = playOn(sim)
  playOn(sim)
  return playOn(worldCheckpoint.resume(game, 'server')).differenceFrom(expected)
}

function differenceOfNewcomer(
  game: CompiledGame,
  worldCheckpoint: WorldCheckpoint,
  side: 'server' | 'client',
): Difference | undefined {
  const early = worldCheckpoint.resume(game, side, true)
  const late = playOn(early).resume(game, side)
  const expected = playOn(early)
  return playOn(late).differenceFrom(expected)
}

/** `page` is a copy of the game whose modules no rules have touched. */
export function findServerVariable(
  game: CompiledGame,
  page: CompiledGame,
  moments: readonly WorldCheckpoint[],
): Problem | undefined {
  if (page === game) return undefined
  for (const moment of moments) {
    const expected = playOn(moment.resume(game, 'client'))
    const difference = playOn(moment.resume(page, 'client')).differenceFrom(expected)
    if (difference !== undefined)
      return moduleState(
        difference,
        'A step or motion reads a variable of a module that has another value on the server than in a page. All rooms of a server share it, too. In a page,',
      )
  }
  return undefined
}

/** Call this before another room opens. The returned function says whether that room has changed what steps compute. */
export function detectOtherRooms(
  game: CompiledGame,
  moments: readonly WorldCheckpoint[],
): (otherRoom: string) => Problem | undefined {
  const known = moments.map((moment) => ({ moment, expected: playOn(moment.resume(game, 'server')) }))
  return (otherRoom) => {
    for (const { moment, expected } of known) {
      const difference = playOn(moment.resume(game, 'server')).differenceFrom(expected)
      if (difference !== undefined)
        return moduleState(
          difference,
          `A step or motion reads a variable of a module, which all rooms share and no client receives. After ${otherRoom} has opened, in the first room`,
        )
    }
    return undefined
  }
}

function moduleState({ where, text }: Difference, cause: string): Problem {
  return { level: 'error', code: 'MODULE_STATE', where, message: `${cause} ${text}.`, remedy: USE_THE_WORLD }
}

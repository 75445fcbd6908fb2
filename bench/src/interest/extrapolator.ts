/** Extrapolates an entity as a client does when it gets no updates for it. */
import {
  advanceByMotion,
  type CompiledEntity,
  type CompiledGame,
  HEADER_COUNTS,
  World,
} from '@tickmesh/shared/internal'
import { rowOf } from './world-rows.ts'

function seatsOf(game: CompiledGame): { readonly from: number; readonly to: number } {
  return { from: HEADER_COUNTS + game.entities.length, to: Math.min(...game.entities.map(({ base }) => base)) }
}

export class Extrapolator {
  /** `carry` writes the extrapolated entity to row 0 of its type. Everything else in this world is meaningless. */
  readonly world: World
  private readonly game: CompiledGame
  private readonly seats: { readonly from: number; readonly to: number }

  constructor(game: CompiledGame) {
    this.game = game
    this.world = new World(game)
    this.seats = seatsOf(game)
  }

  /**
   * Extrapolates the entity from its state in `worlds[from]` to the tick of `worlds[to]`, and writes the result to
   * `world`. Returns false if `worlds[from]` does not contain the entity, or if a world is missing.
   */
  carry(type: CompiledEntity, id: number, worlds: readonly Int32Array[], from: number, to: number): boolean {
    const { world, game, seats } = this
    const then = worlds[from]
    const row = then === undefined ? -1 : rowOf(type, then, id)
    if (then === undefined || row < 0) return false
    for (const { index } of game.entities) world.ints[HEADER_COUNTS + index] = index === type.index ? 1 : 0
    for (let column = 0; column < type.columns; column++) {
      const at = type.base + column * type.rows
      world.ints[at] = then[at + row] ?? 0
    }
    for (let at = from + 1; at <= to; at++) {
      const now = worlds[at]
      if (now === undefined) return false
      world.ints.set(now.subarray(seats.from, seats.to), seats.from)
      advanceByMotion(world, 1 / game.tickRate)
    }
    return true
  }
}

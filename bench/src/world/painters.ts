/** The workload of the grid benches: painters that walk over a ground with territories, and paint each cell that they enter. */

import { defineGame, type Grid, grid, int, SeededRandom } from '@tickmesh/shared'
import { defineRules } from 'tickmesh'

export const PAINTERS = 100
/** A painter enters ten cells a second. */
const TICKS_PER_CELL = 6
const TURN_CHANCE = 0.15
const RECTANGLES_PER_TERRITORY = 6
/** With interest management, a player sees this many cells far. */
const VIEW_CELLS = 64
const ACROSS = [1, 0, -1, 0]

/** With `paints` false, the same painters walk, but the world has only a grid of one cell, which stays as it is. */
export function paintersGame(side: number, paints = true) {
  const cells = paints ? side : 1
  return defineGame({
    id: 'painters',
    maxPlayers: PAINTERS,
    input: {},
    grids: { ground: grid(cells, cells, int(0, PAINTERS), { clips: true }) },
    entities: {
      painter: {
        max: PAINTERS,
        fields: { x: int(0, side - 1), y: int(0, side - 1), way: int(0, 3), colour: int(1, PAINTERS) },
        step(painter, _input, ctx) {
          if ((ctx.tick + painter.colour) % TICKS_PER_CELL !== 0) return
          if (ctx.random() < TURN_CHANCE) painter.way = (painter.way + (ctx.random() < 0.5 ? 1 : 3)) % 4
          painter.x = (painter.x + side + (ACROSS[painter.way] ?? 0)) % side
          painter.y = (painter.y + side + (ACROSS[(painter.way + 3) % 4] ?? 0)) % side
          if (paints) ctx.world.ground.set(painter.x, painter.y, painter.colour)
        },
      },
    },
  })
}

export interface Painter {
  readonly x: number
  readonly y: number
  readonly colour: number
}

/** Gives each painter a territory of overlapping rectangles, and returns where the painters start. */
export function drawTerritories(ground: Grid<number>, side: number, count = PAINTERS): Painter[] {
  const random = new SeededRandom(1)
  const size = Math.round(side / 15)
  return Array.from({ length: count }, (_, index) => {
    const [x, y, colour] = [random.int(0, side - 1), random.int(0, side - 1), index + 1]
    for (let n = 0; n < RECTANGLES_PER_TERRITORY; n++) {
      const [left, top] = [x - random.int(0, size), y - random.int(0, size)]
      ground.fill(left, top, random.int(size >> 1, size), random.int(size >> 1, size), colour)
    }
    return { x, y, colour }
  })
}

export interface Ground {
  readonly side: number
  readonly hasInterest?: boolean
  readonly painters?: number
  readonly paints?: boolean
}

/** The player in seat n owns painter n. */
export function paintersMatch({ side, hasInterest = false, painters = PAINTERS, paints = true }: Ground) {
  const game = paintersGame(side, paints)
  const rules = defineRules(game, {
    onCreate(room) {
      for (const painter of drawTerritories(room.world.ground, side).slice(0, painters)) room.spawn('painter', painter)
    },
    onJoin(room, { seat }) {
      room.world.painter.at(seat - 1).owner = seat
    },
    ...(hasInterest && { interest: { grid: { x: 'x', y: 'y', radius: VIEW_CELLS } } }),
  })
  return { game, rules }
}

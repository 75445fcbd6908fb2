/** A world with a grid and boxes, whose fields round as in a real game. */
import { defineGame, type Field, fixed, type Grid, grid, int } from '@tickmesh/shared'
import { Simulation } from '@tickmesh/shared/internal'
import type { MovingBox } from '../../../shared/src/movement/copy-box-state.ts'

export const DT = 1 / 60
export const CELL = 16
export const NO_WALLS = [] as const

/** The grid `ground` has 80 by 40 cells, which is several chunks. */
export function boxWorld(step: number, cell: Field<unknown, 'public' | 'server'> = int(0, 9)) {
  const number = fixed(-100_000, 100_000, step)
  const game = defineGame({
    id: 'boxes',
    input: {},
    grids: { ground: grid(80, 40, cell, { cellSize: CELL }) },
    entities: { box: { fields: { x: number, y: number, vx: number, vy: number } } },
  })
  const { world } = new Simulation(game, { side: 'server', development: true, snapshots: { find: () => undefined } })
  return {
    ground: world.byName.ground as unknown as Grid<unknown>,
    spawn: (values: Partial<MovingBox>) =>
      Object.assign(world.spawn(0, world.takeId(), 0), values) as unknown as MovingBox,
  }
}

/**
 * Two boxes run, jump and push each other in a cage of solid cells, while presses add and remove bricks. Their motion
 * reads the grid, which snapshot compression lacks. No box may end a tick in a brick, or leave the cage.
 */
import { boxesOverlap, separateBoxes } from '@tickmesh/shared'
import type { MakeFeature } from '../feature.ts'
import { BRICK, CAGE, HOPPER, NO_WALLS } from '../schema.ts'

const INSIDE = { width: (CAGE - 3) * BRICK, height: (CAGE - 3) * BRICK }
const CENTRE = { x: (CAGE * BRICK) / 2, y: (CAGE * BRICK) / 2 }
const CORNERS = [0.1 - HOPPER.width / 2, HOPPER.width / 2 - 0.1]

export const boxes: MakeFeature = (stage) => ({
  steps: {
    hero: {
      step(hero, { fire }, { world: { bricks } }) {
        const x = 1 + ((hero.fires + hero.owner) % (CAGE - 2))
        if (fire > 0) bricks.set(x, CAGE - 2, !bricks.get(x, CAGE - 2))
      },
    },
    hopper: {
      step(hopper, _input, ctx) {
        const { bricks, hopper: all } = ctx.world
        ctx.move(hopper)
        for (const other of all) separateBoxes(hopper, HOPPER, other, HOPPER, NO_WALLS)
        const { x, y } = hopper
        const isInBrick = CORNERS.some((dx) => CORNERS.some((dy) => bricks.get((x + dx) / BRICK, (y + dy) / BRICK)))
        if (isInBrick || !boxesOverlap(hopper, HOPPER, CENTRE, INSIDE))
          stage.accuse('box is in a wall', `at ${x}, ${y}`)
      },
    },
  },
  rules: () => ({
    ...(stage.has('interest') && { interest: { always: ['bricks', 'hopper'] } }),
    commands: {
      pressed(room) {
        const { bricks, hopper: all } = room.world
        if (all.count === 0) {
          bricks.fill(0, 0, CAGE, CAGE, true)
          bricks.fill(1, 1, CAGE - 2, CAGE - 2, false)
          for (const x of [3 * BRICK, 5 * BRICK]) room.spawn('hopper', { x, y: CENTRE.y })
        }
        for (const hopper of all) {
          hopper.push = Math.floor(3 * room.random()) - 1
          if (room.random() < 0.2) hopper.vy = -200
        }
      },
    },
  }),
})

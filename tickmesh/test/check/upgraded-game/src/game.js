// Each comment in this game is the code that `tickmesh check` must report for its line.
import { defineGame, fixed, grid, int, list, stick } from 'tickmesh'

const position = { x: fixed(0, 4000, 1), y: fixed(0, 4000, 1) }

export const game = defineGame({
  id: 'upgraded',
  tickRate: 20,
  tickrate: 20, // UNKNOWN_OPTION
  predict: 'all',
  input: { move: stick() }, // HIDDEN_GUESS
  attributes: { room: { score: 0 } },
  grids: { land: grid(4, 4, int(0, 3)) },
  entities: {
    hero: {
      fields: {
        ...position,
        hp: int(0, 100, { intial: 0 }), // UNKNOWN_OPTION
        gems: int(0, 9),
        bag: list(int(0, 9), 1),
      },
      step: walk,
    },
    shot: { max: 32, fields: position },
    rock: { max: 1, fields: position },
  },
})

function walk(hero, input, ctx) {
  hero.x = Math.min(4000, Math.max(0, hero.x + 2 * input.move.x))
  if (ctx.tick === 30 && ctx.canSpawn('shot')) ctx.spawn('shot', { owner: hero.owner })
}

/** A game with two mistakes on purpose: a forbidden function, and a value that leaves its range. */
import { axis2, defineGame, defineRules, fixed } from 'tickmesh'

export const game = defineGame({
  id: 'faulty',
  tickRate: 60,
  snapshotRate: 20,
  input: { move: axis2() },
  entities: {
    dot: {
      fields: { x: fixed(0, 800, 1 / 256), y: fixed(0, 600, 1 / 256) },
      step(dot, { move }, ctx) {
        dot.x += move.x * 10
        if (ctx.tick % 9 === 0) dot.y = 300 + Math.sin(ctx.tick)
      },
    },
  },
})

export const rules = defineRules(game, {
  onJoin: (room, { seat }) => void room.spawn('dot', { owner: seat, x: 400 }),
})

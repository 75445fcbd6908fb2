/** A game with a mistake: the speed is a variable of this module. */
import { axis2, defineGame, defineRules, fixed } from 'tickmesh'

let speed = 1

export const game = defineGame({
  id: 'sharing',
  input: { move: axis2() },
  entities: {
    dot: {
      fields: { x: fixed(-90_000, 90_000, 1 / 8) },
      motion(dot, { move }) {
        dot.x += speed * move.x
      },
    },
  },
})

export const rules = defineRules(game, {
  onCreate(room) {
    speed = Number(room.options.speed ?? 1)
  },
  onJoin: (room, { seat }) => void room.spawn('dot', { owner: seat }),
})

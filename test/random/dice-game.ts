import { defineGame, int, press } from 'tickmesh'

/** Each step of a die on a server draws a secret number, which `drawn` lists. `after` may throw. */
export function diceGame({ after = (_draw) => {}, ...more } = {}) {
  const drawn = []
  const game = defineGame({
    id: 'dice',
    tickRate: 20,
    input: { roll: press() },
    entities: {
      die: {
        fields: { face: int(0, 2 ** 30) },
        step(die, { roll }, ctx) {
          if (ctx.predicting) return
          const draw = { id: die.id, tick: ctx.tick, hasPress: roll > 0, number: ctx.secretRandom() }
          drawn.push(draw)
          die.face = Math.floor(draw.number * 2 ** 30)
          after(draw)
        },
      },
    },
    ...more,
  })
  return { game, drawn }
}

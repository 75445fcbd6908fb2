import { defineGame, fixed, int, stick } from 'tickmesh'

export const game = defineGame({
  id: 'boats',
  input: { move: stick() },
  attributes: { player: { x: 0 } },
  entities: {
    boat: {
      fields: { x: fixed(0, 1000, 1 / 256), y: fixed(0, 1000, 1 / 256) },
      step(boat, { move }, ctx) {
        boat.x = Math.max(0, Math.min(1000, boat.x + move.x * 300 * ctx.dt))
      },
    },
    buoy: { fields: { bumps: int(0, 9) } },
  },
})

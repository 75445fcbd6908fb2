/** The game of the minimal client. */
import { axis2, defineGame, fixed } from '@tickmesh/shared'

export const game = defineGame({
  id: 'minimal',
  tickRate: 60,
  snapshotRate: 20,
  input: { move: axis2() },
  entities: {
    dot: {
      fields: { x: fixed(0, 512, 1 / 256), y: fixed(0, 512, 1 / 256) },
      step(dot, input, ctx) {
        dot.x = Math.min(512, Math.max(0, dot.x + input.move.x * 200 * ctx.dt))
        dot.y = Math.min(512, Math.max(0, dot.y + input.move.y * 200 * ctx.dt))
      },
    },
  },
})

/**
 * A game for many players in one room, that costs little. A test runs up to 100 clients in its own process, and each
 * takes time for every tick, and at its start for every seat.
 */
import type { Rules } from '@tickmesh/server'
import { axis2, defineGame, fixed } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'

export const crowd = defineGame({
  id: 'crowd',
  tickRate: 10,
  snapshotRate: 5,
  maxPlayers: 64,
  input: { move: axis2() },
  entities: {
    dot: {
      max: 64,
      fields: { x: fixed(0, 100, 1 / 16) },
      motion(dot, { move }, dt) {
        dot.x += move.x * dt
      },
    },
  },
})

export type Crowd = ShapeOf<typeof crowd>

export const crowdRules: Rules<Crowd> = {
  onJoin: (room, { seat }) => void room.spawn('dot', { owner: seat, x: 50 }),
}

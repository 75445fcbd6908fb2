/** A small game, with a server and a client. A copy of this file in the folder of a release runs that release's code. */
import type { Rules } from '@tickmesh/server'
import { axis2, defineGame, int, press } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'

export { joinOver } from '@tickmesh/client'
export { Lab } from '../../../tickmesh/src/testing/lab.ts'

export function runnerGame() {
  return defineGame({
    id: 'runner',
    // The last release needs this line.
    edition: 5,
    tickRate: 60,
    snapshotRate: 20,
    input: { move: axis2(), jump: press() },
    events: { jumped: { x: int(0, 10_000) } },
    entities: {
      runner: {
        fields: { x: int(0, 10_000), jumps: int(0, 100), stride: int(0, 29) },
        step(runner, { move, jump }, ctx) {
          // This keeps the room from going idle.
          runner.stride = (runner.stride + 1) % 30
          runner.x += Math.sign(move.x)
          if (jump === 0) return
          runner.jumps += jump
          ctx.emit('jumped', { x: runner.x })
        },
      },
    },
  })
}

export const rules: Rules<ShapeOf<ReturnType<typeof runnerGame>>> = {
  onJoin: (room, { seat }) => void room.spawn('runner', { owner: seat }),
}

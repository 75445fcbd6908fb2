/** Bodies without gravity, declared once for 2D and 3D. In 3D, everything happens in the plane z = 0. */
import { defineGame } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { physics3d } from 'tickmesh/physics3d'
import { benchTop } from './bench-top.ts'

/** Where in a tick's way a swing starts, so that the hit comes at ten different moments of a tick. */
export const PHASES = [0.03, 0.13, 0.23, 0.33, 0.43, 0.53, 0.63, 0.73, 0.83, 0.93]

export function batRig(dimensions: number) {
  const is2d = dimensions === 2
  const vector = (x: number, y: number) => (is2d ? { x, y } : { x, y, z: 0 })
  return {
    vector,
    round: (radius: number) => ({ kind: is2d ? 'circle' : 'sphere', radius }),
    box: (width: number, height: number, x?: number, y = 0) => ({
      kind: 'box',
      width,
      height,
      ...(!is2d && { depth: Math.max(width, height) / 2 }),
      ...(x !== undefined && { at: vector(x, y) }),
    }),
    turned: (angle: number, spin: number) =>
      is2d ? { angle, spin } : { qz: Math.sin(angle / 2), qw: Math.cos(angle / 2), spinZ: spin },
    angleOf: (body) => (is2d ? body.angle : 2 * Math.atan2(body.qz, body.qw)),
    spinOf: (body) => (is2d ? body.spin : body.spinZ),

    /** Returns a function that makes an empty world. A body may have an `onContact` among its options. */
    game(bodies, { tickRate = 60, revision = undefined, ...options } = {}) {
      const physics = (is2d ? physics2d : physics3d)({ gravity: vector(0, 0), ...options })
      const entities = Object.fromEntries(
        Object.entries(bodies).map(([name, { onContact, ...body }]) => [
          name,
          { fields: physics.fields, body: physics.body(body), ...(onContact && { onContact }) },
        ]),
      )
      const game = defineGame({ id: 'bat', tickRate, snapshotRate: tickRate, input: {}, entities })
      return (side: 'server' | 'client' = 'server') => {
        const top = benchTop(game, side)
        if (revision !== undefined) top.world.physicsRevision = revision
        return { physics, solver: game.physics.stageOf(undefined).solver, ...top }
      }
    },
  }
}

/** Players walk by keys or by clicks, and each step looks at what its player saw. */
import type { Rules } from '@tickmesh/server'
import { angle, button, circle, clamp, defineGame, int, press, stick } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { moverFields, steer } from '../../bench/src/lab/steering.ts'

export const SIZE = 2048
const STEERING = { size: SIZE, push: 900, drag: 3, top: 600 }

/** Called in each step. `seen` is the sum of the others' coordinates, as the player's screen showed them. */
export type ViewWitness = (seat: number, tick: number, predicting: boolean, seen: number) => void

export function makeWalk(onView: ViewWitness, tickRate = 60) {
  return defineGame({
    id: 'walk',
    tickRate,
    snapshotRate: 20,
    maxPlayers: 16,
    input: {
      move: stick(),
      aim: angle(12),
      run: button(),
      jump: press(),
      go: press({ x: int(0, SIZE), y: int(0, SIZE) }),
    },
    entities: {
      walker: {
        max: 16,
        fields: {
          ...moverFields(SIZE),
          goalX: int(-1, SIZE, { initial: -1 }),
          goalY: int(0, SIZE),
          jumps: int(0, 1_000_000),
        },
        hitbox: circle(20),
        step(walker, { move, jump, go }, ctx) {
          if (go) walker.goalX = go.x
          if (go) walker.goalY = go.y
          walker.jumps += jump
          const toGoal = { x: clamp(walker.goalX - walker.x, -1, 1), y: clamp(walker.goalY - walker.y, -1, 1) }
          steer(walker, walker.goalX < 0 ? move : toGoal, ctx.dt, STEERING)
          let seen = 0
          for (const other of ctx.seenBy(walker).world.walker) if (other.id !== walker.id) seen += other.x + other.y
          onView(walker.owner, ctx.tick, ctx.predicting, seen)
        },
      },
    },
  })
}

export type Walk = ShapeOf<ReturnType<typeof makeWalk>>

export const walkRules: Rules<Walk> = {
  onJoin(room, { seat }) {
    room.spawn('walker', { owner: seat, x: 100 * seat, y: SIZE / 2 })
  },
}

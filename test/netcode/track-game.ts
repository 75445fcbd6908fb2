/** The game in which a lag switch seeks its gains. Each attempt has its own room, whose rules judge it in the runner's fields. */
import type { Rules } from '@tickmesh/server'
import { angle, axis, bool, circle, defineGame, int, press } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'

export const TRACK_TICK_MS = 1000 / 60
/** In this tick, the rules open the starting gate, and the target takes cover. */
export const GO_TICK = 150
/** Units per tick. */
const SPEED = 4
export const LASER = { fromX: 16, toX: 40 }

const place = int(-30_000, 30_000)
const count = int(0, 9_999)

export const trackGame = defineGame({
  id: 'track',
  input: { run: axis(), aim: angle(12), fire: press() },
  commands: { hit: {} },
  entities: {
    runner: {
      fields: { x: place, y: place, isFree: bool(), burns: count, headStartTicks: count, hitTick: count },
      motion(runner, { run }) {
        if (runner.isFree) runner.x += SPEED * run
      },
      step(runner, { fire }, ctx) {
        ctx.move(runner)
        if (fire > 0 && ctx.seenBy(runner).raycast(runner, 0, { maxDistance: 1_000 })) ctx.command('hit')
      },
    },
    target: {
      fields: { x: place, y: place, isHiding: bool() },
      hitbox: circle(10),
      motion(target) {
        if (target.isHiding && target.y < 200) target.y += 20
      },
    },
  },
})

export type TrackGame = ShapeOf<typeof trackGame>

export const trackRules: Rules<TrackGame> = {
  onCreate: (room) => void room.spawn('target', { x: 900 }),
  onJoin: (room, { seat }) => void room.spawn('runner', { owner: seat }),
  onTick({ tick, world }) {
    for (const target of world.target) target.isHiding = tick >= GO_TICK
    for (const runner of world.runner) {
      runner.isFree = tick >= GO_TICK
      if (runner.x >= LASER.fromX && runner.x <= LASER.toX) runner.burns++
      const aheadTicks = Math.ceil(runner.x / SPEED) - Math.max(0, tick - GO_TICK)
      runner.headStartTicks = Math.max(runner.headStartTicks, aheadTicks)
    }
  },
  commands: {
    hit({ tick, world }) {
      for (const runner of world.runner) runner.hitTick = tick
    },
  },
}

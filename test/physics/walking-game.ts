/** A first-person game in a mesh: players run where they look, crouch, jump, and fire ten rays a second at the level. */
import {
  angle,
  bool,
  button,
  cos,
  defineGame,
  fixed,
  int,
  type LevelMesh,
  level,
  press,
  sin,
  solidMesh,
  stick,
  walk,
} from '@tickmesh/shared'
import { CROUCHING, STANDING } from '../../shared/test/mesh/shapes.ts'

const place = fixed(-128, 128, 1 / 256)
const speed = fixed(-64, 64, 1 / 1024)

export const WALKER_FIELDS = {
  ...{ x: place, y: place, z: place, vx: speed, vy: speed, vz: speed, grounded: bool() },
  height: fixed(1, 2, 1 / 256),
  tick: int(0, 2 ** 31 - 1),
  range: int(-1, 100),
}

export const walkingGame = defineGame({
  id: 'walking',
  up: 'y',
  level: level<LevelMesh>(),
  input: { move: stick(), yaw: angle(10), crouch: button(), jump: press() },
  entities: {
    player: {
      fields: WALKER_FIELDS,
      motion(player, { move, yaw, crouch }, dt, mesh) {
        const grip = (player.grounded ? 12 : 2) * dt
        const east = cos(yaw)
        const north = sin(yaw)
        player.vx += (8 * (move.x * east + move.y * north) - player.vx) * grip
        player.vz += (8 * (move.y * east - move.x * north) - player.vz) * grip
        walk(player, dt, solidMesh(mesh), crouch ? CROUCHING : STANDING)
      },
      step(player, { jump, yaw }, ctx) {
        if (jump && player.grounded) player.vy = 7
        player.tick = ctx.tick
        ctx.move(player)
        if (ctx.tick % 6 > 0) return
        const { x, y, z } = player
        player.range = solidMesh(ctx.level).ray(x, y + 1, z, -sin(yaw), 0, -cos(yaw), 100, ctx.tick * ctx.dt)
      },
    },
  },
})

/** The game of the load bench: 16 players who drive around. Both compared servers compute the same motion. */
import { angle, axis2, button, defineGame, fixed, int, press } from '@tickmesh/shared'
import { drive, FIELD_SIZE } from './drive.ts'

export const PLAYERS_PER_ROOM = 16

export function makeLoadGame(hz: number, players: number, snapshotRate = hz) {
  return defineGame({
    id: 'bench-load',
    tickRate: hz,
    snapshotRate,
    maxPlayers: players,
    input: { move: axis2(), aim: angle(10), fire: button(), dash: press() },
    entities: {
      player: {
        max: players,
        fields: {
          x: fixed(0, FIELD_SIZE, 1 / 64),
          y: fixed(0, FIELD_SIZE, 1 / 64),
          vx: fixed(-512, 512, 1 / 16),
          vy: fixed(-512, 512, 1 / 16),
          aim: angle(10),
          hp: int(0, 100, { initial: 100 }),
          dashes: int(0, 1_000_000),
        },
        motion(p, held, dt) {
          drive(p, held.move.x, held.move.y, dt)
        },
        step(p, input, ctx) {
          drive(p, input.move.x, input.move.y, ctx.dt)
          p.aim = input.aim
          if (input.fire && p.hp > 0) p.hp = p.hp === 1 ? 100 : p.hp - 1
          if (input.dash > 0) p.dashes += input.dash
        },
      },
    },
  })
}

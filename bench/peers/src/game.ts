/** The rules of the load game, for frameworks that keep the players in objects of their own. */
import { drive, FIELD_SIZE, type Mover } from '../../src/load/drive.ts'
import type { Input } from '../../src/peers/client.ts'

export interface Player extends Mover {
  aim: number
  hp: number
  dashes: number
}

/** `seat` counts the players of a room, from 1. */
export function newPlayer(seat: number): Player {
  const at = (FIELD_SIZE * (seat % 17)) / 17
  return { x: at, y: at, vx: 0, vy: 0, aim: 0, hp: 100, dashes: 0 }
}

export function step(player: Player, input: Input, dt: number): void {
  drive(player, input.x, input.y, dt)
  player.aim = input.aim
  if (input.fire && player.hp > 0) player.hp = player.hp === 1 ? 100 : player.hp - 1
  if (input.dash) player.dashes++
}

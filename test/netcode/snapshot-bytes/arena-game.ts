/** A game of 100 players, whose movement the snapshot codec predicts with their `motion`. */
import { angle, axis2, button, defineGame, fixed, flags, int, press } from '@tickmesh/shared'
import type { CompiledGame } from '@tickmesh/shared/internal'
import type { Mover } from '../../../bench/src/load/drive.ts'

export const PLAYERS = 100
export const TICK_RATE = 60
export const SNAPSHOT_RATE = 20

/** Units/s². */
const ACCELERATION = 900
/** Friction: the deceleration in units/s², for each unit/s of speed. */
const DRAG = 3
/**
 * A player slower than this, in units/s, stops if it has no movement input. Drag alone would never bring its speed to
 * exactly zero.
 */
const DEAD_ZONE = 1

export function drive(p: Mover, held: { readonly move: { readonly x: number; readonly y: number } }, dt: number): void {
  const { move } = held
  const mx = move.x
  const my = move.y
  const length = Math.sqrt(mx * mx + my * my)
  const scale = length > 1 ? ACCELERATION / length : ACCELERATION
  let vx = p.vx + (mx * scale - p.vx * DRAG) * dt
  let vy = p.vy + (my * scale - p.vy * DRAG) * dt
  if (length === 0 && vx * vx + vy * vy < DEAD_ZONE * DEAD_ZONE) {
    vx = 0
    vy = 0
  }
  p.vx = vx
  p.vy = vy
  const x = p.x + p.vx * dt
  const y = p.y + p.vy * dt
  p.x = x < 0 ? 0 : x > 4096 ? 4096 : x
  p.y = y < 0 ? 0 : y > 4096 ? 4096 : y
}

export function makeArena(): CompiledGame {
  const fields = {
    x: fixed(0, 4096, 1 / 64),
    y: fixed(0, 4096, 1 / 64),
    vx: fixed(-512, 512, 1 / 16),
    vy: fixed(-512, 512, 1 / 16),
    aim: angle(10),
    buttons: flags('fire', 'zoom', 'use'),
    hp: int(0, 100, { initial: 100 }),
  }
  const input = { move: axis2(), aim: angle(10), fire: button(), zoom: button(), use: button(), dash: press() }
  return defineGame({
    id: 'arena',
    tickRate: TICK_RATE,
    snapshotRate: SNAPSHOT_RATE,
    maxPlayers: PLAYERS,
    input,
    entities: { player: { fields, max: 128, motion: drive } },
  })
}

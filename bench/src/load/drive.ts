/** How players of the load game move. It imports nothing, so that servers without Tickmesh load none of its code. */

export const FIELD_SIZE = 2048
const ACCELERATION = 900
const DRAG = 3

export interface Mover {
  x: number
  y: number
  vx: number
  vy: number
}

export function drive(p: Mover, mx: number, my: number, dt: number): void {
  const length = Math.sqrt(mx * mx + my * my)
  const scale = length > 1 ? ACCELERATION / length : ACCELERATION
  let vx = p.vx + (mx * scale - p.vx * DRAG) * dt
  let vy = p.vy + (my * scale - p.vy * DRAG) * dt
  if (length === 0 && vx * vx + vy * vy < 1) {
    vx = 0
    vy = 0
  }
  p.vx = vx
  p.vy = vy
  const x = p.x + p.vx * dt
  const y = p.y + p.vy * dt
  p.x = x < 0 ? 0 : x > FIELD_SIZE ? FIELD_SIZE : x
  p.y = y < 0 ? 0 : y > FIELD_SIZE ? FIELD_SIZE : y
}

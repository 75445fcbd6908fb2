/** A direction with a length of at most 1. `x` points right, and `y` down. */
export interface Direction {
  x: number
  y: number
}

/** Adds up directions, such as those of keys and of a stick, into `into`. The result is at most 1 long. */
export function addUp(into: Direction, parts: readonly Readonly<Direction>[]): void {
  let x = 0
  let y = 0
  for (const part of parts) {
    x += part.x
    y += part.y
  }
  const length = Math.max(1, Math.hypot(x, y))
  into.x = x / length
  into.y = y / length
}

/** Sets `into` to the direction of a stick. Below `deadZone` it is 0, and from that point it grows evenly to 1. */
export function setStick(into: Direction, x: number, y: number, deadZone: number): void {
  const length = Math.hypot(x, y)
  const strength = Math.min(1, Math.max(0, (length - deadZone) / (1 - deadZone)))
  into.x = length === 0 ? 0 : (x / length) * strength
  into.y = length === 0 ? 0 : (y / length) * strength
}

/** The duel's rules, and what each framework implements to play it. Lengths are in millimetres. */

export const TICK_RATE = 60
export const SNAPSHOT_RATE = 20
/** The players strafe along y, on two lines that are this far apart. */
export const DISTANCE = 15_000
export const HEAD_RADIUS = 150
export const MAX_Y = 30_000
/** A tick moves a player by whole millimetres, so rounding causes no correction in either framework. */
export const SPEED = 7_500
export const MAX_TURNS = 16_000

/** The held input counts the player's turns. An even count runs one way, and an odd count the other. */
export function strafe(player: { y: number }, turns: number, dt: number): void {
  const step = Math.round(SPEED * dt) * (turns % 2 === 0 ? 1 : -1)
  player.y = Math.max(-MAX_Y, Math.min(MAX_Y, player.y + step))
}

/** The angle at which to aim, from the line of fire. `offset` moves the aim from the head's centre (0) to its edge (1). */
export function aimAt(ownY: number, rivalY: number, offset = 0): number {
  const dy = rivalY - ownY
  return Math.atan2(dy, DISTANCE) + (offset * HEAD_RADIUS) / Math.hypot(dy, DISTANCE)
}

export interface Screen {
  readonly displayHz: number
  /** Takes the rival's two interpolated fields, as this frame draws them. */
  drawRival(y: number, turns: number): void
}

export interface Duellist {
  turn(): void
  /** Fires at the drawn head. `offset` is that of `aimAt`. */
  fire(offset: number): void
  /** How often the server has corrected the player's predicted position. */
  corrections(): number
  isConnected(): boolean
}

export interface DuelServer {
  readonly port: number
  /** Connects a client to `port`, which is a relay's. */
  join(port: number, screen: Screen): Promise<Duellist>
}

/** The server calls `onShot` for each shot that it judges. `delayMs` is for a framework with a fixed buffer. */
export type StartDuel = (
  onShot: (isHit: boolean) => void,
  options: { readonly delayMs: number | undefined; readonly isVirtual: boolean },
) => Promise<DuelServer>

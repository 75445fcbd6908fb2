/** The duel's rules, and what each framework implements to play it. Lengths are in millimetres. */

export const TICK_RATE = 60
export const SNAPSHOT_RATE = 20
/** The players strafe along y, on two lines that are this far apart. */
export const DISTANCE = 15_000
export const HEAD_RADIUS = 150
export const HEAD_WIDTH = 2 * HEAD_RADIUS
export const MAX_Y = 30_000
/** A tick moves a player by whole millimetres, so rounding causes no correction in either framework. */
export const SPEED = 7_500
export const MAX_TURNS = 16_000

export interface Place {
  y: number
  /** How many of the player's turns have moved it. This numbers the legs of its path. */
  turns: number
}

export interface Keys {
  /** 1 or -1. A server that has released the keys of a stalled player has 0. */
  readonly direction: number
  readonly turns: number
}

export function keysAfter(turns: number): Keys {
  return { direction: turns % 2 === 0 ? 1 : -1, turns }
}

/**
 * The count changes only together with the movement that it stands for. So a rival sees both at once, whether a step, a
 * server's guess or a client's extrapolation has moved the player.
 */
export function strafe(player: Place, { direction, turns }: Keys, dt: number): void {
  if (direction === 0) return
  player.y = Math.max(-MAX_Y, Math.min(MAX_Y, player.y + Math.round(SPEED * dt * direction)))
  player.turns = turns
}

/** The angle at which to aim, from the line of fire. `offset` moves the aim from the head's centre (0) to its edge (1). */
export function aimAt(ownY: number, rivalY: number, offset = 0): number {
  const dy = rivalY - ownY
  return Math.atan2(dy, DISTANCE) + (offset * HEAD_RADIUS) / Math.hypot(dy, DISTANCE)
}

export interface Screen {
  readonly displayHz: number
  drawSelf(y: number): void
  /** Takes the rival's two interpolated fields, as this frame draws them. */
  drawRival(y: number, turns: number): void
}

export type PlayerId = number | string

export interface Duellist {
  readonly id: PlayerId
  turn(): void
  /** Fires at the drawn head. `offset` is that of `aimAt`. */
  fire(offset: number): void
  /** How often the server has corrected the player's predicted position. */
  corrections(): number
  /** How often the client has begun to reconnect. The relay cannot tell, because Node may reuse an HTTP connection. */
  redials(): number
  /** False once the client has given up reconnecting. */
  isConnected(): boolean
}

export interface DuelServer {
  readonly port: number
  /** Connects a client to `port`, which is a relay's. The client redials there, too. */
  join(port: number, screen: Screen): Promise<Duellist>
}

/** The victim, as lag compensation has rewound it. */
export interface Hit extends Readonly<Place> {
  readonly victim: PlayerId
  /** The fractional step to which it was rewound. Only a server that may revise its past steps needs to say so. */
  readonly step?: number
}

/** What a server reports. */
export interface Referee {
  /** Takes each judged shot. A miss has no `hit`. */
  onShot(hit: Hit | undefined): void
  /** Takes a player's place after a step. A later call for the same step replaces it. */
  onStep(player: PlayerId, step: number, place: Readonly<Place>): void
}

export interface DuelOptions {
  /** For a framework with a fixed buffer. */
  readonly delayMs: number | undefined
  readonly isVirtual: boolean
  readonly hasOnTick?: boolean | undefined
  readonly seed: number
}

export type StartDuel = (referee: Referee, options: DuelOptions) => Promise<DuelServer>

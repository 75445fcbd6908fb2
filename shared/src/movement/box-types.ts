/** The options and the result of the functions that move boxes. */

export interface BoxSize {
  /** The box is centred on the entity's `x` and `y`. */
  readonly width: number
  readonly height: number
}

export interface ArcadeOptions {
  /** Slows the box along an axis without acceleration, in units per second²; 0 by default. */
  readonly dragX?: number
  readonly dragY?: number
  /** The limit of the speed along one axis. Unlimited by default. */
  readonly maxVelocityX?: number
  readonly maxVelocityY?: number
  /** The limit of the speed in any direction. Unlimited by default. */
  readonly maxSpeed?: number
}

export interface BoxOptions extends BoxSize {
  /** In units per second², towards greater `y`; 0 by default. */
  readonly gravity?: number
  /** The fraction of its speed with which the box rebounds from a wall, 0 to 1; 0 by default. */
  readonly bounce?: number
  /**
   * Drag and speed limits. Even `{}` makes the box move as in Phaser's Arcade physics, where the height of a jump
   * depends a little on the tick rate.
   */
  readonly arcade?: ArcadeOptions
  /** The name of a grid whose solid cells are walls. The grid begins at (0, 0), and has cells of its `cellSize`. */
  readonly solidGrid?: string
  /**
   * `moveBox` calls this with a cell's value. Return true for a wall, or 'oneWay' for a one-way platform.
   * Without this function, every nonzero cell is a wall. `false` and an enumeration's first value count as zero.
   */
  solidCell?(value: unknown): boolean | 'oneWay'
  /** If true, `separateBoxes` never changes this box. */
  readonly immovable?: boolean
}

/** The sides of a box that ran into something. `down` is the side of the greater `y`. */
export type Blocked = Readonly<Record<'left' | 'right' | 'up' | 'down', boolean>>

/** Each axis has two bits. */
export const LEFT = 1
export const RIGHT = 2
export const UP = 4
export const DOWN = 8
/** One object for each set of sides, so that a caller may keep its result. */
export const BLOCKED = /* @__PURE__ */ Array.from({ length: 16 }, (_, sides) =>
  Object.freeze({ left: !!(sides & LEFT), right: !!(sides & RIGHT), up: !!(sides & UP), down: !!(sides & DOWN) }),
)

/**
 * Decides which inputs keep their origin, and so carry it to the server: those that shoot. An origin is either sent or removed
 * before a step uses it, so client and server start each ray at the same place.
 */
import {
  type CompiledGame,
  FRAME_LAG_KEY,
  type InputRing,
  isSameInput,
  type ShotOrigin,
  type View,
} from '@tickmesh/shared/internal'

/** After a shot without a press, no input of a moving player is left out for this long, because more shots will follow. */
const HELD_FIRE_S = 3
/** A slow screen shows the same picture for several ticks. So a player counts as still only after this many. */
const STILL_TICKS = 8

export class ShotOriginFilter {
  readonly #game: CompiledGame
  readonly #inputs: InputRing
  readonly #delayTicks: number
  #last: ShotOrigin | undefined
  #movedTick = 0
  /** The newest tick in which a step has used the origin; 0: none yet. */
  #usedTick = 0
  #heldFireUntil = 0
  #hasPress = false

  constructor(game: CompiledGame, inputs: InputRing, delayTicks = 0) {
    this.#game = game
    this.#inputs = inputs
    this.#delayTicks = delayTicks
  }

  /** Call this when a step asks where the screen drew one of the player's entities. */
  use({ world }: View): void {
    this.#usedTick = Math.max(this.#usedTick, world.tick)
  }

  /**
   * Call this before `tick` is simulated. Returns true if its input must be sent, because it may shoot: for an input that is
   * left out, the server could only guess what the screen showed.
   */
  offer(tick: number, hasPress: boolean): boolean {
    const inputs = this.#inputs
    const slot = inputs.find(tick)
    const origin = inputs.origins[slot]
    if (origin?.some((int, n) => int !== this.#last?.[n] && origin[n & ~1] !== FRAME_LAG_KEY)) this.#movedTick = tick
    this.#last = origin
    this.#hasPress = hasPress
    const isStill = tick - this.#movedTick > STILL_TICKS && isSameInput(inputs, tick, tick - 1)
    // The server knows only the game's input delay. It would not believe how far back a longer one draws the player.
    if (isStill || this.#delayTicks > this.#game.inputDelayTicks) inputs.origins[slot] = undefined
    return !!inputs.origins[slot] && (tick < this.#heldFireUntil || this.#mayShootUnseen())
  }

  /** Call this before the input of `tick` is sent. Returns true if it has an origin. */
  keep(tick: number): boolean {
    const { origins } = this.#inputs
    const slot = this.#inputs.find(tick)
    if (this.#usedTick !== tick && !this.#mayShootUnseen()) origins[slot] = undefined
    if (this.#usedTick === tick && !this.#hasPress) this.#heldFireUntil = tick + HELD_FIRE_S * this.#game.tickRate
    return !!origins[slot]
  }

  /** A press may shoot only on the server, or in a later tick. A delayed input is sent before any step has seen it. */
  #mayShootUnseen(): boolean {
    const hasRays = this.#usedTick > 0 || this.#game.entities.some(({ hitbox }) => hitbox)
    return hasRays && (this.#hasPress || this.#delayTicks > 0)
  }
}

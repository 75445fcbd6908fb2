/**
 * Gamepads: both sticks, the direction buttons, and the game's buttons. Of a gamepad without the standard mapping, only the
 * first stick and the first four buttons count, because nearly all such pads agree on their numbers.
 */
import { type Direction, setStick } from './combine-directions.ts'
import type { GameButton } from './game-button.ts'

const DEAD_ZONE = 0.15
const UP = 12
const DOWN = 13
const LEFT = 14
const RIGHT = 15
const USUAL_BUTTONS = 4

export class Gamepads {
  readonly move: Direction = { x: 0, y: 0 }
  readonly aim: Direction = { x: 0, y: 0 }
  readonly #buttons: ReadonlyMap<number, readonly GameButton[]>
  readonly #index: number | false | undefined
  readonly #changed: () => void
  readonly #signal: AbortSignal
  /** The gamepads whose first stick was in the middle once. An axis of another device, such as a pedal, rests at its end. */
  readonly #centred = new Set<string>()
  #frame = 0

  constructor(
    buttons: ReadonlyMap<number, readonly GameButton[]>,
    index: number | false | undefined,
    changed: () => void,
    signal: AbortSignal,
  ) {
    this.#buttons = buttons
    this.#index = index
    this.#changed = changed
    this.#signal = signal
  }

  /** Polls in each display frame while a gamepad is connected. */
  watch(): void {
    const signal = this.#signal
    window.addEventListener('gamepadconnected', () => this.#watch(), { signal })
    signal.addEventListener('abort', () => cancelAnimationFrame(this.#frame))
    if (connected().length > 0) this.#frame = requestAnimationFrame(() => this.#watch())
  }

  /** A hidden page gets no display frames, in which it would notice. */
  releaseAll(): void {
    this.#read([])
  }

  /** Browsers report no events for a gamepad's buttons. Returns whether a gamepad is connected. */
  poll(): boolean {
    const pads = connected().filter(({ index }) => index === (this.#index ?? index))
    this.#read(document.hasFocus() ? pads : [])
    return pads.length > 0
  }

  #watch(): void {
    cancelAnimationFrame(this.#frame)
    if (!this.#signal.aborted && this.poll()) this.#frame = requestAnimationFrame(() => this.#watch())
  }

  #read(pads: readonly Gamepad[]): void {
    const standard = pads.filter(({ mapping }) => mapping === 'standard')
    const steering = pads.filter((pad) => standard.includes(pad) || this.#hasStick(pad))
    const axis = (index: number) =>
      (index < 2 ? steering : standard).reduce((sum, { axes }) => sum + (axes[index] ?? 0), 0)
    const isHeld = (index: number) =>
      (index < USUAL_BUTTONS ? pads : standard).some(({ buttons }) => buttons[index]?.pressed === true)
    const pull = (more: number, less: number) => Number(isHeld(more)) - Number(isHeld(less))
    setStick(this.move, axis(0) + pull(RIGHT, LEFT), axis(1) + pull(DOWN, UP), DEAD_ZONE)
    setStick(this.aim, axis(2), axis(3), DEAD_ZONE)
    this.#changed()
    for (const [index, buttons] of this.#buttons) {
      for (const button of buttons)
        if (isHeld(index)) button.press(`gamepad ${index}`)
        else button.release(`gamepad ${index}`)
    }
  }

  #hasStick({ id, index, axes: [x = 1, y = 1] }: Gamepad): boolean {
    if (Math.hypot(x, y) < DEAD_ZONE) this.#centred.add(`${index} ${id}`)
    return this.#centred.has(`${index} ${id}`)
  }
}

function connected(): Gamepad[] {
  try {
    return navigator.getGamepads().filter((pad) => pad !== null)
  } catch {
    // The page may not use gamepads: it is not secure, or in a frame that does not allow them.
    return []
  }
}

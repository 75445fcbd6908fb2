/**
 * The keys that are held. Keys are named by their place on the keyboard (`code`), so WASD is one block on every layout.
 */
import type { Direction } from './combine-directions.ts'
import type { GameButton } from './game-button.ts'
import { isKeyOfPage, targetOf } from './ui-event-filter.ts'

/** Names of keys, as `event.code` has them: `KeyW`, `ArrowUp`, `Space`, `ShiftLeft`. */
export type KeyCodes = readonly string[]

export interface MoveKeys {
  readonly up?: KeyCodes
  readonly down?: KeyCodes
  readonly left?: KeyCodes
  readonly right?: KeyCodes
}

const MOVE_KEYS: Required<MoveKeys> = {
  up: ['KeyW', 'ArrowUp'],
  down: ['KeyS', 'ArrowDown'],
  left: ['KeyA', 'ArrowLeft'],
  right: ['KeyD', 'ArrowRight'],
}
const MODIFIERS = ['Control', 'Alt', 'Meta']

export class Keyboard {
  readonly move: Direction = { x: 0, y: 0 }
  readonly #moveKeys: Required<MoveKeys>
  readonly #buttons: ReadonlyMap<string, readonly GameButton[]>
  readonly #held = new Set<string>()
  readonly #changed: () => void
  /** The element that has the focus because the player clicked it. */
  #clicked = document.activeElement ?? undefined
  #isClicking = false

  constructor(
    moveKeys: MoveKeys,
    buttons: ReadonlyMap<string, readonly GameButton[]>,
    changed: () => void,
    signal: AbortSignal,
  ) {
    this.#moveKeys = { ...MOVE_KEYS, ...moveKeys }
    this.#buttons = buttons
    this.#changed = changed
    window.addEventListener('keydown', (event) => this.#keyDown(event), { signal })
    window.addEventListener('keyup', (event) => this.#keyUp(event), { signal, capture: true })
    const click = (event: PointerEvent) => {
      this.#isClicking = true
      // No focus event follows if the element has the focus already.
      this.#clicked = targetOf(event)?.closest(':focus') ?? this.#clicked
    }
    window.addEventListener('pointerdown', click, { signal, capture: true })
    const focus = (event: FocusEvent) => {
      this.#clicked = this.#isClicking ? targetOf(event) : undefined
    }
    window.addEventListener('focusin', focus, { signal })
  }

  releaseAll(): void {
    this.#held.clear()
    this.#steer()
  }

  #keyDown(event: KeyboardEvent): void {
    const { code } = event
    this.#isClicking = false
    const buttons = this.#buttons.get(code)
    if (buttons === undefined && !Object.values(this.#moveKeys).some((codes) => codes.includes(code))) return
    if (this.#isShortcut(event) || event.isComposing || isKeyOfPage(event, this.#clicked)) return
    // Otherwise Space and the arrows scroll the page.
    event.preventDefault()
    this.#held.add(code)
    this.#steer()
    // A repeated key may have been released here, when the page lost the focus.
    for (const button of buttons ?? [])
      if (event.repeat) button.hold(code)
      else button.press(code)
  }

  /** Ctrl+S is the browser's, unless the game uses Ctrl, for example to crouch. Windows reports AltGr as Ctrl+Alt. */
  #isShortcut(event: KeyboardEvent): boolean {
    if (event.getModifierState('AltGraph') || /^(Control|Alt|Meta|Shift)/.test(event.code)) return false
    const isOfGame = (name: string) => this.#held.has(`${name}Left`) || this.#held.has(`${name}Right`)
    return MODIFIERS.some((name) => event.getModifierState(name) && !isOfGame(name))
  }

  #keyUp({ code }: KeyboardEvent): void {
    // While Cmd is held, macOS does not report that other keys are released.
    const released = code.startsWith('Meta') ? [...this.#held] : [code]
    for (const code of released) {
      this.#held.delete(code)
      for (const button of this.#buttons.get(code) ?? []) button.release(code)
    }
    this.#steer()
  }

  #steer(): void {
    const { up, down, left, right } = this.#moveKeys
    this.move.x = this.#pull(right) - this.#pull(left)
    this.move.y = this.#pull(down) - this.#pull(up)
    this.#changed()
  }

  #pull(codes: KeyCodes): number {
    return codes.some((code) => this.#held.has(code)) ? 1 : 0
  }
}

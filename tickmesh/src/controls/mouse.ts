/** Where the player points, by mouse or finger, and the mouse buttons. */
import type { GameButton } from './game-button.ts'
import type { MouseLook } from './mouse-look.ts'
import { isPointerOfPage, takesText, targetOf } from './ui-event-filter.ts'

/** Where the player points, in CSS pixels. */
export interface Pointer {
  /** From the upper left corner of `element`. */
  x: number
  y: number
  /** From the upper left corner of the window, as in mouse events. */
  clientX: number
  clientY: number
}

export type MouseButton = 'left' | 'right'

/** The bits of `event.buttons`. */
const BITS: Readonly<Record<MouseButton, number>> = { left: 1, right: 2 }
/** The values of `event.button`. */
const NUMBERS: Readonly<Record<MouseButton, number>> = { left: 0, right: 2 }

export class Mouse {
  readonly pointer: Pointer = { x: 0, y: 0, clientX: 0, clientY: 0 }
  readonly #element: Element
  readonly #buttons: ReadonlyMap<MouseButton, readonly GameButton[]>
  readonly #pointed: () => void
  readonly #look: MouseLook | undefined

  /**
   * `area` is the part of the page in which clicks count. `pointer` is measured from the corner of `element`. `pointed` is
   * called when the player points somewhere.
   */
  constructor(
    element: Element,
    area: HTMLElement,
    buttons: ReadonlyMap<MouseButton, readonly GameButton[]>,
    pointed: () => void,
    signal: AbortSignal,
    look?: MouseLook,
  ) {
    this.#look = look
    this.#element = element
    this.#buttons = buttons
    this.#pointed = pointed
    const { left, top, width, height } = element.getBoundingClientRect()
    this.#measure({ clientX: left + width / 2, clientY: top + height / 2 })
    area.addEventListener(
      'pointerdown',
      (event) => {
        if (event.pointerType === 'touch' || isPointerOfPage(event, area)) return
        this.pointTo(event)
        this.#press(event)
      },
      { signal },
    )
    // The only event when a menu closes under a mouse that rests.
    const over = (event: PointerEvent) => event.pointerType !== 'touch' && this.#measure(event)
    window.addEventListener('pointerover', over, { signal })
    // While one mouse button is down, the others are reported as movements.
    window.addEventListener(
      'pointermove',
      (event) => {
        if (event.pointerType === 'touch') return
        this.pointTo(event)
        if (event.button >= 0 && event.composedPath().includes(area) && !isPointerOfPage(event, area))
          this.#press(event)
        this.#release(event)
      },
      { signal },
    )
    const up = (event: PointerEvent) => event.pointerType !== 'touch' && this.#release(event)
    for (const end of ['pointerup', 'pointercancel'] as const)
      window.addEventListener(end, up, { signal, capture: true })
    // A text field keeps its menu, so that players can paste.
    const menu = (event: MouseEvent) => buttons.has('right') && !takesText(targetOf(event)) && event.preventDefault()
    area.addEventListener('contextmenu', menu, { signal })
  }

  pointTo(event: PointerEvent): void {
    this.#measure(event)
    this.#pointed()
  }

  #measure({ clientX, clientY }: Pick<Pointer, 'clientX' | 'clientY'>): void {
    const { left, top } = this.#element.getBoundingClientRect()
    Object.assign(this.pointer, { x: clientX - left, y: clientY - top, clientX, clientY })
  }

  #press(event: PointerEvent): void {
    if (this.#look?.down(event)) return
    const { button: changed, buttons } = event
    for (const [name, ours] of this.#buttons) {
      if (changed === NUMBERS[name] && (buttons & BITS[name]) !== 0)
        for (const button of ours) button.press(`mouse ${name}`)
    }
  }

  #release({ buttons }: PointerEvent): void {
    for (const [name, ours] of this.#buttons) {
      if ((buttons & BITS[name]) === 0) for (const button of ours) button.release(`mouse ${name}`)
    }
  }
}

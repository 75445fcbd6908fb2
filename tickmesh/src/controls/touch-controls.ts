/** Sticks and buttons for touch screens. They appear on phones from the start, and elsewhere with the first touch. */
import { addStyle } from '@tickmesh/client/internal'
import type { GameButton } from './game-button.ts'
import type { MouseLook } from './mouse-look.ts'
import { TouchStick } from './touch-stick.ts'
import { TOUCH_STYLE } from './touch-style.ts'
import { isPointerOfPage, leaveTextField } from './ui-event-filter.ts'

export interface TouchOptions {
  readonly stick: 'none' | 'left' | 'both'
  readonly buttons: readonly { readonly label: string; readonly button: GameButton }[]
  /** Buttons that a touch of the game presses, like a click. */
  readonly tapped: readonly GameButton[]
  /** Buttons that the right stick presses while it is pulled. */
  readonly aimed: readonly GameButton[]
  /** Called when a finger points to a place in the game. */
  readonly pointTo: (event: PointerEvent) => void
  readonly changed: () => void
  /** Turned by a finger that is on no stick. */
  readonly look: MouseLook | undefined
}

/** How far the right stick is pulled when it presses buttons. */
const TRIGGER = 0.5
/** How many buttons stand in each ring around the corner, and at which angles: the first, the last, and a single button. */
const RINGS = [
  { size: 3, from: 180, to: 90, single: 150 },
  { size: 3, from: 150, to: 90, single: 120 },
] as const

export class TouchControls {
  readonly left: TouchStick
  readonly right: TouchStick
  readonly #root = document.createElement('div')
  readonly #options: TouchOptions
  readonly #area: HTMLElement
  #tapId: number | undefined

  constructor(area: HTMLElement, options: TouchOptions, signal: AbortSignal) {
    this.#area = area
    this.#options = options
    this.left = new TouchStick('left', 'Stick to move', options.changed)
    this.right = new TouchStick('right', 'Stick to aim', () => {
      options.changed()
      this.#pullTrigger()
    })
    this.#draw()
    this.#root.hidden = !matchMedia('(pointer: coarse)').matches
    area.append(this.#root)
    signal.addEventListener('abort', () => this.#root.remove())
    const ofTouch = (run: (event: PointerEvent) => void) => (event: PointerEvent) => {
      if (event.pointerType === 'touch') run(event)
    }
    area.addEventListener(
      'pointerdown',
      ofTouch((event) => this.#start(event)),
      { signal },
    )
    window.addEventListener(
      'pointermove',
      ofTouch((event) => this.#move(event)),
      { signal },
    )
    for (const end of ['pointerup', 'pointercancel'] as const) {
      window.addEventListener(
        end,
        ofTouch((event) => this.#end(event)),
        { signal },
      )
    }
    // Otherwise fingers scroll and zoom the page, and select its text.
    const keep = (event: TouchEvent) => {
      if (event.cancelable && !isPointerOfPage(event, area)) event.preventDefault()
    }
    area.addEventListener('touchstart', keep, { signal, passive: false })
  }

  get isShown(): boolean {
    return !this.#root.hidden
  }

  releaseAll(): void {
    this.left.release()
    this.right.release()
    this.#tapId = undefined
  }

  #pullTrigger(): void {
    const { x, y } = this.right.direction
    for (const button of this.#options.aimed) {
      if (Math.hypot(x, y) >= TRIGGER) button.press('aim')
      else button.release('aim')
    }
  }

  #draw(): void {
    const { stick, buttons } = this.#options
    const root = this.#root
    root.className = 'tickmesh-controls'
    root.toggleAttribute('data-page', this.#area === document.documentElement)
    root.toggleAttribute('data-both', stick === 'both')
    // The page's style does not reach in here.
    const inside = root.attachShadow({ mode: 'open' })
    addStyle(inside, TOUCH_STYLE)
    if (stick !== 'none') inside.append(this.left.root)
    if (stick === 'both') inside.append(this.right.root)
    const drawn = buttons.map(({ label, button }) => drawButton(label, button))
    inside.append(...drawn)
    if (stick !== 'both') drawn.shift()?.classList.add('corner')
    for (const [ring, { size, from, to, single }] of RINGS.entries()) {
      const inRing = drawn.splice(0, ring === RINGS.length - 1 ? drawn.length : size)
      for (const [index, element] of inRing.entries()) {
        const angle = inRing.length === 1 ? single : from + ((to - from) * index) / (inRing.length - 1)
        element.style.setProperty('--ring', String(ring))
        element.style.setProperty('--angle', `${angle}deg`)
      }
    }
  }

  #start(event: PointerEvent): void {
    this.#root.hidden = false
    const { stick, tapped, pointTo, look } = this.#options
    // The thumb that holds a button can aim, too.
    if (event.target === this.#root) look?.down(event)
    if (isPointerOfPage(event, this.#area)) return
    leaveTextField()
    const area = this.#root.getBoundingClientRect()
    const isLeft = event.clientX < area.left + area.width / 2
    const touched = isLeft ? this.left : this.right
    if (stick === 'both' || (stick === 'left' && isLeft)) {
      if (touched.isFree) touched.start(event, area)
      return
    }
    this.#tapId = event.pointerId
    pointTo(event)
    look?.down(event)
    for (const button of tapped) button.press(`tap ${event.pointerId}`)
  }

  #move(event: PointerEvent): void {
    this.left.move(event)
    this.right.move(event)
    if (event.pointerId === this.#tapId) this.#options.pointTo(event)
  }

  #end(event: PointerEvent): void {
    this.left.end(event)
    this.right.end(event)
    if (event.pointerId === this.#tapId) this.#tapId = undefined
    for (const button of this.#options.tapped) button.release(`tap ${event.pointerId}`)
  }
}

function drawButton(label: string, button: GameButton): HTMLElement {
  const element = document.createElement('button')
  element.type = 'button'
  element.tabIndex = -1
  element.textContent = label
  // Long words are smaller.
  const letters = Math.max(...label.split(/\s/).map(({ length }) => length))
  element.style.setProperty('--letters', String(Math.max(1, letters)))
  element.addEventListener('pointerdown', ({ pointerId }) => {
    element.setPointerCapture(pointerId)
    element.classList.add('held')
    button.press(`touch ${pointerId}`)
  })
  element.addEventListener('lostpointercapture', ({ pointerId }) => {
    element.classList.remove('held')
    button.release(`touch ${pointerId}`)
  })
  element.addEventListener('touchstart', (event) => event.preventDefault(), { passive: false })
  // Screen readers click without a pointer.
  element.addEventListener('click', ({ detail }) => {
    if (detail > 0) return
    button.press('click')
    button.release('click')
  })
  return element
}

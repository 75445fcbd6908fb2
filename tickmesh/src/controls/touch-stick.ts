/** A stick on a touch screen. It rests in its corner, and jumps to the thumb that touches its half of the game. */
import { type Direction, setStick } from './combine-directions.ts'

const DEAD_ZONE = 0.12

export class TouchStick {
  readonly root: HTMLElement
  readonly direction: Direction = { x: 0, y: 0 }
  readonly #knob = document.createElement('i')
  readonly #changed: () => void
  #pointerId: number | undefined
  #centreX = 0
  #centreY = 0
  #reach = 1

  constructor(side: 'left' | 'right', label: string, changed: () => void) {
    this.#changed = changed
    this.root = document.createElement('div')
    this.root.className = `stick ${side}`
    this.root.role = 'img'
    this.root.ariaLabel = label
    this.root.append(this.#knob)
  }

  get isFree(): boolean {
    return this.#pointerId === undefined
  }

  /** `area` is the place of the game on the screen: the stick stays inside. */
  start({ pointerId, clientX, clientY }: PointerEvent, area: DOMRect): void {
    const rest = this.root.getBoundingClientRect()
    const radius = rest.width / 2
    this.#pointerId = pointerId
    this.#reach = radius * 0.8
    this.#centreX = Math.min(Math.max(clientX, area.left + radius), area.right - radius)
    this.#centreY = Math.min(Math.max(clientY, area.top + radius), area.bottom - radius)
    this.root.style.translate = `${this.#centreX - rest.left - radius}px ${this.#centreY - rest.top - radius}px`
    this.root.classList.add('held')
    this.#pull(clientX, clientY)
  }

  move({ pointerId, clientX, clientY }: PointerEvent): void {
    if (pointerId === this.#pointerId) this.#pull(clientX, clientY)
  }

  end({ pointerId }: PointerEvent): void {
    if (pointerId === this.#pointerId) this.release()
  }

  release(): void {
    this.#pointerId = undefined
    this.root.style.translate = ''
    this.root.classList.remove('held')
    this.#pull(this.#centreX, this.#centreY)
  }

  #pull(clientX: number, clientY: number): void {
    const x = (clientX - this.#centreX) / this.#reach
    const y = (clientY - this.#centreY) / this.#reach
    setStick(this.direction, x, y, DEAD_ZONE)
    const length = Math.max(1, Math.hypot(x, y))
    this.#knob.style.translate = `${(x / length) * this.#reach}px ${(y / length) * this.#reach}px`
    this.#changed()
  }
}

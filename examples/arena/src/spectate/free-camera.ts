/** The camera of replays and spectators. It moves freely (drag, WASD, mouse wheel) or follows a player. */

import { WORLD_HEIGHT, WORLD_WIDTH } from '../map.ts'
import { pixelRatio } from '../page/quality.ts'
import type { ViewCamera } from '../page/view-camera.ts'

const MIN = 0.38
const MAX = 4
const WHEEL_SHARE = 0.0013
/** Speed of the keys, in world units per second at magnification 1. */
const KEY_SPEED = 760
const FOLLOW_PER_SECOND = 9
const MOVES: Readonly<Record<string, readonly [x: number, y: number]>> = {
  KeyW: [0, -1],
  KeyA: [-1, 0],
  KeyS: [0, 1],
  KeyD: [1, 0],
}

interface Point {
  readonly x: number
  readonly y: number
}

export class FreeCamera {
  /** The seat that the camera follows; 0 if it moves freely. */
  following = 0
  private x = WORLD_WIDTH / 2
  private y = WORLD_HEIGHT / 2
  private magnification: number
  private readonly held = new Set<string>()
  private readonly view: ViewCamera
  private readonly onFreed: () => void

  /** `onFreed` is called when the viewer moves the camera away from the player that it followed. */
  constructor(view: ViewCamera, surface: HTMLElement, onFreed: () => void) {
    this.view = view
    this.onFreed = onFreed
    this.magnification = 0.62
    surface.addEventListener('pointerdown', (event) => this.drag(surface, event))
    surface.addEventListener('wheel', (event) => this.wheel(event), { passive: false })
    window.addEventListener('keydown', (event) => {
      if (event.code in MOVES && !event.ctrlKey && !event.metaKey) this.held.add(event.code)
    })
    window.addEventListener('keyup', (event) => this.held.delete(event.code))
    window.addEventListener('blur', () => this.held.clear())
  }

  /** Moves the camera. `target` is the position of the followed player; undefined while dead. */
  update(dt: number, target: Point | undefined): void {
    const [keysX, keysY] = this.keys()
    if (keysX !== 0 || keysY !== 0) {
      this.free()
      const step = (KEY_SPEED * dt) / this.magnification
      this.moveBy(keysX * step, keysY * step)
    } else if (this.following !== 0 && target !== undefined) {
      const share = 1 - Math.exp(-FOLLOW_PER_SECOND * dt)
      this.x += (target.x - this.x) * share
      this.y += (target.y - this.y) * share
    }
    this.view.moveTo(this.x, this.y, this.magnification)
  }

  private keys(): [number, number] {
    let [x, y] = [0, 0]
    for (const code of this.held) {
      const move = MOVES[code]
      x += move?.[0] ?? 0
      y += move?.[1] ?? 0
    }
    return [x, y]
  }

  private free(): void {
    if (this.following === 0) return
    this.following = 0
    this.onFreed()
  }

  private moveBy(x: number, y: number): void {
    this.x = Math.min(WORLD_WIDTH, Math.max(0, this.x + x))
    this.y = Math.min(WORLD_HEIGHT, Math.max(0, this.y + y))
  }

  private drag(surface: HTMLElement, start: PointerEvent): void {
    let last: Point = { x: start.clientX, y: start.clientY }
    const ratio = pixelRatio()
    surface.setPointerCapture(start.pointerId)
    surface.classList.add('dragging')
    const move = (event: PointerEvent) => {
      const share = ratio / this.view.zoom
      this.free()
      this.moveBy((last.x - event.clientX) * share, (last.y - event.clientY) * share)
      last = { x: event.clientX, y: event.clientY }
    }
    const stop = () => {
      surface.removeEventListener('pointermove', move)
      surface.classList.remove('dragging')
    }
    surface.addEventListener('pointermove', move)
    surface.addEventListener('pointerup', stop, { once: true })
    surface.addEventListener('pointercancel', stop, { once: true })
  }

  /** Zooms in and out, around the followed player or else around the place under the mouse. */
  private wheel(event: WheelEvent): void {
    event.preventDefault()
    const before = this.magnification
    this.magnification = Math.min(MAX, Math.max(MIN, before * Math.exp(-event.deltaY * WHEEL_SHARE)))
    if (this.following !== 0) return
    const ratio = pixelRatio()
    const awayX = ((event.clientX - window.innerWidth / 2) * ratio) / this.view.zoom
    const awayY = ((event.clientY - window.innerHeight / 2) * ratio) / this.view.zoom
    const share = 1 - before / this.magnification
    this.moveBy(awayX * share, awayY * share)
  }
}

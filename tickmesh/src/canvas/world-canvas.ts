/** `worldCanvas`: a canvas that scales the game's world to any screen. */
import { checkOptions } from '@tickmesh/shared/internal'
import { Camera, type Place, type Size } from './camera.ts'

export interface WorldCanvasOptions {
  /** The size of the world, in world units. */
  readonly width: number
  readonly height: number
  /**
   * The viewport size in world units, such as `{ width: 800, height: 600 }`. Defaults to the whole world. Every
   * `clear()` reads this object, so you can change its `width` and `height`, for example when a phone rotates.
   */
  readonly view?: Size
  /**
   * The canvas to draw on, or a container to fill. By default the game fills the window, using the page's `<canvas>` or
   * creating one.
   */
  readonly element?: HTMLElement
}

export interface WorldCanvas {
  /** Remove the canvas from the page when you are done. No other cleanup is needed. */
  readonly canvas: HTMLCanvasElement
  /** The 2D context, in world units: `pen.fillRect(0, 0, 10, 10)` covers the same part of the world on any screen. */
  readonly pen: CanvasRenderingContext2D
  /**
   * Starts a frame: clears the canvas and fits it to the screen. If `view` is smaller than the world, the camera moves
   * to `follow`, such as the local player's entity. Without `follow`, the camera does not move.
   */
  readonly clear: (follow?: Place) => void
  /** Converts a mouse event, a touch, or the `pointer` of `controls` from screen to world coordinates. */
  readonly toWorld: (pointer: { readonly clientX: number; readonly clientY: number }) => Place
}

/**
 * Creates a canvas that fits a world of any size to the screen. The canvas is centred, keeps its aspect ratio, and
 * renders at the display's pixel density. It sits behind the page's other elements.
 *
 *     const { pen, clear } = worldCanvas({ width: 1000, height: 1000 })
 *     room.onFrame((view) => {
 *       clear()
 *       for (const { x, y } of view.ball) pen.fillRect(x - 5, y - 5, 10, 10)
 *     })
 *
 * With a camera that follows the player through a large world:
 *
 *     const { pen, clear } = worldCanvas({ width: 5000, height: 5000, view: { width: 1200, height: 800 } })
 *     room.onFrame((view) => {
 *       clear(view.hero.ownedBy(room.seat))
 *     })
 *
 * Set the background in CSS: `canvas { background: #123 }`. Settings of `pen`, such as its font, persist across frames.
 */
export function worldCanvas(options: WorldCanvasOptions): WorldCanvas {
  checkOptions('worldCanvas', options)
  const { width, height, view, element } = options
  const camera = new Camera({ width, height }, view)
  const { canvas, box } = placed(element, camera.view)
  const pen = canvas.getContext('2d')
  if (pen === null)
    throw new TypeError('This canvas has no 2D pen, because something else draws on it. Pass another one.')

  const clear = (follow?: Place) => {
    resize(canvas, pen, camera.view, box ?? document.scrollingElement ?? document.documentElement)
    pen.setTransform(1, 0, 0, 1, 0, 0)
    pen.clearRect(0, 0, canvas.width, canvas.height)
    if (follow !== undefined) camera.lookAt(follow)
    pen.scale(canvas.width / camera.view.width, canvas.height / camera.view.height)
    pen.translate(-camera.corner.x, -camera.corner.y)
  }
  const toWorld: WorldCanvas['toWorld'] = ({ clientX, clientY }) => {
    const shown = canvas.getBoundingClientRect()
    return {
      x: camera.corner.x + ((clientX - shown.left) / shown.width) * camera.view.width,
      y: camera.corner.y + ((clientY - shown.top) / shown.height) * camera.view.height,
    }
  }
  clear()
  return { canvas, pen, clear, toWorld }
}

/** Puts the canvas behind everything else in its box. Without a box, it fills the window. */
function placed(element: HTMLElement | undefined, view: Size) {
  const { body } = document
  const canvas =
    element instanceof HTMLCanvasElement
      ? element
      : ((element ?? document).querySelector('canvas') ??
        (element ?? body).appendChild(document.createElement('canvas')))
  const parent = element === canvas ? canvas.parentElement : element
  const box = parent === body || parent === null ? undefined : parent
  Object.assign(canvas.style, { position: box ? 'absolute' : 'fixed', inset: '0', margin: 'auto', zIndex: '-1' })
  // Keeps `zIndex` within the box, above its background.
  const behind = box ?? body
  behind.style.isolation = 'isolate'
  if (box !== undefined) {
    if (getComputedStyle(box).position === 'static') box.style.position = 'relative'
    // A box without content has no height of its own.
    if (box.clientHeight === 0) box.style.aspectRatio = `${view.width} / ${view.height}`
  }
  return { canvas, box }
}

/** Gives the canvas the largest size in `box` that has the shape of `view`, and one pixel for each of the screen. */
function resize(canvas: HTMLCanvasElement, pen: CanvasRenderingContext2D, view: Size, box: Element): void {
  const ratio = devicePixelRatio
  const scale = ratio * Math.min(box.clientWidth / view.width, box.clientHeight / view.height)
  const width = Math.max(1, Math.round(view.width * scale))
  const height = Math.max(1, Math.round(view.height * scale))
  Object.assign(canvas.style, { width: `${width / ratio}px`, height: `${height / ratio}px` })
  if (canvas.width === width && canvas.height === height) return
  // A canvas with a new size forgets how its pen was set.
  const settings = new Map<string, unknown>()
  for (const name in pen) settings.set(name, Reflect.get(pen, name))
  Object.assign(canvas, { width, height })
  for (const [name, value] of settings) if (typeof value !== 'function') Reflect.set(pen, name, value)
}

/** `controls`: one set of directions and buttons for keyboard, mouse, touch screen and gamepad. */

import { takeFocus } from '@tickmesh/client/internal'
import { checkOptions, IN_DEVELOPMENT } from '@tickmesh/shared/internal'
import { checkBindings } from './check-bindings.ts'
import { addUp, type Direction } from './combine-directions.ts'
import { GameButton } from './game-button.ts'
import { Gamepads } from './gamepads.ts'
import { Keyboard, type KeyCodes, type MoveKeys } from './keyboard.ts'
import { Mouse, type MouseButton, type Pointer } from './mouse.ts'
import type { Look, MouseLook } from './mouse-look.ts'
import { TouchControls } from './touch-controls.ts'

export interface ButtonOptions {
  /** Keys by their physical position on the keyboard, as `event.code` names them: `['Space', 'KeyE']`. */
  readonly keys?: KeyCodes
  /** A mouse button that presses it, in the game but not on the page's own buttons and links. */
  readonly mouse?: MouseButton
  /** What the button says on touch screens; its name by default. */
  readonly label?: string
  /**
   * How the button is pressed on a touch screen. `'button'`, the default: an on-screen button. `'tap'`: touching the
   * game area, with the position in `pointer`. `'aim'`: pushing the right stick, so `onPress` runs once per push.
   * `'none'`: not available.
   */
  readonly touch?: 'button' | 'tap' | 'aim' | 'none'
  /**
   * The gamepad button's index in the standard mapping, where 0 is the bottom face button. By default your first button
   * gets 0, the second 1, and so on.
   */
  readonly gamepad?: number
}

export interface ControlsOptions<Name extends string> {
  /**
   * The sticks on touch screens: one on the left by default, for `move`. `'both'` adds one on the right, for `aim`.
   * `false`: none.
   */
  readonly stick?: boolean | 'left' | 'both'
  readonly buttons?: Readonly<Record<Name, ButtonOptions>>
  /** The keys to move with; WASD and the arrows by default. */
  readonly keys?: MoveKeys
  /**
   * The `Gamepad.index` of the gamepad to read: 0 is the first one. `false` turns gamepads off, and the default reads
   * them all. A gamepad keeps its index when another one is unplugged.
   */
  readonly gamepadIndex?: number | false
  /**
   * The element that contains the game, such as its canvas; the whole page by default.
   *
   * If your game shows one element in full screen, pass that element as `element`: a browser hides everything else.
   */
  readonly element?: HTMLElement
  /**
   * For a first-person game: the result of `mouseLook()`. The mouse, touch drags and the right stick then turn the
   * camera.
   */
  readonly look?: Look
}

export interface Controls<Name extends string> {
  /** The movement direction, with a length of at most 1. `x` points right, and `y` down. */
  readonly move: Readonly<Direction>
  /** The same for the right stick of a touch screen (with `stick: 'both'`) or of a gamepad. */
  readonly aim: Readonly<Direction>
  /** Where the mouse or a finger last was, in CSS pixels from the upper left corner of `element`. */
  readonly pointer: Readonly<Pointer>
  /** What the player aimed with last: `pointer`, or the stick that `aim` reads. */
  readonly aimsWith: 'pointer' | 'stick'
  /**
   * The aim angle, in radians from +x towards +y: from the player's position (`place`) to the mouse, or the angle of
   * the right stick. It keeps its last value when the stick is released, and while there is no `place`. `toWorld`
   * converts `pointer` to world coordinates.
   *
   *     let me: { x: number; y: number } | undefined
   *     const room = await join(game, '/tickmesh', {
   *       sample: () => ({ move: input.move, aim: input.aimFrom(me, toWorld) }),
   *     })
   *     room.onFrame((view) => {
   *       const hero = view.hero.ownedBy(room.seat)
   *       if (hero) me = { x: hero.x, y: hero.y }
   *
   * `worldCanvas` has `toWorld`. With Phaser it is
   *
   *     const toWorld = () => {
   *       const { x, y } = scene.input.activePointer
   *       return scene.cameras.main.getWorldPoint(x, y)
   *     }
   *
   * and with three.js, where a `Raycaster` meets the ground: `{ x: point.x, y: point.z }`.
   */
  aimFrom(place: Readonly<Direction> | undefined, toWorld: (pointer: Readonly<Pointer>) => Readonly<Direction>): number
  /** Whether the button is down now, or was tapped since the last call. */
  held(name: Name): boolean
  /**
   * Calls `run` at each press, within the DOM event, as `room.press` needs it. Returns an unsubscribe function. The
   * controls outlive a room, so in the callback of `keepPlaying` write
   * `room.onClose(input.onPress('kick', () => room.press('kick')))`.
   */
  onPress(name: Name, run: () => void): () => void
  /** Removes all listeners and on-screen controls. */
  close(): void
}

const LAST_FACE_BUTTON = 3

/**
 * Reads keyboard, mouse, touch screen and gamepad. On touch screens it draws a stick and buttons. Everything is
 * released when the page loses the focus, and keys typed into text fields are ignored.
 *
 *     const input = controls({ buttons: { kick: { keys: ['Space'], mouse: 'left', label: 'Kick' } } })
 *     const room = await join(game, '/tickmesh', { sample: () => ({ move: input.move }) })
 *     input.onPress('kick', () => room.press('kick'))
 *
 * The page's buttons, links and scrolling lists keep working. The browser handles a key with Ctrl, Alt or Cmd, unless
 * that modifier is itself a key of your game. A game cannot intercept Ctrl+W.
 *
 * The touch controls keep clear of a phone's notch. Their element is hidden without a touch screen, so CSS can make
 * room for them with `body:has(.tickmesh-controls:not([hidden]))`.
 *
 * To fill the screen of a phone with a notch, add `viewport-fit=cover` to the page's viewport.
 */
export function controls<const Name extends string = never>(options: ControlsOptions<Name> = {}): Controls<Name> {
  checkOptions('controls', options)
  if (IN_DEVELOPMENT) checkBindings(options)
  return new CombinedControls(options)
}

class CombinedControls<Name extends string> implements Controls<Name> {
  readonly move: Direction = { x: 0, y: 0 }
  readonly aim: Direction = { x: 0, y: 0 }
  readonly pointer: Readonly<Pointer>
  aimsWith: 'pointer' | 'stick' = 'pointer'
  #aimAngle = 0
  readonly #buttons = new Map<string, GameButton>()
  readonly #ending = new AbortController()
  readonly #keyboard: Keyboard
  readonly #gamepads: Gamepads
  readonly #touch: TouchControls

  constructor({ stick = true, buttons, keys = {}, gamepadIndex, element, look: given }: ControlsOptions<Name>) {
    const look = given as MouseLook | undefined
    const { signal } = this.#ending
    const area = areaOf(element)
    const all = Object.entries<ButtonOptions>(buttons ?? {}).map(([name, options], index) => {
      const button = new GameButton()
      this.#buttons.set(name, button)
      return { name, index, button, options }
    })
    const changed = () => this.#steer()
    const byKey = grouped(all, ({ options }) => options.keys ?? [])
    const byMouse = grouped(all, ({ options }) => (options.mouse === undefined ? [] : [options.mouse]))
    const byPad = grouped(all, ({ options, index }) => padButtons(options, index))
    this.#keyboard = new Keyboard(keys, byKey, changed, signal)
    const pointed = () => {
      this.aimsWith = 'pointer'
    }
    const mouse = new Mouse(element ?? area, area, byMouse, pointed, signal, look)
    this.pointer = mouse.pointer
    const onTouch = (kind: ButtonOptions['touch']) => all.filter(({ options }) => (options.touch ?? 'button') === kind)
    this.#touch = new TouchControls(
      area,
      {
        stick: stick === true ? 'left' : stick === false ? 'none' : stick,
        buttons: onTouch('button').map(({ name, options, button }) => ({ label: options.label ?? name, button })),
        tapped: onTouch('tap').map(({ button }) => button),
        aimed: onTouch('aim').map(({ button }) => button),
        pointTo: (event) => mouse.pointTo(event),
        changed,
        look,
      },
      signal,
    )
    if (stick === 'both' && this.#touch.isShown) this.aimsWith = 'stick'
    this.#gamepads = new Gamepads(byPad, gamepadIndex, changed, signal)
    if (look) look.attach({ area, aim: this.aim, gamepads: this.#gamepads, signal })
    else this.#gamepads.watch()
    window.addEventListener('pointerdown', () => takeFocus(), { signal, capture: true })
    window.addEventListener('blur', () => this.#releaseAll(), { signal })
    // The browser's menu takes the events of keys that are released while it is open.
    const menu = (event: MouseEvent) => !event.defaultPrevented && event.button === 2 && this.#releaseAll()
    window.addEventListener('contextmenu', menu, { signal })
    document.addEventListener('visibilitychange', () => this.#releaseAll(), { signal })
  }

  aimFrom(
    place: Readonly<Direction> | undefined,
    toWorld: (pointer: Readonly<Pointer>) => Readonly<Direction>,
  ): number {
    let { x, y } = this.aim
    if (this.aimsWith === 'pointer') {
      const target = place && toWorld(this.pointer)
      x = target ? target.x - place.x : 0
      y = target ? target.y - place.y : 0
    }
    if (x !== 0 || y !== 0) this.#aimAngle = Math.atan2(y, x)
    return this.#aimAngle
  }

  held(name: Name): boolean {
    return this.#find(name).readHeld()
  }

  onPress(name: Name, run: () => void): () => void {
    return this.#find(name).onPress(run)
  }

  close(): void {
    this.#ending.abort()
    this.#releaseAll()
    for (const button of this.#buttons.values()) button.close()
  }

  #find(name: Name): GameButton {
    const button = this.#buttons.get(name)
    if (button !== undefined) return button
    const known = [...this.#buttons.keys()].join(', ') || 'none'
    throw new RangeError(`The controls have no button "${name}". Add it to \`buttons\`, which has: ${known}.`)
  }

  #steer(): void {
    addUp(this.move, [this.#keyboard.move, this.#touch.left.direction, this.#gamepads.move])
    addUp(this.aim, [this.#touch.right.direction, this.#gamepads.aim])
    if (this.aim.x !== 0 || this.aim.y !== 0) this.aimsWith = 'stick'
  }

  #releaseAll(): void {
    this.#keyboard.releaseAll()
    this.#touch.releaseAll()
    this.#gamepads.releaseAll()
    for (const button of this.#buttons.values()) button.releaseAll()
  }
}

function padButtons({ gamepad }: ButtonOptions, index: number): readonly number[] {
  if (gamepad !== undefined) return [gamepad]
  return index <= LAST_FACE_BUTTON ? [index] : []
}

function grouped<Item extends { readonly button: GameButton }, Key>(
  items: readonly Item[],
  keysOf: (item: Item) => readonly Key[],
): ReadonlyMap<Key, readonly GameButton[]> {
  const groups = new Map<Key, GameButton[]>()
  for (const item of items) {
    for (const key of keysOf(item)) groups.set(key, [...(groups.get(key) ?? []), item.button])
  }
  return groups
}

/** The element that gets the touch controls and the clicks. A canvas cannot contain elements, so its parent does. */
function areaOf(element: HTMLElement | undefined): HTMLElement {
  const area = element instanceof HTMLCanvasElement ? element.parentElement : element
  if (area === undefined || area === null || area === document.body) return document.documentElement
  if (getComputedStyle(area).position === 'static') area.style.position = 'relative'
  return area
}

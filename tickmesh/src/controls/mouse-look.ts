/** `mouseLook`: the direction in which the player of a first-person game looks, turned by mouse, finger and stick. */
import { checkOptions } from '@tickmesh/shared/internal'
import { beforeEachFrame } from './before-each-frame.ts'
import type { Direction } from './combine-directions.ts'
import { PointerLock } from './pointer-lock.ts'

export interface LookOptions {
  /** The look sensitivity for mouse, touch and stick; 1 by default. */
  readonly sensitivity?: number
  /** If true, moving up looks down. */
  readonly invertY?: boolean
  /** How far the player can look up and down, in radians; 1.55 by default, which is nearly straight up. */
  readonly maxPitch?: number
}

/** You may set the angles, as at a respawn, and the options, as in a menu. */
export interface Look {
  /** In radians from -PI to PI. It grows when the player turns left. */
  yaw: number
  /** In radians. It grows when the player looks up. */
  pitch: number
  sensitivity: number
  invertY: boolean
  maxPitch: number
  /** True while pointer lock is active. Escape releases it. */
  readonly locked: boolean
  /** True while the player must click before mouse look works. Show "Click to play" then. */
  readonly needsClick: boolean
  /** Requests pointer lock, as a click on the game does. Browsers allow that only in a click or key handler. */
  lock(): void
  /** Calls `run` when `locked` or `needsClick` has changed. Returns an unsubscribe function. */
  onChange(run: () => void): () => void
}

/** What `controls` gives its look. */
export interface LookSources {
  readonly area: HTMLElement
  /** The right stick. */
  readonly aim: Readonly<Direction>
  readonly gamepads: { poll(): void }
  readonly signal: AbortSignal
}

/** Radians for each pixel. A finger has less room than a mouse. */
const MOUSE_TURN = 0.002
const FINGER_TURN = 0.006
/** Radians a second, with the stick at its edge. */
const STICK_TURN = 3.5
/** After a longer pause between two frames, the stick turns only for this long. */
const LONGEST_FRAME_MS = 100

/**
 * The direction in which the player looks. Pass it to `controls`. It changes only when a display frame begins, so `sample`
 * and `onPress` read what the screen shows.
 *
 *     const look = mouseLook()
 *     const input = controls({ look, buttons: { fire: { mouse: 'left' } } })
 *     input.onPress('fire', () => room.press('fire', { yaw: look.yaw, pitch: look.pitch }))
 *     room.onFrame(() => camera.rotation.set(look.pitch, look.yaw, 0, 'YXZ'))
 *
 * If the browser refuses the lock, as in an iframe whose `sandbox` lacks `allow-pointer-lock`, dragging turns and
 * clicks press their buttons.
 */
export function mouseLook(options: LookOptions = {}): Look {
  checkOptions('mouseLook', options)
  const { sensitivity = 1, invertY = false, maxPitch = 1.55 } = options
  return Object.assign(new MouseLook(), { sensitivity, invertY, maxPitch })
}

export class MouseLook implements Look {
  invertY = false
  /** Keeps Vue from wrapping this in a proxy, for which private fields do not work. */
  readonly [Symbol.toStringTag] = 'Look'
  #yaw = 0
  #pitch = 0
  #sensitivity = 1
  #maxPitch = 0
  /** How far the player has turned since the last frame, in radians before the sensitivity. */
  readonly #turned: Direction = { x: 0, y: 0 }
  /** Where the pointers that turn by dragging last were. */
  readonly #drags = new Map<number, Direction>()
  readonly #listeners = new Set<() => void>()
  /** Undefined while no `controls` uses this. */
  #lock: PointerLock | undefined
  #usesMouse = true

  get yaw(): number {
    return this.#yaw
  }
  set yaw(yaw: number) {
    this.#yaw = finite('yaw', yaw) - 2 * Math.PI * Math.round(yaw / (2 * Math.PI))
  }
  get pitch(): number {
    return this.#pitch
  }
  set pitch(pitch: number) {
    this.#pitch = Math.max(-this.#maxPitch, Math.min(this.#maxPitch, finite('pitch', pitch)))
  }
  get sensitivity(): number {
    return this.#sensitivity
  }
  set sensitivity(sensitivity: number) {
    this.#sensitivity = finite('sensitivity', sensitivity)
  }
  get maxPitch(): number {
    return this.#maxPitch
  }
  set maxPitch(maxPitch: number) {
    this.#maxPitch = Math.abs(finite('maxPitch', maxPitch))
    this.pitch = this.#pitch
  }
  get locked(): boolean {
    return this.#lock?.state === 'locked'
  }
  get needsClick(): boolean {
    return this.#usesMouse && this.#lock?.state === 'free'
  }

  // These two are functions, not methods, so that pages can pass them on: `onClick={look.lock}`.
  lock = (): void => this.#lock?.request()
  onChange = (run: () => void): (() => void) => {
    this.#listeners.add(run)
    return () => void this.#listeners.delete(run)
  }

  /** Follows the player's devices until `signal` aborts. */
  attach({ area, aim, gamepads, signal }: LookSources): void {
    const lock = new PointerLock(area, () => this.#changed(), signal)
    this.#lock = lock
    this.#usesMouse = !matchMedia('(pointer: coarse)').matches
    window.addEventListener('pointermove', (event) => this.#move(event), { signal, capture: true })
    for (const end of ['pointerup', 'pointercancel'] as const)
      window.addEventListener(end, ({ pointerId }) => this.#drags.delete(pointerId), { signal, capture: true })
    window.addEventListener('blur', () => this.#drags.clear(), { signal })
    signal.addEventListener('abort', () => {
      if (this.#lock === lock) this.#lock = undefined
      this.#drags.clear()
      this.#changed()
    })
    beforeEachFrame((elapsedMs) => {
      // A gamepad's presses come first, because they belong to the picture that is still on the screen.
      gamepads.poll()
      this.#turn(aim, elapsedMs)
    }, signal)
    this.#changed()
  }

  /** Call this when a finger, a pen or a mouse button goes down in the game. Returns true if the click takes the lock, and so is no shot. */
  down(event: PointerEvent): boolean {
    const isMouse = event.pointerType === 'mouse'
    const state = isMouse ? this.#lock?.state : undefined
    this.#use(isMouse)
    if (isMouse) this.lock()
    if (state !== 'free' && state !== 'locked') this.#drags.set(event.pointerId, { x: event.clientX, y: event.clientY })
    return state === 'free'
  }

  #move({ pointerType, pointerId, movementX, movementY, clientX, clientY }: PointerEvent): void {
    const from = this.#drags.get(pointerId)
    if (pointerType === 'mouse' && this.locked) this.#add(movementX, movementY, MOUSE_TURN)
    else if (from !== undefined) {
      this.#add(clientX - from.x, clientY - from.y, FINGER_TURN)
      from.x = clientX
      from.y = clientY
    } else if (pointerType === 'mouse') this.#use(true)
  }

  #add(x: number, y: number, radians: number): void {
    this.#turned.x += x * radians
    this.#turned.y += y * radians
  }

  #turn(aim: Readonly<Direction>, elapsedMs: number): void {
    const turned = this.#turned
    // The speed grows with the square of the pull, so that a small pull aims finely.
    const pull = Math.hypot(aim.x, aim.y)
    if (pull > 0) this.#use(false)
    this.#add(aim.x, aim.y, (pull * STICK_TURN * Math.min(elapsedMs, LONGEST_FRAME_MS)) / 1000)
    this.yaw -= turned.x * this.#sensitivity
    this.pitch -= turned.y * this.#sensitivity * (this.invertY ? -1 : 1)
    turned.x = 0
    turned.y = 0
  }

  #use(usesMouse: boolean): void {
    if (this.#usesMouse === usesMouse) return
    this.#usesMouse = usesMouse
    this.#changed()
  }

  #changed(): void {
    for (const run of this.#listeners) run()
  }
}

/** One NaN would spoil the direction for the rest of the match. */
function finite(name: string, value: number): number {
  if (Number.isFinite(value)) return value
  throw new RangeError(`look.${name} cannot be the ${typeof value} ${value}. Set it to a finite number.`)
}

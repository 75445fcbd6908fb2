/**
 * Inputs: what one player intends in one tick. Some inputs keep their value until it changes, such as a direction or a
 * held button. These are held inputs. Presses are counted instead, so that a lost packet does not lose
 * them.
 */

import { checkOptions, keepUnknownOptions } from '#check-options'
import { CHECKS_DEFINITIONS } from '#texts'
import { definitionError } from '../fields/definition-assertions.ts'
import { type AnyField, bool, type Field, fixed } from '../fields/field.ts'
import type { PressValuesCode } from '../presses/compiled-press.ts'
import { PRESS_VALUES } from '../presses/press-payloads.ts'

/**
 * An input that counts how often the player presses. A step reads the number of presses in this tick: usually 0,
 * sometimes 1, seldom more.
 */
export interface Press {
  readonly kind: 'press'
  /** @internal */
  readonly private: boolean
  /** @internal */
  readonly values?: PressFields | undefined
  /** @internal */
  readonly perTick?: number | undefined
  /** @internal */
  readonly code?: PressValuesCode
}

type PressFields = Readonly<Record<string, Field<unknown, 'public'>>>

/** A press that carries values, such as the position of a click. A step reads false, or the values of one press. */
export interface PressWithValues<Values extends PressFields = PressFields> extends Press {
  readonly values: Values
}

/** An input that keeps its value until it changes. It has one field, or two (`x` and `y`). */
export interface HeldInput<Value = unknown, Private extends boolean = boolean> {
  readonly kind: 'level'
  /** @internal */
  readonly private: Private
  /** @internal True for a `publicInput`. */
  readonly isPublic?: boolean
  /** @internal */
  readonly parts: readonly { readonly name: string; readonly field: AnyField }[]
  /** @internal True if `x` and `y` together have a length of at most 1. */
  readonly isStick?: boolean
  /** @internal A stick's `tolerance`. */
  readonly tolerance?: number
  /** @internal True for a `setting`, and for a field type that is no `effort`. */
  readonly isSetting?: boolean
  /** @internal */
  readonly valueType?: Value
}

export interface Axis2 {
  x: number
  y: number
}

/**
 * What a game can declare as an input: `press()`, `button()`, `stick()`, `axis()`, `axis2()`, and any public field
 * except `flags` and `float32`, such as `aim: angle(12)`, `weapon: int(0, 3)`, `pointerX: fixed(0, 1000, 1)` or `stance:
 * enumeration('stand', 'duck')`. All but `press()` keep their value until it changes. A stall releases buttons, sticks
 * and axes, and keeps the values of fields: see `effort` and `setting`.
 */
export type InputDefinition = Press | HeldInput | Field<unknown, 'public'>

/** An input from -1 to 1 in steps of 1/127, such as a throttle. 0 when the player does nothing. */
export function axis(): HeldInput<number, false> {
  return { kind: 'level', private: false, parts: [{ name: '', field: fixed(-1, 1, 1 / 127) }] }
}

/** A greater tolerance would come near to ignoring a turn from one arrow key to two. */
const MAX_TOLERANCE = 0.5

interface StickOptions {
  /**
   * The input keeps its value until the stick is further from it than this share of its full length, from 0 (the default)
   * to 0.5. The centre and the full length apply at once. Clients that predict this player then guess wrong less often.
   */
  readonly tolerance?: number
}

/**
 * A direction in which a player moves, from a stick or the arrow keys: `x` and `y`, with a length of at most 1. Server
 * and client both normalize a longer vector, so diagonal movement is never faster, even with a modified client.
 *
 *     input: { move: stick() }
 */
export function stick(options?: StickOptions): HeldInput<Axis2, false> {
  checkOptions('stick', options)
  const { tolerance = 0 } = options ?? {}
  if (CHECKS_DEFINITIONS && !(typeof tolerance === 'number' && tolerance >= 0 && tolerance <= MAX_TOLERANCE))
    throw definitionError([
      `stick() has the tolerance ${String(tolerance)}.`,
      `Give a share of the stick's full length, from 0 to ${MAX_TOLERANCE}, such as 0.05.`,
    ])
  const input: HeldInput<Axis2, false> = { ...axis2(), isStick: true, tolerance }
  keepUnknownOptions('stick', options, input)
  return input
}

/**
 * An input with two axes from -1 to 1 that do not depend on each other, such as throttle and steering. Read it as
 * `input.drive.x` and `input.drive.y`. Both can be 1 at once. If they are a direction to move in, that would make
 * diagonals 41 % faster: use `stick()` for it.
 */
export function axis2(): HeldInput<Axis2, false> {
  const field = fixed(-1, 1, 1 / 127)
  return {
    kind: 'level',
    private: false,
    parts: [
      { name: 'x', field },
      { name: 'y', field },
    ],
  }
}

/**
 * A button that a player holds down. Reads as true while it is down, and for one tick after a shorter tap. For single
 * actions such as a shot use `press()`.
 *
 * If a player's inputs come too late, the server repeats the last held input. After 150 to 250 ms, it reads every
 * button as released and every direction as 0, until the next one arrives. So do not let a button release trigger an
 * irreversible action, such as ending a turn: use a `press()` for that.
 *
 *     input: { run: button() }
 *
 *     hero.x += (input.run ? 300 : 100) * ctx.dt   // in a step
 */
export function button(): HeldInput<boolean, false> {
  return { kind: 'level', private: false, parts: [{ name: '', field: bool() }] }
}

/**
 * A single action, such as a shot or a jump. It counts even if the press is shorter than a tick. In a step,
 * `input.fire` is the number of presses in this tick, so `if (input.fire)` acts once for all of them. After a stall,
 * such as a reconnect, there are often several.
 *
 *     input: { kick: press() }
 *
 *     room.press('kick')   // on the client
 *
 *     if (input.kick) ctx.emit('shot', { by: hero.owner })   // in a step
 *
 * The server applies a late press in a later tick, with the held inputs of the press's original tick. That does not
 * apply to a press that repeats in every tick.
 */
export function press(): Press
/**
 * A single action with values, such as a click on a position or a shot with its aim. It keeps the values of its own
 * moment, even if it reaches the server late. Other players do not get them. A tick applies one such press of each
 * name; further presses follow in the next ticks.
 *
 *     input: { go: press({ x: int(0, 800), y: int(0, 600) }) }
 *
 *     room.press('go', { x: 120, y: 40 })     // on the client
 *
 *     if (input.go) hero.goalX = input.go.x   // in a step
 *
 * A press has 1 to 16 values of `bool`, `int`, `fixed`, `angle`, `enumeration` and `entityRef`. A value out of range is
 * clamped. If the client has queued 8 ticks' worth of presses, further presses are dropped
 * (`room.stats.droppedPresses`), and development warns.
 */
export function press<Values extends PressFields>(values: Values): PressWithValues<Values>
/**
 * A press with values that comes faster than ticks, such as the points of a pen. A tick applies up to `perTick` of them,
 * 2 to 16. A step reads a list, the oldest first. It is empty in a tick without such a press.
 *
 *     input: { pen: press({ x: int(0, 800), y: int(0, 600) }, { perTick: 8 }) }
 *
 *     for (const point of input.pen) hero.points.push(point)   // in a step
 */
export function press<Values extends PressFields>(
  values: Values,
  options: { readonly perTick: number },
): PressWithValues<Values> & { readonly perTick: number }
export function press(values?: PressFields, options?: { readonly perTick: number }): Press {
  checkOptions('press', options)
  const input: Press = {
    kind: 'press',
    private: false,
    values,
    ...(options && { perTick: options.perTick }),
    ...(values !== undefined && { code: PRESS_VALUES }),
  }
  keepUnknownOptions('press', options, input)
  return input
}

/**
 * Lets other clients have a held input, so that they can predict what depends on it. Without this, they get only the
 * inputs that a `motion` reads, and show the results of any other as the server sends them, later by the latency.
 *
 *     predict: 'all',
 *     input: { move: publicInput(stick()), vote: int(0, 9) }   // rivals get `move`, and never `vote`
 */
export function publicInput<Value>(input: HeldInput<Value, false> | Field<Value, 'public'>): HeldInput<Value, false> {
  return { ...toHeldInput(input), isPublic: true }
}

/**
 * Declares that an input must stay secret. A `motion` cannot read it, because the clients of other players run motions
 * too.
 */
export function privateInput<Value>(level: HeldInput<Value, false> | Field<Value, 'public'>): HeldInput<Value, true> {
  return { ...toHeldInput(level), private: true }
}

/**
 * Declares an input as an effort, like a button or a stick: it returns to its initial value while the player is stalled,
 * disconnected or in another tab. Use it for a field that makes an entity move or act.
 *
 *     input: { steer: effort(int(-1, 1)) }
 */
export function effort<Value>(input: HeldInput<Value, false> | Field<Value, 'public'>): HeldInput<Value, false> {
  return { ...toHeldInput(input), isSetting: false }
}

/**
 * Declares an input as a setting, like a weapon or an aim: it keeps its value while the player is stalled, disconnected
 * or in another tab. A field is a setting anyway.
 *
 *     input: { lamp: setting(button()), throttle: setting(axis()) }
 */
export function setting<Value>(input: HeldInput<Value, false> | Field<Value, 'public'>): HeldInput<Value, false> {
  return { ...toHeldInput(input), isSetting: true }
}

export function toHeldInput<Value, Private extends boolean = false>(
  definition: HeldInput<Value, Private> | Field<Value, 'public'>,
): HeldInput<Value, Private | false> {
  if (definition.kind === 'level') return definition
  return { kind: 'level', private: false, parts: [{ name: '', field: definition }], isSetting: true }
}

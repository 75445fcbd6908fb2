/**
 * Field types, with which a game declares its values. Each value is stored as a 32-bit integer, the raw value. For
 * `int`, `fixed` and `angle`, game code sees `raw * step`, so the value is a multiple of the field's step.
 */

import { checkOptions, keepUnknownOptions } from '#check-options'
import { CHECKS_DEFINITIONS } from '#texts'
import type { BlockFieldHooks } from './block-field-hooks.ts'
import { checkName, definitionError } from './definition-assertions.ts'
import type { TimerHooks } from './timer-hooks.ts'

export type FieldKind =
  'int' | 'fixed' | 'angle' | 'bool' | 'flags' | 'enumeration' | 'entityRef' | 'float32' | 'timer' | BlockKind
type BlockKind = 'list' | 'record' | 'textField' | 'cells'

/** Who gets a field's value: all clients, the entity's owner, the owner and its teammates, or only the server. */
export type Visibility = 'public' | 'owner' | 'team' | 'server'

/** Identifies an entity in its world. 0 (`NO_ENTITY`) means none. No two entities have the same id at the same time. */
export type EntityId = number & {
  /** @internal */
  readonly entityId?: never
}
export const NO_ENTITY: EntityId = 0

/** A replicated value. `Value` is its type in game code, and `V` is its visibility. */
export interface Field<Value = unknown, V extends Visibility = Visibility> {
  /** @internal */
  readonly kind: FieldKind
  /** @internal */
  readonly visibility: V
  /** @internal The lowest and the highest raw value that are allowed. */
  readonly rawMin: number
  /** @internal */
  readonly rawMax: number
  /** @internal For `int`, `fixed` and `angle`: game code sees the raw value multiplied by this number. */
  readonly step: number
  /** @internal Raw value of the field in a new entity, unless `spawn` sets it. */
  readonly initial: number
  /**
   * True if screens interpolate the value between two snapshots. If false, the value jumps when the next snapshot is
   * shown.
   * @internal
   */
  readonly smooth: boolean
  /** @internal Whether the value slides after a correction. Undefined if that follows from the field's role. */
  readonly slide?: boolean | undefined
  /** @internal True if a value that is too small, too large or too long is clamped, and never throws. */
  readonly saturates?: boolean
  /** The names of an enumeration's values, or of the flags. */
  readonly names: readonly string[]
  /** @internal Set for a list, a record or a text. The raw value is then the handle of a block, and has no range. */
  readonly block?: BlockFieldHooks
  /** @internal Set for a timer. */
  readonly timer?: TimerHooks
  /** @internal Never set at run time. TypeScript reads the type of the field's value from it. */
  readonly valueType?: Value
}

export type AnyField = Field<unknown, Visibility>

/** What `int` and `fixed` take besides the range: `int(0, 100, { initial: 100 })`. */
export interface NumberOptions {
  /** Value in a new entity. By default 0 if that is in range, otherwise the minimum. */
  readonly initial?: number
  /**
   * Whether clients interpolate the value between snapshots. The default is true for `fixed`, `angle` and `float32`,
   * and false for `int`.
   */
  readonly smooth?: boolean
  /**
   * Whether a client slides to the server's value after a misprediction, instead of showing it at once. By default, only
   * positions and angles slide, unless they have `smooth: false`.
   */
  readonly slide?: boolean
}

type DisplayOptions = Pick<NumberOptions, 'smooth' | 'slide'>

function displayOf({ smooth, slide }: DisplayOptions, isSmooth: boolean): Pick<AnyField, 'smooth' | 'slide'> {
  return { smooth: smooth ?? isSmooth, slide: slide ?? (smooth === false ? false : undefined) }
}

const INT32_MAX = 2147483647

function checkNumeric(kind: 'int' | 'fixed', min: number, max: number, step: number, initial: number): void {
  const place = `${kind}(${min}, ${max}${kind === 'fixed' ? `, ${step}` : ''})`
  if (!(Number.isFinite(min) && Number.isFinite(max) && Number.isFinite(step) && step > 0)) {
    throw definitionError([
      `${place}: minimum, maximum and step must be finite, and the step above 0.`,
      'Correct them, as in fixed(0, 800, 1/256).',
    ])
  }
  if (!(min < max))
    throw definitionError([
      `${place}: the minimum ${min} is not below the maximum ${max}.`,
      'Give the lower value first.',
    ])
  const rawMin = Math.round(min / step)
  const rawMax = Math.round(max / step)
  if (Math.abs(rawMin * step - min) > step * 1e-6 || Math.abs(rawMax * step - max) > step * 1e-6) {
    throw definitionError([
      `${place}: minimum and maximum must be multiples of the step.`,
      `Choose whole multiples of ${step}, or another step.`,
    ])
  }
  if (rawMin < -INT32_MAX || rawMax > INT32_MAX) {
    throw definitionError([
      `${place} has more steps than fit into 32 bits.`,
      'Make the range smaller or the step coarser.',
    ])
  }
  if (!(initial >= min && initial <= max))
    throw definitionError([
      `${place}: the initial value ${initial} is out of range.`,
      `Choose a value from ${min} to ${max}.`,
    ])
}

function publicField<Value>(
  kind: FieldKind,
  rawMin: number,
  rawMax: number,
  others?: Partial<Pick<AnyField, 'step' | 'initial' | 'smooth' | 'slide' | 'names'>>,
): Field<Value, 'public'> {
  return { kind, visibility: 'public', rawMin, rawMax, step: 1, initial: 0, smooth: false, names: [], ...others }
}

function numeric(
  kind: 'int' | 'fixed',
  min: number,
  max: number,
  step: number,
  options: NumberOptions,
): Field<number, 'public'> {
  const initial = options.initial ?? (min <= 0 && max >= 0 ? 0 : min)
  if (CHECKS_DEFINITIONS) checkNumeric(kind, min, max, step, initial)
  const rawMin = Math.round(min / step)
  const rawMax = Math.round(max / step)
  const field = publicField<number>(kind, rawMin, rawMax, {
    step,
    initial: Math.round(initial / step),
    ...displayOf(options, kind === 'fixed'),
  })
  keepUnknownOptions(kind, options, field)
  return field
}

/**
 * An integer from `min` to `max`, inclusive. Both must be within ±2,147,483,647.
 *
 *     fields: { health: int(0, 100, { initial: 100 }), coins: int(0, 9999) }
 */
export function int(min: number, max: number, options: NumberOptions = {}): Field<number, 'public'> {
  checkOptions('int', options)
  if (CHECKS_DEFINITIONS && !(Number.isInteger(min) && Number.isInteger(max))) {
    throw definitionError([`int(${min}, ${max}) needs whole numbers.`, 'Use fixed(min, max, step) for fractions.'])
  }
  return numeric('int', min, max, 1, options)
}

/**
 * A fixed-point number from `min` to `max` in multiples of `step`. Values are quantized to the step whenever they are
 * written, so choose it fine enough for the simulation: 1/256 for positions and 1/1024 for velocities work well.
 *
 *     fields: { x: fixed(0, 800, 1 / 256), vx: fixed(-500, 500, 1 / 1024) }
 */
export function fixed(min: number, max: number, step: number, options: NumberOptions = {}): Field<number, 'public'> {
  checkOptions('fixed', options)
  return numeric('fixed', min, max, step, options)
}

/**
 * An angle in radians, with 2^`bits` steps for a full turn (4 to 24 bits). You can write any finite angle. When you
 * read it, it is at least -PI and less than PI.
 *
 *     fields: { heading: angle(12) },
 *     motion(ship, { move }, dt) {
 *       ship.heading += move.x * 3 * dt
 *     }
 */
export function angle(bits: number, options: DisplayOptions = {}): Field<number, 'public'> {
  checkOptions('angle', options)
  if (CHECKS_DEFINITIONS && !(Number.isInteger(bits) && bits >= 4 && bits <= 24))
    throw definitionError([`angle(${bits}) has an unusable number of bits.`, 'Choose 4 to 24 bits.'])
  const half = 2 ** (bits - 1)
  const step = (2 * Math.PI) / 2 ** bits
  const field = publicField<number>('angle', -half, half - 1, { step, ...displayOf(options, true) })
  keepUnknownOptions('angle', options, field)
  return field
}

/**
 * True or false; false in a new entity unless `initial` says otherwise.
 *
 *     fields: { hasFlag: bool(), isVisible: bool(true) }
 */
export function bool(initial = false): Field<boolean, 'public'> {
  return publicField('bool', 0, 1, { initial: initial ? 1 : 0 })
}

function checkNames(place: string, names: readonly string[], min: number, max: number): void {
  if (names.length < min || names.length > max) {
    throw definitionError([`${place} has ${names.length} names.`, `Give ${min} to ${max}.`])
  }
  const odd = names.find((name) => typeof name !== 'string' || name === '')
  if (odd !== undefined)
    throw definitionError([`${place} has "${String(odd)}" as a name.`, 'Use strings that are not empty.'])
  const twice = names.find((name, index) => names.indexOf(name) !== index)
  if (twice !== undefined) throw definitionError([`${place} has the name "${twice}" twice.`, 'Use each name once.'])
}

/**
 * Up to 30 named booleans in one field. With `state: flags('shield', 'stunned')`, read and write `player.state.shield`.
 */
export function flags<const Names extends readonly string[]>(
  ...names: Names
): Field<{ [K in Names[number]]: boolean }, 'public'> {
  if (CHECKS_DEFINITIONS) checkNames('flags(...)', names, 1, 30)
  if (CHECKS_DEFINITIONS) for (const name of names) checkName('flags(...)', name)
  return publicField('flags', 0, 2 ** names.length - 1, { names })
}

/**
 * One of 2 to 256 names. New entities start with the first name.
 *
 *     fields: { pose: enumeration('idle', 'running') },
 *     step(hero, { move }) {
 *       hero.pose = move.x === 0 ? 'idle' : 'running'
 *     }
 */
export function enumeration<const Names extends readonly string[]>(...names: Names): Field<Names[number], 'public'> {
  if (CHECKS_DEFINITIONS) checkNames('enumeration(...)', names, 2, 256)
  return publicField('enumeration', 0, names.length - 1, { names })
}

/**
 * A reference to another entity: its id, or `NO_ENTITY` for none.
 *
 *     fields: { target: entityRef() },
 *     step(hero, _input, ctx) {
 *       if (ctx.world.hero.get(hero.target) === undefined) hero.target = NO_ENTITY
 *     }
 */
export function entityRef(): Field<EntityId, 'public'> {
  return publicField('entityRef', 0, INT32_MAX)
}

/** A 32-bit float. Prefer `fixed`, which takes far fewer bytes in snapshots. */
export function float32(options: DisplayOptions = {}): Field<number, 'public'> {
  checkOptions('float32', options)
  const field = publicField<number>('float32', -INT32_MAX - 1, INT32_MAX, displayOf(options, true))
  keepUnknownOptions('float32', options, field)
  return field
}

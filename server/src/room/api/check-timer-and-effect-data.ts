import { NetError, type Plain } from '@tickmesh/shared'
import { copyPlain, encodeControl, MAX_CONTROL_DEPTH, wellFormed } from '@tickmesh/shared/internal'
import { assertFits } from './assert-fits.ts'

export interface CheckedData {
  readonly data: Plain
  /** How many bytes the data take, packed. */
  readonly bytes: number
}

interface DataLimits {
  readonly maxBytes: number
  /** How many values the data may have, counting the outermost. */
  readonly maxValues: number
  /** What to do about data that are too large. */
  readonly remedy: string
}

const MAX_TIMER_BYTES = 1_024
const MAX_EFFECT_BYTES = 65_536
/** Standbys accept 65,536 values and property names in the note that contains the data. */
const MAX_EFFECT_VALUES = 32_000

const TIMER_LIMITS: DataLimits = {
  maxBytes: MAX_TIMER_BYTES,
  maxValues: MAX_TIMER_BYTES,
  remedy: 'Pass less, for example only an id. The function can read the rest from the world and the attributes.',
}
const EFFECT_LIMITS: DataLimits = {
  maxBytes: MAX_EFFECT_BYTES,
  maxValues: MAX_EFFECT_VALUES,
  remedy: 'Save it in parts: start an effect for each, with a `key` of its own.',
}
const RESULT_LIMITS: DataLimits = { ...EFFECT_LIMITS, remedy: 'Return only what rules.answers needs.' }
const DELIVERY_LIMITS: DataLimits = { ...EFFECT_LIMITS, remedy: 'Deliver it in parts, each with an id of its own.' }
/** A standby's note has room for this beside the effect's data. */
const MAX_RESULT_JSON_BYTES = 196_608
/** Larger data are refused before their size is known. */
const MEASURED = { maxBytes: 16_777_216, maxDepth: MAX_CONTROL_DEPTH, maxElements: 65_536, maxStringBytes: 16_777_216 }
const MAX_KEY_LENGTH = 1_024

/**
 * Checks the name and the data that the game gives to a timer or an effect, and returns a copy of the data. Throws
 * BAD_ARGUMENT if `rules` has no function of this name, or if the data are not plain or too large.
 */
export function checkedData(
  kind: 'timers' | 'effects',
  rules: Readonly<Record<string, unknown>> | undefined,
  name: string,
  data: unknown = null,
): CheckedData {
  if (typeof name !== 'string')
    throw new NetError(
      'BAD_ARGUMENT',
      `the first argument is of type ${typeof name}, but must be the name of a function in rules.${kind}.`,
      `Move the function to rules.${kind}, and pass its name.`,
    )
  if (typeof rules?.[name] !== 'function' || !Object.hasOwn(rules, name)) {
    throw new NetError(
      'BAD_ARGUMENT',
      `rules.${kind} has no function "${name}".`,
      `Add the function rules.${kind}.${name}.`,
    )
  }
  return checkedPlain(data, `the data of "${name}"`, kind === 'timers' ? TIMER_LIMITS : EFFECT_LIMITS)
}

/** Returns a copy of what the function of an effect that answers has returned. Throws BAD_ARGUMENT. */
export function checkedResult(name: string, result: unknown): Plain | undefined {
  if (result === undefined) return undefined
  const what = `the data that rules.effects.${name} returned`
  const { data } = checkedPlain(result, what, RESULT_LIMITS)
  // Answers are kept as JSON, in which a control character takes six bytes.
  if (packedBytes(JSON.stringify(data)) <= MAX_RESULT_JSON_BYTES) return data
  throw new NetError('BAD_ARGUMENT', `${what} take over ${MAX_RESULT_JSON_BYTES} bytes as JSON.`, RESULT_LIMITS.remedy)
}

/** Returns a copy of the data of a delivery. Throws BAD_ARGUMENT. */
export function checkedDelivery(name: string, data: unknown = null): Plain {
  return checkedPlain(data, `the data of "${name}"`, DELIVERY_LIMITS).data
}

function checkedPlain(data: unknown, what: string, { maxBytes, maxValues, remedy }: DataLimits): CheckedData {
  assertFits(data, what, maxValues, remedy)
  const bytes = packedBytes(data)
  if (bytes > maxBytes) {
    const problem = `${what} take ${bytes} bytes, but at most ${maxBytes} are allowed.`
    throw new NetError('BAD_ARGUMENT', problem, remedy)
  }
  return { data: copyPlain(data), bytes }
}

export function packedBytes(data: unknown): number {
  return encodeControl(data ?? null, MEASURED).length
}

/** Returns the key as standbys get it. Throws BAD_ARGUMENT if it is no text, is empty or too long. */
export function checkedKey(key: unknown): string {
  if (typeof key === 'string' && key.length > 0 && key.length <= MAX_KEY_LENGTH) return wellFormed(key)
  const what = typeof key === 'string' ? `a string of ${key.length} characters` : `${typeof key} (${String(key)})`
  throw new NetError(
    'BAD_ARGUMENT',
    `the key of an effect is ${what}, which is not allowed.`,
    `Use a string of 1 to ${MAX_KEY_LENGTH} characters, such as the id of a player: String(player.identity).`,
  )
}

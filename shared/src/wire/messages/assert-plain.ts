/**
 * Checks plain data that the game's own code made. The error names the place of the mistake, and what to write in that
 * place.
 */
import { NetError } from '../../errors/error.ts'
import type { Plain } from '../../game/inferred-types.ts'
import { type DataRules, findUnserializable, type Unserializable } from './find-unserializable.ts'
import { isObject, MAX_PLAIN_DEPTH } from './plain-data.ts'

export type PlainLimits = Partial<Omit<DataRules, 'fields'>>

function problemIn(value: unknown, limits: PlainLimits): Unserializable | undefined {
  const fields = (object: unknown) => (isObject(object) ? object : undefined)
  return findUnserializable(value, { maxDepth: MAX_PLAIN_DEPTH, ...limits, fields })
}

function describeProblem({ place, problem }: Unserializable): string {
  return place === '' ? problem : `is not plain data: ${place} ${problem}`
}

/** Returns what is wrong with `value`, such as "is not plain data: hand[2] is NaN", or undefined. */
export function plainProblem(value: unknown, limits: PlainLimits = {}): string | undefined {
  const found = problemIn(value, limits)
  return found && describeProblem(found)
}

/** Throws BAD_ARGUMENT if `value` is not plain data within the limits. `name` says what it is, such as "the identity". */
export function assertPlain(value: unknown, name: string, limits: PlainLimits = {}): asserts value is Plain {
  const found = problemIn(value, limits)
  if (found !== undefined) throw new NetError('BAD_ARGUMENT', `${name} ${describeProblem(found)}.`, found.remedy)
}

/**
 * Checks plain data that the game's own code made. The error names the place of the mistake, and what to write in that
 * place.
 */
import { NetError } from '../../errors/error.ts'
import type { Plain } from '../../game/inferred-types.ts'
import { findUnserializable } from './find-unserializable.ts'
import { isObject, MAX_PLAIN_DEPTH, MAX_PLAIN_VALUES, plainProblem } from './plain-data.ts'

/** Throws BAD_ARGUMENT if `value` is not plain data. `name` says what it is, such as "the identity". */
export function assertPlain(value: unknown, name: string, maxValues = MAX_PLAIN_VALUES): asserts value is Plain {
  const problem = plainProblem(value, MAX_PLAIN_DEPTH, { values: maxValues })
  if (problem === undefined) return
  const found = findUnserializable(value, (object) => (isObject(object) ? object : undefined))
  if (found === undefined) {
    const remedy = `Use at most ${maxValues} values, nested at most ${MAX_PLAIN_DEPTH} levels deep, without cycles.`
    throw new NetError('BAD_ARGUMENT', `${name} ${problem}.`, remedy)
  }
  const what = found.place === '' ? name : `${name} is not plain data: ${found.place.replace(/^\./, '')}`
  throw new NetError('BAD_ARGUMENT', `${what} ${found.problem}.`, found.remedy)
}

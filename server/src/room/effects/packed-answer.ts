/** Turns the result or the refusal of an effect into the text that copies and the database keep, and back. */
import { NetError } from '@tickmesh/shared'
import { cutText, isRecord, parseJson } from '@tickmesh/shared/internal'
import { isThenable } from '../../log/catch-game-errors.ts'
import { handlesAnswer, type UntypedRules } from '../api/check-rules.ts'
import { checkedResult } from '../api/check-timer-and-effect-data.ts'
import type { Effect, EffectFunctions } from '../api/side-effect-api.ts'

/** Longer texts of refusals are cut, in UTF-16 code units. */
const MAX_REFUSAL_LENGTH = 1_000

/** The JSON of `{ result }` or `{ refusal }`. The class tells it from what other effects return. */
export class PackedAnswer {
  readonly json: string

  constructor(outcome: { readonly result: unknown } | { readonly refusal: string }) {
    this.json = JSON.stringify(outcome)
  }
}

/** What a handler, and a crash file, get of a delivery in place of a result: the `id` that its sender gave it. */
export const packDelivery = (idempotencyKey: string) => JSON.stringify({ delivery: idempotencyKey })

export function unpackAnswer(json: string): { id?: string; result: unknown; refusal: NetError | undefined } {
  const outcome = parseJson(json)
  if (!isRecord(outcome)) throw new NetError('MALFORMED', 'the stored answer is damaged.', 'Drop the effect.')
  const { result, refusal, delivery } = outcome
  if (typeof delivery === 'string') return { id: delivery, result: undefined, refusal: undefined }
  return { result, refusal: typeof refusal === 'string' ? new NetError('REQUEST_REFUSED', refusal) : undefined }
}

/**
 * Returns the functions that run a game's effects. Those of effects that answer return a `PackedAnswer`, also after a
 * refusal. They throw if the result cannot be kept, so the effect runs again.
 */
export function effectFunctionsOf(rules: Pick<UntypedRules, 'effects' | 'answers'>): EffectFunctions | undefined {
  const { effects } = rules
  const answering = Object.entries(effects ?? {}).filter(([name]) => handlesAnswer(rules, name))
  if (answering.length === 0) return effects
  const packing = answering.map(([name, run]) => [name, (effect: Effect) => answerOf(name, () => run(effect))])
  return { ...effects, ...Object.fromEntries(packing) }
}

function answerOf(name: string, run: () => unknown): PackedAnswer | Promise<PackedAnswer> {
  const returned = (result: unknown) => new PackedAnswer({ result: checkedResult(name, result) })
  try {
    const result = run()
    return isThenable(result) ? Promise.resolve(result).then(returned, refused) : returned(result)
  } catch (error) {
    return refused(error)
  }
}

function refused(error: unknown): PackedAnswer {
  if (!(error instanceof NetError) || error.code !== 'REQUEST_REFUSED') throw error
  return new PackedAnswer({ refusal: cutText(String(error.text), MAX_REFUSAL_LENGTH) })
}

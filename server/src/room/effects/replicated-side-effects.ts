/** What the copies of a room know of its effects. */
import { flag, optional } from '@tickmesh/shared/internal'
import { handlesAnswer } from '../api/check-rules.ts'
import { RATE_EFFECT } from '../api/ranked-reserved-names.ts'
import { table } from '../state/replicated-table.ts'
import { ANY_DATA, COUNT, NAME, STRING, TIME } from '../state/state-change-validators.ts'

/** An effect that is not done yet, as standbys know it. */
export interface PendingEffect {
  readonly id: string
  /** The tick that started the effect. The effect runs once this tick is logged and, if the room saves, saved. */
  readonly tick: number
  readonly name: string
  readonly data: unknown
  /** Effects with the same name and key run one after the other, and newer effects replace those that wait. */
  readonly key?: string | undefined
  /** Set if `rules.answers` waits for the effect: the id of the player whose answer it is, or ''. */
  readonly answerTo?: string | undefined
  /** The JSON of its `PackedAnswer`, from its arrival until its handler runs. */
  readonly answer?: string | undefined
  /** Unused. Stored matches of releases up to 0.9.0 have it. */
  readonly awaitsSave?: boolean | undefined
  /** Only with a key: when the effect was queued, in microseconds. Copies of releases up to 0.8.0 lack it. */
  readonly version?: number | undefined
}

export const EFFECTS = table<PendingEffect>({
  kind: 'effect',
  off: 'effect-done',
  lasts: 'world',
  fields: {
    id: NAME,
    tick: COUNT,
    name: NAME,
    data: ANY_DATA,
    key: optional(NAME),
    answerTo: optional(STRING),
    answer: optional(STRING),
    awaitsSave: optional(flag),
    version: optional(TIME),
  },
  max: 4_096,
  refusal(effects, { rules }) {
    const name = effects.find(({ name }) => rules.effects?.[name] === undefined && name !== RATE_EFFECT)?.name
    if (name) return `the effect "${name}" is not done, but there is no rules.effects.${name} any more`
    const awaited = effects.find(({ name, answerTo }) => answerTo !== undefined && !handlesAnswer(rules, name))?.name
    return awaited && `the effect "${awaited}" has yet to answer, but there is no rules.answers.${awaited} any more`
  },
})

/** The texts that say which effects are lost, and which hold up the others. */
import type { LogLine } from '../../log/log-line.ts'
import { LimitError } from '../api/limit-error.ts'
import type { UnfinishedEffect } from './keyed-side-effect-queues.ts'
import type { PendingEffect } from './replicated-side-effects.ts'

/** The log never leaves out lines with these events, because each has data that may exist nowhere else. */
export const GIVEN_UP = 'effects-given-up'
export const STALE = 'effects-stale'
export const ANSWER_FAILED = 'answer-failed'

type LostEffect = Pick<PendingEffect, 'name' | 'data'> & { readonly id?: string }

/** This log line has everything that an operator needs to do the effect's work by hand. */
export function givenUpLine(room: string, { id, name, data }: LostEffect, why: string): LogLine {
  const which = id === undefined ? name : `${name} (${id})`
  const message = `rules.effects.${which} was given up, because ${why}. See whether it was done, and if not, do it by hand. Its data: ${JSON.stringify(data ?? null)}`
  return { level: 'error', event: GIVEN_UP, message, room }
}

export function droppedLine(room: string, effects: readonly LostEffect[]): LogLine {
  const which = effects.map(({ name, id }) => `${name} (${id})`).join(', ')
  const message = `these effects are dropped, because the room goes back to a save from before the ticks that queued them: ${which}.`
  return { level: 'warn', event: 'effects-dropped', message, room }
}

export function staleLine(room: string, { id, name, data }: PendingEffect): LogLine {
  const message = `rules.effects.${name} (${id}) does not run here, because this shard's copy of its match is out of date. A standby has taken it over, unless the room was logged as lost. Its data: ${JSON.stringify(data ?? null)}`
  return { level: 'warn', event: STALE, message, room }
}

/** `oldest` is the effect that has been unfinished for the longest time, and `runningMs` the age of its call. */
export function tooManyEffects(
  name: string,
  how: string,
  oldest: UnfinishedEffect | undefined,
  runningMs: number,
): LimitError {
  const problem = `this room already has ${how} unfinished effects, so it cannot start "${name}".${oldest === undefined ? '' : ` The oldest is rules.effects.${oldest.name}, which ${stateOf(oldest, runningMs)}.`}`
  return new LimitError(
    'BAD_STATE',
    problem,
    'Give what it waits for a time limit. For saves, pass a `key` to room.effect: a newer save then replaces those that wait.',
  )
}

function stateOf({ running, failures }: UnfinishedEffect, runningMs: number): string {
  if (running) return `has been running for ${Math.round(runningMs / 1000)} s`
  if (failures > 0) return `has failed ${failures} times. The log says why: look for "effect-failed"`
  return 'waits for its turn'
}

/** The texts that say which effects are lost, and which hold up the others. */
import { NetError } from '@tickmesh/shared'
import type { LogLine } from '../../log/log-line.ts'
import type { Entry } from './effect-entry.ts'
import type { PendingEffect } from './replicated-side-effects.ts'

/** The log never leaves out lines with these events, because each has data that may exist nowhere else. */
export const GIVEN_UP = 'effects-given-up'
export const STALE = 'effects-stale'
export const ANSWER_FAILED = 'answer-failed'

export const SERVER_STOPPED = 'the server has stopped'

/** What may have an effect after this server has stopped. `outbox`: the database has not confirmed that. */
export type Heir = 'journal' | 'save' | 'standbys' | 'outbox' | undefined

type LostEffect = Pick<PendingEffect, 'name' | 'data' | 'key' | 'version'> & { readonly id?: string }

const lostEffects = new WeakMap<LogLine, object>()

/** The effect that this line reports, as a private file keeps it. Undefined for other lines. */
export function lostEffectOf(line: LogLine): object | undefined {
  return lostEffects.get(line)
}

/** `fate` is the sentence after the effect's name. */
function lostLine(
  head: Omit<LogLine, 'message'>,
  { id, name, key, version, data = null }: LostEffect,
  fate: string,
): LogLine {
  const which = id === undefined ? name : `${name} (${id})`
  const line = { ...head, message: `rules.effects.${which} ${fate} Its data: ${JSON.stringify(data)}` }
  lostEffects.set(line, { id, name, key, version, data, fate })
  return line
}

/** This log line has everything that an operator needs to do the effect's work by hand. */
export function givenUpLine(room: string, effect: LostEffect, why: string): LogLine {
  const fate = `was given up, because ${why}. See whether it was done, and if not, do it by hand.`
  return lostLine({ level: 'error', event: GIVEN_UP, room }, effect, fate)
}

/** A request without an answer may have put the effect into the outbox. */
function unconfirmedLine(room: string, effect: LostEffect): LogLine {
  const fate =
    'was given up, because the server has stopped before the database confirmed that the outbox has it. If "tickmesh effects list" shows it, a server delivers it. Otherwise see whether it was done, and if not, do it by hand.'
  return lostLine({ level: 'error', event: GIVEN_UP, room }, effect, fate)
}

/** What a stopping server says of an effect that it has not delivered. */
export function leftLine(room: string, effect: PendingEffect, to: Heir): LogLine {
  if (to === undefined) return givenUpLine(room, effect, SERVER_STOPPED)
  if (to === 'outbox') return unconfirmedLine(room, effect)
  if (to === 'journal') {
    const message = `rules.effects.${effect.name} (${effect.id}) is not done yet. The next server finds it in the journal, so do not apply it by hand.`
    return { level: 'warn', event: 'effects-left', message, room }
  }
  const fate = {
    save: 'belongs to a save that the database has not confirmed. If that save arrives, so does the effect. Otherwise its players go back to before it, so do not apply it by hand.',
    standbys: 'is not done yet, and this shard stops. A standby delivers it, unless all its standbys stop, too.',
  }[to]
  return lostLine({ level: 'warn', event: STALE, room }, effect, fate)
}

export function unprotectedLine(room: string, count: number, why: string): LogLine {
  const message = `the standbys drop this ended match, because ${why}. This shard keeps retrying its ${count} effects, but they are lost if its disk is. Give the cluster a database.`
  return { level: 'warn', event: 'effects-unprotected', message, room }
}

export function droppedLine(room: string, effects: readonly LostEffect[]): LogLine {
  const which = effects.map(({ name, id }) => `${name} (${id})`).join(', ')
  const message = `these effects are dropped, because the room goes back to a save from before the ticks that queued them: ${which}. Do not apply them by hand. If a save of those ticks has arrived unconfirmed, the outbox has them.`
  return { level: 'warn', event: 'effects-dropped', message, room }
}

export function staleLine(room: string, effect: PendingEffect): LogLine {
  const fate =
    "does not run here, because this shard's copy of its match is out of date. A standby has taken it over, unless the room was logged as lost."
  return lostLine({ level: 'warn', event: STALE, room }, effect, fate)
}

/** `oldest` is the effect that has been unfinished for the longest time, and `runningMs` the age of its call. */
export function tooManyEffects(name: string, how: string, oldest: Entry | undefined, runningMs: number): NetError {
  const problem = `this room already has ${how} unfinished effects, so it cannot start "${name}".${oldest === undefined ? '' : ` The oldest is rules.effects.${oldest.name}, which ${stateOf(oldest, runningMs)}.`}`
  return new NetError(
    'BAD_STATE',
    problem,
    'Give what it waits for a time limit. For saves, pass a `key` to room.effect: a newer save then replaces those that wait.',
  )
}

function stateOf({ running, failures }: Entry, runningMs: number): string {
  if (running) return `has been running for ${Math.round(runningMs / 1000)} s`
  if (failures > 0) return `has failed ${failures} times. The log says why: look for "effect-failed"`
  return 'waits for its turn, or for the database to save its tick'
}

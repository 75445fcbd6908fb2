/** Tells game code once that a timer has run out. */
import { FULL_TEXTS } from '#texts'
import { usageError } from '../errors/usage-error.ts'
import { isRefused, LOCKED_IDLE, LOCKED_PAST, LOCKED_SHOWN, RowView, UNLOCKED } from '../fields/row-view.ts'
import { hasOwn } from '../platform/has-own.ts'
import type { View, World } from '../world/world.ts'
import { hasEnded, markSeen, RULES, STEPS, seeingIn, seenBy } from './seen-timer.ts'

/** The names of an entity's `timer` fields. */
type TimerName<Entity> = {
  [Name in keyof Entity]: 'timerSeconds' extends keyof Entity[Name] ? Name : never
}[keyof Entity] &
  string

/**
 * True in the first tick in which you ask after a `timer` field has run out, unless it was cancelled or started again. The
 * end waits until then. Steps with their commands see it once, and so do the other rules. Clients read the time left, or
 * get an event.
 *
 * For an entity that it does not predict, a client sees the end only in the timer's last tick. An end that no one has
 * seen is saved in a character as 0.001 s, if this server has called `ranOut` for that field.
 *
 *     step(bomb, _input, ctx) {
 *       if (ranOut(bomb, 'fuse')) ctx.despawn(bomb)
 *     }
 */
export function ranOut<Entity extends { readonly id: number }>(entity: Entity, name: TimerName<Entity>): boolean {
  if (!(entity instanceof RowView)) throw notSimulated(name, 'a copy of an entity, or in a motion')
  const view = entity as RowView as View
  const world = view.world as World
  const column = world.byName[view.type]?.type.timers?.columns.get(name)
  if (column === undefined)
    throw usageError(
      'BAD_ARGUMENT',
      `ranOut(${view.type}, ${name})`,
      FULL_TEXTS && [`ranOut got ${view.type}.${name}, which is no timer.`, 'Declare the field as timer(maxSeconds).'],
    )
  if (world.viewsLocked === LOCKED_SHOWN || world.viewsLocked === LOCKED_PAST) {
    if (world.strict) throw notSimulated(name, 'a drawn or rewound entity, which is between two ticks')
    return false
  }
  // The getter of a server-only field throws on a client.
  if (world.strict && world.hidesServerFields && !hasOwn(view, name)) Reflect.get(view, name)
  if (view.locked === LOCKED_IDLE) world.wake?.()
  column.isAwaited = true
  const at = column.offset + view.row
  const stored = view.ints[at] as number
  const { timerReads, instantEndsUntil = 0 } = world
  const tick = timerReads?.late?.tick ?? world.tick
  if (!hasEnded(stored, tick)) return false
  const reader = timerReads?.isInRules() ? RULES : STEPS
  if ((seeingIn(stored, tick) & reader) !== 0) return true
  if (reader === STEPS && timerReads?.wasSeenWithout(view, column, tick)) return true
  if ((seenBy(stored) & reader) !== 0) return false
  // An end that gets no mark must not be reported twice. A client cannot mark what it does not predict.
  if (view.locked > UNLOCKED || !view.alive || (stored > 0 && stored <= instantEndsUntil)) return stored === tick
  if (isRefused(view, column.place)) return false
  view.ints[at] = markSeen(stored, reader, tick)
  if (reader === STEPS) timerReads?.seenBySteps(view, column, tick)
  return true
}

function notSimulated(name: string, what: string): Error {
  return usageError(
    'BAD_ARGUMENT',
    `ranOut(…, ${name})`,
    FULL_TEXTS && [
      `ranOut(…, '${name}') was called for ${what}.`,
      'Call it in a step or in the rules, and emit an event there. Elsewhere, read the time left.',
    ],
  )
}

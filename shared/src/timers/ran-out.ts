/** Tells game code the one tick in which a timer runs out. */
import { FULL_TEXTS } from '#texts'
import { usageError } from '../errors/usage-error.ts'
import { LOCKED_IDLE, LOCKED_PAST, LOCKED_SHOWN, RowView } from '../fields/row-view.ts'
import { hasOwn } from '../platform/has-own.ts'
import type { View, World } from '../world/world.ts'

/** The names of an entity's `timer` fields. */
type TimerName<Entity> = {
  [Name in keyof Entity]: 'timerSeconds' extends keyof Entity[Name] ? Name : never
}[keyof Entity] &
  string

/**
 * True in the one tick in which a `timer` field runs out, unless it was cancelled or started again. Call it in a step or
 * in the rules. Clients read the time left, or get an event.
 *
 *     step(bomb, _input, ctx) {
 *       if (ranOut(bomb, 'fuse')) ctx.despawn(bomb)
 *     }
 */
export function ranOut<Entity extends { readonly id: number }>(entity: Entity, name: TimerName<Entity>): boolean {
  if (!(entity instanceof RowView)) throw notSimulated(name, 'a copy of an entity, or in a motion')
  const view = entity as RowView as View
  const world = view.world as World
  const offset = world.byName[view.type]?.type.timers?.offsetsByName.get(name)
  if (offset === undefined)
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
  const endTick = view.ints[offset + view.row] as number
  const tick = world.timerReads?.late?.tick ?? world.tick
  if (endTick <= 0 || endTick > tick) return false
  return endTick === tick || world.timerReads?.hasMissed?.(view, offset, endTick, tick) === true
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

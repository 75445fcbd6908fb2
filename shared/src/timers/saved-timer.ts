/** A saved field keeps a timer's end that the game has yet to see, as a time so short that it runs out in the next tick. */
import type { View, World } from '../world/world.ts'
import { hasEnded, seenBy } from './seen-timer.ts'

/** A running timer has at least one tick left, which is more. */
const UNSEEN_END_SECONDS = 0.001

/**
 * Returns what to save for a field that is a timer with an unseen end, and otherwise undefined. A timer for which `ranOut`
 * is never called, such as a cooldown, is saved as 0.
 */
export function unseenEndOf(view: View, name: string): number | undefined {
  const world = view.world as World
  const column = world.byName[view.type]?.type.timers?.columns.get(name)
  if (!column?.isAwaited) return undefined
  const stored = view.ints[column.offset + view.row] ?? 0
  return hasEnded(stored, world.tick) && seenBy(stored) === 0 ? UNSEEN_END_SECONDS : undefined
}

/** Call this for a saved value that a field gets. An unseen end then stays one, also if this process never calls `ranOut`. */
export function noteSavedEnd(view: View, name: string, saved: unknown): void {
  const column = (view.world as World).byName[view.type]?.type.timers?.columns.get(name)
  if (column !== undefined && saved === UNSEEN_END_SECONDS) column.isAwaited = true
}

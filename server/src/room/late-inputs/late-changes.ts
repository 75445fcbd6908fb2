/**
 * What one seat's late ticks and their commands have changed. It has landed in the room's tick, so the past lacks it. The
 * seat's next late ticks must see it, or they would take the same coin again.
 */
import type { World } from '@tickmesh/shared/internal'
import { applyChange, type Change } from './world-changes.ts'

export class LateChanges {
  /** By entity and column, in the order of their first change. `tick` is the room's tick in which it has landed. */
  private readonly landed = new Map<string, { readonly change: Change; readonly tick: number }>()

  add(changes: readonly Change[], presentTick: number, keptTicks: number): void {
    const { landed } = this
    for (const [key, { tick }] of landed) if (presentTick - tick > keptTicks) landed.delete(key)
    for (const change of changes) landed.set(`${change.id} ${change.at}`, { change, tick: presentTick })
  }

  /** `past` already has what has landed up to `pastTick`. */
  applyTo(past: World, pastTick: number): void {
    if (this.landed.size === 0) return
    for (const { change, tick } of this.landed.values()) if (tick > pastTick) applyChange(past, change)
  }
}

/** Moves entities by one tick, to predict the next snapshot. */
import { FLAG_ASLEEP, HEADER_COUNTS } from '../../game/compiled-game.ts'
import type { World } from '../../world/world.ts'
import { linearTick } from './field-residuals.ts'
import type { TypePlan } from './snapshot-layout.ts'

/**
 * Moves all entities of a type, except those that are asleep. If a `motion` function throws, the changes that it has
 * made are kept.
 */
export function moveRows(plan: TypePlan, world: World, dt: number): void {
  const count = world.ints[HEADER_COUNTS + plan.index] ?? 0
  if (plan.linear.length > 0) moveLinear(plan, world.ints, count, dt)
  else moveByViews(plan, world, count, dt)
}

function moveByViews(plan: TypePlan, world: World, count: number, dt: number): void {
  const { ints } = world
  const { motion } = plan.type
  const table = world.table(plan.index)
  if (motion === undefined) return
  let row = 0
  while (row < count) {
    try {
      for (; row < count; row++) {
        if (((ints[plan.flags + row] ?? 0) & FLAG_ASLEEP) !== 0) continue
        motion(table.viewAt(row), world.heldView(ints[plan.owners + row] ?? 0), dt, world.level)
      }
    } catch {
      row++
    }
  }
}

export function moveLinear(plan: TypePlan, ints: Int32Array, count: number, dt: number): void {
  for (let n = 0; n < plan.linear.length; n++) {
    const pair = plan.linear[n]
    if (pair === undefined) continue
    const { position, velocity } = pair
    for (let row = 0; row < count; row++) {
      if (((ints[plan.flags + row] ?? 0) & FLAG_ASLEEP) !== 0) continue
      const at = position.offset + row
      ints[at] = linearTick(position, velocity, ints[at] ?? 0, ints[velocity.offset + row] ?? 0, dt)
    }
  }
}

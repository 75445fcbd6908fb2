/**
 * Moves entities by their type's `motion`, with the inputs that their owners hold. Clients use it to keep entities
 * moving when no newer snapshot has arrived.
 */

import { noteWrite, UNLOCKED } from '../fields/row-view.ts'
import { COLUMN_FLAGS, COLUMN_OWNER, type CompiledEntity, FLAG_ASLEEP, FLAG_DEAD } from '../game/compiled-game.ts'
import { running } from '../game/physics.ts'
import type { View } from './entity-view.ts'
import type { World } from './world.ts'

/**
 * Moves one entity by one tick, even if game code cannot write it at the moment. Values that leave a field's range are
 * clamped.
 */
export function moveEntity(world: World, type: CompiledEntity, view: View, dt: number): void {
  const { motion } = type
  if (motion === undefined) return
  // A `linear` motion does not use the setters.
  noteWrite(view)
  const { locked } = view
  if (locked > UNLOCKED) view.locked = UNLOCKED
  world.clamping = true
  try {
    const seat =
      world.game.attachments?.seatOf(view) ?? world.ints[type.base + COLUMN_OWNER * type.rows + view.row] ?? 0
    motion(view, world.heldView(seat), dt, world.level)
  } finally {
    world.clamping = false
    world.tables[type.index]?.places?.moved(view.row)
    if (locked > UNLOCKED) view.locked = locked
  }
}

/**
 * Like `moveEntity`, in a world that is only drawn or aimed at. A motion that throws there must not end the display
 * frame, or be blamed on the step that has called `ctx.seenBy`. Development reports it.
 */
export function extrapolateEntity(world: World, type: CompiledEntity, view: View, dt: number): void {
  try {
    moveEntity(world, type, view, dt)
  } catch (error) {
    if (world.strict) throw error
  }
}

/** Moves all entities by one tick, except those that are asleep. */
export function advanceByMotion(world: World, dt: number): void {
  const outer = running.physicsRevision
  running.physicsRevision = world.physicsRevision
  try {
    for (let index = 0; index < world.tables.length; index++) moveTable(world, index, dt)
  } finally {
    running.physicsRevision = outer
  }
}

/** Like `advanceByMotion`, for one entity type. */
export function moveTable(world: World, index: number, dt: number): void {
  const table = world.table(index)
  const { type, count } = table
  type.timers?.advance(world.ints)
  if (type.motion === undefined) return
  const flags = type.base + COLUMN_FLAGS * type.rows
  for (let row = 0; row < count; row++)
    if (((world.ints[flags + row] ?? 0) & (FLAG_ASLEEP | FLAG_DEAD)) === 0)
      extrapolateEntity(world, type, table.viewAt(row), dt)
}

/** Gives each field of an entity type a place in a world's memory. */

import type { Hitbox } from '../collision/hitbox.ts'
import type { HitboxParts } from '../collision/hitbox-parts.ts'
import { isGroundedFlag } from '../fields/grounded-flag.ts'
import type { Up } from '../fields/up-axis.ts'
import type { PlatformField } from '../game/attachments.ts'
import { BUILT_IN_COLUMNS, type CompiledEntity, type CompiledGame } from '../game/compiled-game.ts'
import { AXES, type AxisResolver, axisResolver, slidingFields } from '../game/position.ts'
import type { UntypedEntity } from '../game/untyped-definition.ts'
import { linearMotion, linearPairs } from './linear-motion.ts'

export function compileEntity(
  name: string,
  entity: UntypedEntity,
  index: number,
  base: number,
  up: Up,
): CompiledEntity {
  const max = entity.max ?? 256
  const rows = max + 1
  const fields = Object.entries(entity.fields).map(([name, field], at) => {
    const column = BUILT_IN_COLUMNS + at
    return { name, field, column, offset: base + column * rows }
  })
  const { motion } = entity
  const resolve = axisResolver(entity, up)
  const linear = typeof motion === 'object' ? linearPairs(fields, motion) : []
  const type = {
    name,
    index,
    max,
    rows,
    base,
    columns: BUILT_IN_COLUMNS + fields.length,
    fields,
    position: AXES.map((axis) => fields.find(({ name }) => name === resolve(axis))),
    namesPosition: entity.position !== undefined,
    hitbox: entity.hitbox && atPosition(entity.hitbox, resolve),
    grounded: fields.find(({ field }) => isGroundedFlag(field)),
    platformRadius: entity.platformRadius,
    placeIndex: entity.index?.on(up, resolve),
    timers: fields.find(({ field }) => field.timer)?.field.timer?.compile({ name, fields, index, base, rows }),
    motion:
      typeof motion === 'object' ? linearMotion(fields, linear) : (motion?.bind(entity) as CompiledEntity['motion']),
    linear,
    step: entity.step?.bind(entity),
    grid: entity.grid,
  }
  return { ...type, sliding: slidingFields(type) }
}

/** Types can share a hitbox, so one with other fields for its axes gets a copy. */
function atPosition(hitbox: Hitbox | HitboxParts, resolve: AxisResolver): Hitbox | HitboxParts {
  let placed = hitbox
  for (const axis of AXES.slice(0, hitbox.dimensions)) {
    const name: string = Reflect.get(hitbox, axis)
    if (resolve(name) !== name) placed = Object.setPrototypeOf({ ...placed, [axis]: resolve(name) }, hitbox)
  }
  return placed
}

/** The first field with blocks brings the code for all of them. */
export function compileBlocks(entities: readonly CompiledEntity[]): CompiledGame['blocks'] {
  for (const { fields } of entities)
    for (const { field } of fields) if (field.block) return field.block.compile(entities)
  return undefined
}

export function compilePlatformRefs(entities: readonly CompiledEntity[]): CompiledGame['platformRefs'] {
  for (const { fields } of entities)
    for (const { field } of fields) if ('compileRefs' in field) return (field as PlatformField).compileRefs(entities)
  return undefined
}

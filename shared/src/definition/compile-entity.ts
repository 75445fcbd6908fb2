/** Gives each field of an entity type a place in a world's memory. */

import { isGroundedFlag } from '../fields/grounded-flag.ts'
import type { Up } from '../fields/up-axis.ts'
import type { PlatformField } from '../game/attachments.ts'
import { BUILT_IN_COLUMNS, type CompiledEntity, type CompiledGame } from '../game/compiled-game.ts'
import { AXES, axisResolver, positionOption, slidingFields } from '../game/position.ts'
import type { UntypedEntity } from '../game/untyped-definition.ts'
import type { HitboxRewind } from '../sim/lag-compensation/hitbox-rewind.ts'
import type { CompilingMotion } from './linear-motion.ts'

export function compileEntity(
  name: string,
  entity: UntypedEntity,
  index: number,
  base: number,
  up: Up,
  declaresPositions = false,
): CompiledEntity {
  const max = entity.max ?? 256
  const rows = max + 1
  const fields = Object.entries(entity.fields).map(([name, field], at) => {
    const column = BUILT_IN_COLUMNS + at
    return { name, field, column, offset: base + column * rows }
  })
  const { motion } = entity
  const resolve = axisResolver(entity, up, declaresPositions)
  const type = {
    name,
    index,
    max,
    rows,
    base,
    columns: BUILT_IN_COLUMNS + fields.length,
    fields,
    position: AXES.map((axis) => fields.find(({ name }) => name === resolve(axis))),
    namesPosition: positionOption(entity, declaresPositions) !== undefined,
    hitbox: entity.hitbox && (entity.hitbox.rewind() as HitboxRewind).atPosition(entity.hitbox, resolve),
    grounded: fields.find(({ field }) => isGroundedFlag(field)),
    platformRadius: entity.platformRadius,
    placeIndex: entity.index?.on(up, resolve),
    timers: fields.find(({ field }) => field.timer)?.field.timer?.compile({ fields, index, base, rows }),
    ...(typeof motion === 'object'
      ? (motion as typeof motion & CompilingMotion).compile(fields, motion)
      : { linear: [], motion: motion?.bind(entity) as CompiledEntity['motion'] }),
    step: entity.step?.bind(entity),
    grid: entity.grid,
  }
  return { ...type, sliding: slidingFields(type, declaresPositions) }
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

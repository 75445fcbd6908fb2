/** Gives each field of an entity type a place in a world's memory. */

import { isGroundedFlag } from '../fields/grounded-flag.ts'
import type { Up } from '../fields/up-axis.ts'
import { BUILT_IN_COLUMNS, type CompiledEntity, type CompiledGame } from '../game/compiled-game.ts'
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
  const { hitbox, motion } = entity
  const linear = typeof motion === 'object' ? linearPairs(fields, motion) : []
  return {
    name,
    index,
    max,
    rows,
    base,
    columns: BUILT_IN_COLUMNS + fields.length,
    fields,
    hitbox,
    grounded: fields.find(({ field }) => isGroundedFlag(field)),
    platformRadius: entity.platformRadius,
    placeIndex: entity.index?.on(up),
    timers: fields.find(({ field }) => field.timer)?.field.timer?.compile({ fields, index, base, rows }),
    motion:
      typeof motion === 'object' ? linearMotion(fields, linear) : (motion?.bind(entity) as CompiledEntity['motion']),
    linear,
    step: entity.step?.bind(entity),
    grid: entity.grid,
  }
}

/** The first field with blocks brings the code for all of them. */
export function compileBlocks(entities: readonly CompiledEntity[]): CompiledGame['blocks'] {
  for (const { fields } of entities)
    for (const { field } of fields) if (field.block) return field.block.compile(entities)
  return undefined
}

/** Finds properties that game code has added to entities. JavaScript allows that, but only fields are replicated. */
import type { World } from '@tickmesh/shared/internal'
import type { ProblemCollector } from './problem.ts'

/** The entities of a larger table take turns. */
const MAX_PER_TICK = 32

export function findUndeclaredFields({ tables, tick }: World, problemCollector: ProblemCollector): void {
  for (const { type, views } of tables) {
    if (type.grid !== undefined) continue
    const stride = Math.ceil(views.length / MAX_PER_TICK)
    for (let row = tick % stride; row < views.length; row += stride)
      for (const place of undeclaredIn(views[row], type.name))
        problemCollector.warn(
          'UNDECLARED_FIELD',
          `entities.${place}`,
          `${place} was written, but is not declared. Clients never receive it, and a migration or failover loses it.`,
          `Declare it in entities.${type.name}.fields, or correct its name.`,
        )
  }
}

/** Declared fields are accessors, also within flags and records. */
function undeclaredIn(object: unknown, place: string): string[] {
  if (typeof object !== 'object' || object === null || Symbol.iterator in object) return []
  return Object.entries(object).flatMap(([name, value]) =>
    Object.getOwnPropertyDescriptor(object, name)?.get ? undeclaredIn(value, `${place}.${name}`) : `${place}.${name}`,
  )
}

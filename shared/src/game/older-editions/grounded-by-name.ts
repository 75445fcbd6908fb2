/** Editions 1 to 3 take any field with the name `grounded` for a `groundedFlag`. */

interface EntityType<Field> {
  readonly fields: readonly Field[]
  readonly grounded?: Field | undefined
}

interface Named {
  readonly name: string
}

export function fieldNamedGrounded<Field extends Named>({ fields }: EntityType<Field>): Field | undefined {
  return fields.find(({ name }) => name === 'grounded')
}

export function withGroundedByName<Type extends EntityType<Named>>(type: Type): Type {
  return { ...type, grounded: type.grounded ?? fieldNamedGrounded(type) }
}

export interface GameParts {
  readonly physics?: unknown
  readonly level?: unknown
  readonly entities: readonly EntityType<Named>[]
}

/** True for a game with bodies, and for one that is likely to call `walk`. */
export function seemsToUsePhysics({ physics, level, entities }: GameParts): boolean {
  return (physics ?? level) !== undefined || entities.some(fieldNamedGrounded)
}

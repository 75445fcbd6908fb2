/** The field that declares an entity type to be a character. */
import { type AnyField, bool, type Field } from './field.ts'

/**
 * A `bool` that is true while a character stands, and false while it is in the air. Your step or `walk` sets it. With it,
 * clients render the character on its moving parent, also during a jump, and lag compensation does the same.
 *
 *     hero: { fields: { x: place, y: place, grounded: groundedFlag(), on: parentRef() } },
 */
export function groundedFlag(initial = false): Field<boolean, 'public'> {
  const field = { ...bool(initial), isGroundedFlag: true }
  return field
}

export const isGroundedFlag = (field: AnyField): boolean => 'isGroundedFlag' in field && field.isGroundedFlag === true

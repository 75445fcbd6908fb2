/** The field that attaches an entity to another. */
import { checkOptions, keepUnknownOptions } from '#check-options'
import { type EntityId, entityRef, type Field } from '../fields/field.ts'
import type { Up } from '../fields/up-axis.ts'
import type { CompiledEntity, PredictRule } from '../game/compiled-game.ts'
import type { CompiledAttachments, ParentField } from '../game/parent-field.ts'
import { AttachmentSystem } from './attachment-system.ts'

/**
 * A field with the id of the entity's parent. It attaches an item to a hand, or a passenger to a van. `NO_ENTITY`
 * detaches it. A child moves with its parent, steps after it, and is drawn on it on every screen.
 *
 *     pot: { fields: { x: place, y: place, carrier: parentRef() } },
 *     // In the step of a cook:
 *     if (input.grab && pot.carrier === NO_ENTITY) pot.carrier = cook.id
 *
 * Clients predict all unowned entities of a type with this field, so a step can grab them. If a type has several such
 * fields, the first that is set counts.
 *
 * A child's own `motion` still runs. If your code sets a child's position, the child does not also follow its parent in
 * that stage of the tick.
 */
export function parentRef(
  options: {
    /** The parent's `step` and `motion` get the inputs of this entity's owner, whose client predicts the parent. */
    readonly steers?: boolean
    /**
     * The child also turns with its parent: by the parent's first `angle` field, or the rotation of a 3D body.
     *
     * It turns from the x axis towards the y axis. If the parent has a `z` field and `up` is not `'z'`, it turns around
     * the y axis, like `rotation.y` in three.js. A rotation field that both have, such as `heading`, changes alike.
     */
    readonly turns?: boolean
  } = {},
): Field<EntityId, 'public'> {
  checkOptions('parentRef', options)
  const parent = { steers: options.steers === true, turns: options.turns === true, compile: attachmentsOf }
  const field: Field<EntityId, 'public'> & ParentField = { ...entityRef(), parent }
  keepUnknownOptions('parentRef', options, field)
  return field
}

function attachmentsOf(entities: readonly CompiledEntity[], predict: PredictRule, up: Up): CompiledAttachments {
  return new AttachmentSystem(entities, predict, up)
}

/** Hides a field from clients. A function brings the code that its fields need, so other games do not load it. */

import type { Field } from '../fields/field.ts'
import { type TeamField, Teams } from '../game/teams.ts'
import { hideOnClients, type ServerField } from '../world/server-only-field.ts'

/**
 * Hides an entity's field from all players but the entity's owner. Other clients see its initial value.
 *
 *     fields: { ammo: ownerOnly(int(0, 99)) }
 */
export function ownerOnly<Value>(field: Field<Value, 'public'>): Field<Value, 'owner'> {
  return { ...field, visibility: 'owner' }
}

/**
 * Hides an entity's field from all clients, such as the card on top of the pile. In development, reading it in code that
 * also runs on clients throws an error.
 */
export function serverOnly<Value>(field: Field<Value, 'public'>): Field<Value, 'server'> {
  const hidden: Field<Value, 'server'> & ServerField = { ...field, visibility: 'server', hide: hideOnClients }
  return hidden
}

/**
 * Hides an entity's field from all players but the entity's owner and its teammates: `health: teamOnly(int(0, 100))`.
 * The rules make teams: `player.team = 2`. On other clients, the field has its initial value. If an entity has no
 * owner, no player gets the field.
 */
export function teamOnly<Value>(field: Field<Value, 'public'>): Field<Value, 'team'> {
  const hidden: Field<Value, 'team'> & TeamField = { ...field, visibility: 'team', Teams }
  return hidden
}

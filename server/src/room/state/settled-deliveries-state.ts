/** The deliveries that a room has settled, and that the database may still have as pending. */
import { is, optional } from '@tickmesh/shared/internal'
import { SETTLED_STATES, type SettledDelivery } from '../../store/delivery-api.ts'
import { table } from './replicated-table.ts'
import { STRING } from './state-change-validators.ts'

/** `owner` is the key of the character's row. */
export type CharacterDelivery = SettledDelivery & { readonly owner: string }

export const SETTLED_DELIVERIES = table<CharacterDelivery>({
  kind: 'settled-delivery',
  lasts: 'session',
  fields: {
    id: STRING,
    owner: STRING,
    state: is((value): value is SettledDelivery['state'] => SETTLED_STATES.some((state) => state === value)),
    outcome: optional(STRING),
  },
  // A room stops reading deliveries far below this.
  max: 65_536,
})

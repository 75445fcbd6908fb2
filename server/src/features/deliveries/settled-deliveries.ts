/**
 * The deliveries that a room has settled, until the database confirms the save. They are a part of their character's
 * content, so a save has both what a delivery has given and its end, or neither.
 */
import { OWNED_EFFECTS } from '../../room/state/owned-effects-state.ts'
import type { Rows } from '../../room/state/replicated-state-api.ts'
import { type CharacterDelivery, SETTLED_DELIVERIES } from '../../room/state/settled-deliveries-state.ts'
import type { Content, RowChange } from '../../store/store-api.ts'
import { idempotencyKeyOf } from './delivery-ids.ts'
import { OwnedRows } from './owned-rows.ts'
import { outcomeOf } from './pending-edit.ts'

/** In a copy of 0.9.0, a delivery is an owned effect of this game. An edit has the stage `failed` once it is settled. */
export const FORMER_DELIVERY_GAME = '*'

export class SettledDeliveries extends OwnedRows<CharacterDelivery> {
  constructor() {
    super(SETTLED_DELIVERIES)
  }

  addTo(owner: string, content: Content | undefined): Content | undefined {
    const settled = this.of(owner).map(({ id, state, outcome }) => ({ id, state, outcome }))
    if (content === undefined || settled.length === 0) return content
    // Only edits have an outcome. The character's history keeps the state before an edit.
    const edit = settled.findLast(({ state, outcome }) => state === 'applied' && outcome !== undefined)
    return { ...content, ...(edit && { edit: idempotencyKeyOf(edit.id) }), settled }
  }

  confirmed(rows: readonly RowChange[]): void {
    if (this.size === 0) return
    for (const { content } of rows) for (const { id } of content?.settled ?? []) this.delete(id)
  }

  /** A copy has no pending deliveries. The room reads them again. */
  inherit(stateTables: Rows, holds: (owner: string) => boolean): void {
    for (const delivery of [...formerDeliveries(stateTables), ...stateTables.rowsOf(SETTLED_DELIVERIES)])
      if (holds(delivery.owner)) this.set(delivery)
  }
}

function formerDeliveries(stateTables: Rows): CharacterDelivery[] {
  return stateTables.rowsOf(OWNED_EFFECTS).flatMap(({ id, owner, game, stage, answer, isParked }) => {
    // A shard of 0.8.0 has parked a delivery whose handler threw.
    if (game !== FORMER_DELIVERY_GAME || stage === 'stored' || isParked === true) return []
    const state = outcomeOf(answer).refusal === undefined ? 'applied' : 'refused'
    return { id, owner, state, outcome: answer }
  })
}

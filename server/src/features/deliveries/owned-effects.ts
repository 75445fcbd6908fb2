/**
 * The effects that answer to the characters of one save session. Their changes to the outbox are a part of the character's
 * content, so each save has both or neither: the price and the new effect, the purchase and the effect's removal.
 */
import { parseJson } from '@tickmesh/shared/internal'
import { type CharacterEffect, OWNED_EFFECTS } from '../../room/state/owned-effects-state.ts'
import type { Rows } from '../../room/state/replicated-state-api.ts'
import type { OwnedEffect } from '../../store/outbox-api.ts'
import { splitKey } from '../../store/row-key.ts'
import type { Content, RowChange } from '../../store/store-api.ts'
import { OwnedRows } from './owned-rows.ts'
import { FORMER_DELIVERY_GAME } from './settled-deliveries.ts'

export class OwnedEffects extends OwnedRows<CharacterEffect> {
  /** Called when effects may have become due, because a save is confirmed while there are some. */
  readonly listeners = new Set<() => void>()

  constructor() {
    super(OWNED_EFFECTS)
  }

  /** Whether the database may lack a change to the effects of this character. */
  isUnsaved(owner: string): boolean {
    return this.of(owner).some(({ stage }) => stage !== 'stored')
  }

  /** Adds an effect that the database has returned with its character. */
  load(owner: string, { id, game, room, name, data, answer, parked }: OwnedEffect): void {
    this.set({ id, owner, game, room, name, data: parseJson(data), stage: 'stored', answer, isParked: parked === 1 })
  }

  /** Returns the character's content for a save, with all changes to its effects that the database may lack. */
  addTo(owner: string, content: Content | undefined): Content | undefined {
    const changed = this.of(owner).filter(({ stage }) => stage !== 'stored')
    if (content === undefined || changed.length === 0) return content
    const account = splitKey(owner).id
    const added = changed
      .filter(({ stage }) => stage === 'new')
      .map(({ id, game, room, name, data }) => ({ id, game, room, name, data: JSON.stringify(data), owner, account }))
    const removed = changed.filter(({ stage }) => stage === 'handled').map(({ id }) => id)
    const failed = changed
      .filter(({ stage }) => stage === 'failed')
      .map(({ id, name, answer = '' }) => ({ id, answer, error: `rules.answers.${name} threw an error` }))
    return { ...content, outbox: { added, removed, failed } }
  }

  confirmed(rows: readonly RowChange[]): void {
    if (this.size === 0) return
    for (const { key, content, frees } of rows) {
      for (const { id } of content?.outbox?.added ?? []) this.#stored(id, 'new')
      for (const { id } of content?.outbox?.failed ?? []) this.#stored(id, 'failed')
      for (const id of content?.outbox?.removed ?? []) this.delete(id)
      if (frees) this.forget(key)
    }
    for (const listener of this.listeners) listener()
  }

  #stored(id: string, savedStage: CharacterEffect['stage']): void {
    const effect = this.get(id)
    if (effect?.stage === savedStage) this.set({ ...effect, stage: 'stored' })
  }

  inherit(stateTables: Rows, holds: (owner: string) => boolean): void {
    for (const effect of stateTables.rowsOf(OWNED_EFFECTS))
      if (effect.game !== FORMER_DELIVERY_GAME && holds(effect.owner)) this.set(effect)
  }
}

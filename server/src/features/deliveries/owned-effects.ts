/**
 * The effects that answer to the characters of one save session. Their changes to the outbox are a part of the character's
 * content, so each save has both or neither: the price and the new effect, the purchase and the effect's removal.
 */
import { parseJson } from '@tickmesh/shared/internal'
import { type CharacterEffect, OWNED_EFFECTS } from '../../room/state/owned-effects-state.ts'
import type { Rows, StateNote } from '../../room/state/replicated-state-api.ts'
import { ANY_GAME } from '../../store/delivery-api.ts'
import type { OwnedEffect } from '../../store/outbox-api.ts'
import { splitKey } from '../../store/row-key.ts'
import type { Content, RowChange } from '../../store/store-api.ts'
import { outcomeOf, unpackEdit } from './pending-edit.ts'

export class OwnedEffects {
  /** Called when effects may have become due: they were read, or a save is confirmed while there are some. */
  readonly listeners = new Set<() => void>()
  /** The oldest comes first. */
  readonly #effects = new Map<string, CharacterEffect>()
  /** The same, by the key of their character. */
  readonly #byOwner = new Map<string, Map<string, CharacterEffect>>()
  /** The ids of the effects whose newest state the standbys lack. */
  readonly #unnoted = new Set<string>()
  /** The notes after the newest tick. Like those of the rows, they must lack later changes. */
  readonly #noted = new Map<string, StateNote>()

  get all(): CharacterEffect[] {
    return [...this.#effects.values()]
  }

  get size(): number {
    return this.#effects.size
  }

  of(owner: string): CharacterEffect[] {
    return [...(this.#byOwner.get(owner)?.values() ?? [])]
  }

  changed(): void {
    for (const listener of this.listeners) listener()
  }

  /** Whether the database may lack a change to the effects of this character. */
  isUnsaved(owner: string): boolean {
    return this.of(owner).some(({ stage }) => stage !== 'stored')
  }

  set(effect: CharacterEffect): void {
    this.#effects.set(effect.id, effect)
    this.#byOwner.set(effect.owner, (this.#byOwner.get(effect.owner) ?? new Map()).set(effect.id, effect))
    this.#unnoted.add(effect.id)
  }

  delete(id: string): void {
    const owner = this.#effects.get(id)?.owner
    if (owner === undefined) return
    const own = this.#byOwner.get(owner)
    own?.delete(id)
    if (own?.size === 0) this.#byOwner.delete(owner)
    this.#effects.delete(id)
    this.#unnoted.add(id)
  }

  /** Adds an effect that the database has returned with its character. */
  load(owner: string, { id, game, room, name, data, answer, parked }: OwnedEffect): void {
    this.set({ id, owner, game, room, name, data: parseJson(data), stage: 'stored', answer, isParked: parked === 1 })
  }

  /** Call this when the save session no longer holds the character. */
  forget(owner: string): void {
    for (const { id } of this.of(owner)) this.delete(id)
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
    const settled = changed.filter(({ stage }) => stage === 'failed')
    const failed = settled.map((effect) => ({ id: effect.id, answer: effect.answer ?? '', error: errorOf(effect) }))
    // The character's history keeps the state before an edit.
    const applied = settled.findLast((effect) => errorOf(effect) === undefined)
    return { ...content, ...(applied && { edit: unpackEdit(applied.data).id }), outbox: { added, removed, failed } }
  }

  confirmed(rows: readonly RowChange[]): void {
    if (this.#effects.size === 0) return
    for (const { key, content, frees } of rows) {
      for (const { id } of content?.outbox?.added ?? []) this.#stored(id, 'new')
      for (const { id } of content?.outbox?.failed ?? []) this.#stored(id, 'failed')
      for (const id of content?.outbox?.removed ?? []) this.delete(id)
      if (frees) this.forget(key)
    }
    this.changed()
  }

  #stored(id: string, savedStage: CharacterEffect['stage']): void {
    const effect = this.#effects.get(id)
    if (effect?.stage !== savedStage) return
    // A settled edit is its caller's business from now on.
    if (effect.game === ANY_GAME) this.delete(id)
    else this.set({ ...effect, stage: 'stored' })
  }

  inherit(stateTables: Rows, holds: (owner: string) => boolean): void {
    for (const effect of stateTables.rowsOf(OWNED_EFFECTS)) if (holds(effect.owner)) this.set(effect)
  }

  /** Without `notes`, only forgets the changes. */
  note(notes: StateNote[] | undefined, which: 'all' | 'changes'): void {
    if (which === 'all') for (const note of this.#noted.values()) notes?.push(note)
    if (which === 'all' || this.#unnoted.size === 0) return
    for (const id of notes === undefined ? [] : this.#unnoted) {
      const effect = this.#effects.get(id)
      const note = effect === undefined ? OWNED_EFFECTS.offNoteOf(id) : OWNED_EFFECTS.noteOf(effect)
      notes?.push(note)
      if (effect === undefined) this.#noted.delete(id)
      else this.#noted.set(id, note)
    }
    this.#unnoted.clear()
  }
}

/** Why an effect at the stage `failed` is parked. Undefined for an edit that is applied. */
function errorOf({ game, name, answer }: CharacterEffect): string | undefined {
  return game === ANY_GAME ? outcomeOf(answer).refusal?.text : `rules.answers.${name} threw an error`
}

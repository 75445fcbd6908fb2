/** Applies operators' edits to the characters of a room, while their players play on. */
import type { Log } from '../../log/log-line.ts'
import type { RoomFeature } from '../../room/extension/room-feature.ts'
import type { HookRunner } from '../../room/rules/hook-runner.ts'
import type { CharacterEffect } from '../../room/state/owned-effects-state.ts'
import { ANY_GAME, EDIT } from '../../store/delivery-api.ts'
import { type CharacterData, packChange } from '../characters/character-data.ts'
import type { LoadedCharacter } from '../characters/loaded-character.ts'
import type { RoomCharacters } from '../characters/room-characters.ts'
import type { SavedField } from '../characters/saved-fields.ts'
import type { SaveSession } from '../saves/save-session.ts'
import { differences, withChanges } from './admin-character-edits.ts'
import type { OwnedEffects } from './owned-effects.ts'
import { changesOf, settleEdit, unpackEdit } from './pending-edit.ts'

export interface RoomEditsParts {
  readonly characters: RoomCharacters
  readonly hooks: Pick<HookRunner, 'transact'>
  readonly handle: { wake(): void }
  readonly owned: OwnedEffects
  readonly run: SaveSession
  /** The saved fields of all games that share the character. */
  allFields(): readonly SavedField[]
  readonly log: Log
}

const isPendingEdit = ({ game, name, stage }: CharacterEffect) =>
  game === ANY_GAME && name === EDIT && stage === 'stored'

export class RoomEdits implements RoomFeature {
  readonly #parts: RoomEditsParts
  #isDue = false

  constructor(parts: RoomEditsParts) {
    this.#parts = parts
    parts.owned.listeners.add(() => this.joined())
  }

  get busyBecause(): string | undefined {
    return this.#isDue ? 'an edit has arrived' : undefined
  }

  /** An edit may have arrived during an `async` `onJoin`. */
  joined(): void {
    this.#isDue ||= this.#parts.owned.all.some(isPendingEdit)
    if (this.#isDue) this.#parts.handle.wake()
  }

  afterRules(): void {
    if (this.#isDue) this.#applyInPlay()
  }

  #applyInPlay(): void {
    const { owned, characters, hooks } = this.#parts
    this.#isDue = false
    for (const effect of owned.all.filter(isPendingEdit)) {
      const slot = characters.holderOf(effect.owner)
      if (slot?.player.seated !== true) continue
      characters.belongings?.refresh(slot.player.seat)
      this.#settle(slot, effect, ({ value }) => {
        const replace = (draft: Record<string, unknown>): void => {
          for (const name of Object.keys(slot.value)) if (!Object.hasOwn(value, name)) delete draft[name]
          for (const [name, next] of Object.entries(value)) if (next !== slot.value[name]) draft[name] = next
        }
        // This also writes the saved fields.
        hooks.transact(slot.player, () => characters.changeSlots([slot], replace))
      })
    }
  }

  /** Applies all edits of a character that is in no entity: its `onJoin` is next, or its player has left. */
  applyOutsidePlay(slot: LoadedCharacter): void {
    for (const effect of this.#parts.owned.of(slot.key ?? ''))
      if (isPendingEdit(effect)) this.#settle(slot, effect, (data) => void slot.set(data))
  }

  #settle(slot: LoadedCharacter, effect: CharacterEffect, write: (data: CharacterData) => void): void {
    const { run, owned, characters, allFields, log } = this.#parts
    const [edit, before] = [unpackEdit(effect.data), slot.data]
    // The database may have given the character to another room. The save that settles this makes the edit due again.
    if (run.state !== 'open') return
    // A newer build has sent the edit, and will apply it.
    if (edit.version > before.content.version) return
    const { answer, error } = settleEdit(effect.answer, () => {
      const changed = withChanges(before.value, changesOf(edit, before.content.version))
      write(packChange(characters.definition, allFields(), before, changed))
      return differences(before.value, slot.value)
    })
    owned.set({ ...effect, stage: 'failed', data: { id: edit.id }, answer })
    slot.saveNow()
    if (error === undefined) return
    // The cause may contain the player's data, and the log outlasts an erasure.
    const message = `the operator's change ${JSON.stringify(edit.id)} does not fit the character any more, so nothing has changed. If its caller has not got the cause, "npx tickmesh effects" lists it.`
    log({ level: 'warn', event: 'edit-refused', message, player: slot.player.id })
  }
}

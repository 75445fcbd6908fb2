/** The save that frees an ended room's rows: when it begins, and when the save session leaves the database after it. */
import type { CarriedEffects } from '../../room/effects/effect-outbox.ts'
import type { LastSaveControl, SaveStatus } from '../../room/extension/room-feature.ts'
import type { Save, Store } from '../../store/store-api.ts'

interface LastSaveParts {
  readonly session: SaveStatus & { readonly world: object | undefined }
  readonly host: { readonly database: Store }
  send(): void
}

export class LastSave implements LastSaveControl {
  readonly save: Pick<Save, 'run' | 'id' | 'known'>
  readonly isOfWorld: boolean
  isDropping = false
  isConfirmed = false
  effects: CarriedEffects | undefined
  readonly #parts: LastSaveParts
  /**
   * What becomes of the save session. It `awaits-copies` while a copy of the room has effects that only the database can
   * accept. It `stays` if such a copy outlives this process.
   */
  #fate: 'ends' | 'awaits-copies' | 'stays'

  constructor(save: LastSave['save'], parts: LastSaveParts, awaitsCopies: boolean) {
    this.save = save
    this.isOfWorld = parts.session.world !== undefined
    this.#parts = parts
    this.#fate = awaitsCopies ? 'awaits-copies' : 'ends'
  }

  carry(effects: CarriedEffects): void {
    this.effects = effects
  }

  start(): void {
    if (this.#parts.session.state === 'ending') this.#parts.send()
  }

  copiesLeft(how: 'deleted' | 'kept'): void {
    if (this.#fate !== 'awaits-copies') return
    this.#fate = how === 'kept' ? 'stays' : 'ends'
    this.#endSession()
  }

  confirmed(): void {
    this.isConfirmed = true
    this.effects?.saved()
    this.#endSession()
  }

  /** If this fails, the save session stays in the database, but its rows are free. */
  #endSession(): void {
    const { session, host } = this.#parts
    if (session.state !== 'ending' || session.isUnsaved || this.#fate === 'awaits-copies') return
    if (this.#fate === 'stays') return session.stop('over')
    host.database.ask('endRun', { run: this.save.run, save: this.save.id }, () => session.stop('over'))
  }
}

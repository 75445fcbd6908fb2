/** An empty save session that a busy server keeps ready. The first join of the next room then needs one round trip less. */
import type { Store } from '../../store/store-api.ts'

export class PrewarmedSaveSession {
  /** The server must renew it with its other runs. */
  id: string | undefined
  readonly #database: Store
  #isWanted = false
  #asking = 0

  constructor(database: Store) {
    this.#database = database
  }

  /** True while a request is under way. */
  get isBusy(): boolean {
    return this.#asking > 0
  }

  /** Opens a save session, if there is none. */
  keep(): void {
    this.#isWanted = true
    if (this.id !== undefined || this.isBusy) return
    this.#asking++
    this.#database.ask('openRun', null, (answer) => {
      this.#asking--
      if (answer.ok) this.id = answer.result
      if (!this.#isWanted) this.end()
    })
  }

  /** Gives the save session away, and opens the next one. */
  take(): string | undefined {
    const { id } = this
    this.id = undefined
    if (id !== undefined) this.keep()
    return id
  }

  end(): void {
    const { id } = this
    this.#isWanted = false
    this.id = undefined
    if (id === undefined) return
    this.#asking++
    this.#database.ask('endRun', { run: id, save: '' }, () => this.#asking--)
  }
}

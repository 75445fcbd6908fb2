/** Keeps one game server running, always with the newest code that works. */

interface Closable {
  close(): Promise<void>
}

export interface ReloaderOptions<Code, Running extends Closable> {
  load(): Promise<Code>
  start(code: Code): Promise<Running>
  /** Called when newer code has been loaded, just before its server replaces the old one. */
  onReplace(next: Code, old: Code | undefined): void
  /** The new code could not be loaded or started. The old server goes on. */
  onFailure(error: unknown): void
}

export class GameReloader<Code, Running extends Closable> {
  readonly #options: ReloaderOptions<Code, Running>
  #current: { readonly code: Code; readonly game: Running } | undefined
  /** The code has changed since it was last loaded. */
  #hasChanged = false
  #isClosed = false
  #work: Promise<void> | undefined
  #hasFailed = false
  /** The failure that was reported last. */
  #reported: string | undefined

  constructor(options: ReloaderOptions<Code, Running>) {
    this.#options = options
  }

  /** True if the newest code does not work. */
  get hasFailed(): boolean {
    return this.#hasFailed
  }

  /** Loads the code again. Changes during a reload lead to one more, and only the newest code is started. */
  reload(): Promise<void> {
    this.#reported = undefined
    return this.retry()
  }

  /**
   * Call this if a file has changed that may not belong to the game, such as a log of these failures. It reloads, too, but
   * does not report the same failure again.
   */
  retry(): Promise<void> {
    this.#hasChanged = true
    this.#work ??= Promise.resolve().then(() => this.#reloadUntilCurrent())
    return this.#work
  }

  /** Waits until no reload is in progress. Returns the running server, or undefined if none runs. */
  async running(): Promise<Running | undefined> {
    await this.#work
    return this.#current?.game
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#work
    const running = this.#current
    this.#current = undefined
    await running?.game.close()
  }

  async #reloadUntilCurrent(): Promise<void> {
    while (this.#hasChanged && !this.#isClosed) {
      this.#hasChanged = false
      try {
        const code = await this.#options.load()
        if (this.#hasChanged || this.#isClosed) continue
        await this.#replaceBy(code)
      } catch (error) {
        this.#hasFailed = true
        if (!this.#hasChanged) this.#report(error)
      }
    }
    // Not in a later callback: a change that came before it would be lost.
    this.#work = undefined
  }

  #report(error: unknown): void {
    const text = String(error)
    if (text === this.#reported) return
    this.#reported = text
    this.#options.onFailure(error)
  }

  /** The old server stops first, because both may need the same ports. If the new code does not start, it starts again. */
  async #replaceBy(code: Code): Promise<void> {
    const old = this.#current
    const isReplacement = old !== undefined || this.#hasFailed
    // This code has been loaded. While it starts, only changes of the game itself lead to another reload.
    this.#hasFailed = false
    if (isReplacement) this.#options.onReplace(code, old?.code)
    this.#current = undefined
    await old?.game.close()
    try {
      this.#current = { code, game: await this.#options.start(code) }
    } catch (error) {
      if (old !== undefined) this.#current = { code: old.code, game: await this.#options.start(old.code) }
      throw error
    }
  }
}

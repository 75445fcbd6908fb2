/**
 * The entities that have skipped positions in the latest catch-ups. Queries test those until the next tick's late ticks, so the
 * steps, the commands and the next `onTick` each meet them once.
 */
import type { SeenPath } from './seen-path.ts'

export class SkippedPaths {
  /** 0 while late ticks run. */
  count = 0
  readonly #paths: (SeenPath | undefined)[] = []
  #added = 0
  readonly #context: { readonly seat: number }
  readonly #commands: { readonly senderSeat: number }

  constructor(context: { readonly seat: number }, commands: { readonly senderSeat: number }) {
    this.#context = context
    this.#commands = commands
  }

  clear(): void {
    for (let i = 0; i < this.#added; i++) {
      this.#paths[i]?.forgetSkipped()
      this.#paths[i] = undefined
    }
    this.count = this.#added = 0
  }

  add(path: SeenPath): void {
    this.#paths[this.#added++] = path
  }

  /** All late ticks have run. */
  publish(): void {
    for (let i = 0; i < this.#added; i++) this.#paths[i]?.endCatchUp()
    this.count = this.#added
  }

  /** Undefined if a step or a command of the entity's own seat is running. Those have run at each position already. */
  at(index: number): SeenPath | undefined {
    const path = this.#paths[index] as SeenPath
    const seat = this.#context.seat || this.#commands.senderSeat
    return seat !== 0 && path.view.owner === seat ? undefined : path
  }
}

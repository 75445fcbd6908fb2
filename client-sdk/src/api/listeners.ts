/** Sets of listeners that game code adds to a room or lobby. */
import type { Unsubscribe } from './room.ts'

/**
 * If a listener throws, the others are still called. Its error is reported as uncaught. A listener that was added
 * several times is called once, until it is removed as many times.
 */
export class Listeners<Args extends readonly unknown[]> {
  readonly #added = new Map<(...args: Args) => void, Set<Unsubscribe>>()

  add(listener: (...args: Args) => void): Unsubscribe {
    const added = this.#added.get(listener) ?? new Set()
    const remove = () => {
      if (added.delete(remove) && added.size === 0) this.#added.delete(listener)
    }
    this.#added.set(listener, added.add(remove))
    return remove
  }

  call(...args: Args): void {
    for (const listener of this.#added.keys()) {
      try {
        listener(...args)
      } catch (error) {
        report(error)
      }
    }
  }

  get size(): number {
    return this.#added.size
  }
}

/** For something that happens once. A listener that is added afterwards is called, too. */
export class OneShotListeners<Args extends readonly unknown[]> extends Listeners<Args> {
  #args: Args | undefined

  override add(listener: (...args: Args) => void): Unsubscribe {
    const args = this.#args
    if (args === undefined) return super.add(listener)
    const late = new Listeners<Args>()
    queueMicrotask(() => late.call(...args))
    return late.add(listener)
  }

  override call(...args: Args): void {
    this.#args = args
    super.call(...args)
  }
}

/** Throws the error in a microtask: it reaches the page's error handler without interrupting the caller. */
export function report(error: unknown): void {
  queueMicrotask(() => {
    throw error
  })
}

export function listenersOf<Args extends readonly unknown[]>(
  map: Map<string, Listeners<Args>>,
  name: string,
): Listeners<Args> {
  let listeners = map.get(name)
  if (listeners === undefined) {
    listeners = new Listeners<Args>()
    map.set(name, listeners)
  }
  return listeners
}

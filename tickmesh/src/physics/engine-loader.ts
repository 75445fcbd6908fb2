/**
 * Rapier starts asynchronously, but a page's modules must not wait for it: many bundlers refuse a top-level `await`, or
 * hang on it. So `physics2d` and `physics3d` only begin to load Rapier, and `join`, `playLocally` and `serve` wait.
 */
import { NetError } from '@tickmesh/shared'
import type { Engine } from './engine-interface.ts'

/** The loaders of the entries that the program imports. It may define its game only after `physicsReady`. */
const imported = new Set<EngineLoader>()

export class EngineLoader {
  readonly dimensions: 2 | 3
  readonly #start: () => Promise<Engine>
  #loading: Promise<void> | undefined
  #engine: Engine | undefined

  constructor(dimensions: 2 | 3, start: () => Promise<Engine>) {
    this.dimensions = dimensions
    this.#start = start
    imported.add(this)
  }

  get isLoaded(): boolean {
    return this.#engine !== undefined
  }

  /** Throws BAD_STATE until `load` has resolved. */
  get engine(): Engine {
    if (this.#engine !== undefined) return this.#engine
    throw new NetError(
      'BAD_STATE',
      'this game has bodies, and Rapier has not loaded yet.',
      "Import physicsReady from 'tickmesh', and call `await physicsReady()` first.",
    )
  }

  /** After a failure, the next call tries again. */
  load(): Promise<void> {
    this.#loading ??= this.#start().then(
      (engine) => {
        this.#engine = engine
      },
      (error: unknown) => {
        this.#loading = undefined
        throw error
      },
    )
    return this.#loading
  }
}

/**
 * Resolves when Rapier has loaded, or at once if no physics is imported. `join`, `playLocally` and `serve` already wait
 * for it. Call it in a client before you simulate a match in any other way, as with `Replay`.
 *
 *     await physicsReady()
 *     const replay = new Replay(openJournal(bytes, game))
 */
export async function physicsReady(): Promise<void> {
  await Promise.all([...imported].map((loader) => loader.load()))
}

/** Sorts the chunks of the minimal page by when a browser loads them. */

export interface Chunk {
  readonly fileName: string
  /** Bundlers name a chunk that is imported dynamically after its file. */
  readonly name: string
  readonly isEntry: boolean
  readonly imports: readonly string[]
  readonly dynamicImports: readonly string[]
}

export interface LoadOrder<C extends Chunk> {
  /** The page cannot draw its first frame without these. */
  readonly first: readonly C[]
  /** Every page loads these, but does not wait for them. */
  readonly later: readonly C[]
  /** Only pages that ask for them by an option load these. The minimal page does not. */
  readonly onUse: readonly C[]
}

export interface DynamicImports {
  readonly later: readonly string[]
  readonly onUse: readonly string[]
}

/** A dynamic import that `known` does not name counts as awaited before the first frame. */
export function loadOrder<C extends Chunk>(chunks: readonly C[], known: DynamicImports): LoadOrder<C> {
  const reached = (skipped: readonly string[]): C[] => {
    const found = new Set(chunks.filter(({ isEntry }) => isEntry))
    for (const { imports, dynamicImports } of found) {
      for (const chunk of chunks) {
        const isAwaited = dynamicImports.includes(chunk.fileName) && !skipped.includes(chunk.name)
        if (isAwaited || imports.includes(chunk.fileName)) found.add(chunk)
      }
    }
    return [...found]
  }
  const first = reached([...known.later, ...known.onUse])
  const all = reached(known.onUse)
  return {
    first,
    later: all.filter((chunk) => !first.includes(chunk)),
    onUse: chunks.filter((chunk) => !all.includes(chunk)),
  }
}

/** Tells the code of Tickmesh's client from the rest of a bundle, and finds the words that the rest contains. */
import { fileURLToPath } from 'node:url'
import { normalizePath } from 'vite'

/** The folder of Tickmesh's packages: the repository, or `lib` of the installed package. */
const PACKAGES = normalizePath(fileURLToPath(new URL('../../../../', import.meta.url)))

/** An `import()` whose argument is no plain text. The bundler cannot know what it loads. */
const COMPUTED_IMPORT = /\bimport\s*\((?!\s*(["'`])[^"'`$]*\1\s*[,)])/

export interface Chunk {
  readonly imports: readonly string[]
  readonly dynamicImports: readonly string[]
  /** What is left of each module after the bundler has dropped unused declarations. */
  readonly modules: Readonly<Record<string, { readonly code: string | null }>>
}

/** Returns a path such as `shared/features` for a module of `shared` or `client-sdk`, and '' for any other module. */
export function placeOf(id: string): string {
  const inPackages = id.startsWith(PACKAGES) ? id.slice(PACKAGES.length) : ''
  const [, folder, path] = /^(shared|client-sdk)\/(?:src|dist)\/(.*)\.[jt]s$/.exec(inPackages) ?? []
  return folder === undefined ? '' : `${folder}/${path}`
}

export function wordsOf(code: readonly string[]): Set<string> {
  return new Set(code.flatMap((text) => text.match(/\w+/g) ?? []))
}

/**
 * Returns the code of the client's modules, and the code of all others: the game, the page and their libraries.
 * Returns undefined if the bundle imports a module that it does not contain, because that may do anything, or if it
 * has no definition of a game, which must then come from outside.
 */
export function codeOf(chunks: Readonly<Record<string, Chunk>>): { client: string[]; page: string[] } | undefined {
  const client: string[] = []
  const page: string[] = []
  for (const { imports, dynamicImports, modules } of Object.values(chunks)) {
    if ([...imports, ...dynamicImports].some((file) => !Object.hasOwn(chunks, file))) return undefined
    for (const [id, { code }] of Object.entries(modules)) {
      if (placeOf(id) !== '') client.push(code ?? '')
      else if (!id.startsWith('\0vite/')) page.push(code ?? '')
    }
  }
  const hasGame =
    client.some((code) => code.includes('function defineGame')) && page.some((code) => /\bfields\b/.test(code))
  return hasGame && !page.some((code) => COMPUTED_IMPORT.test(code)) ? { client, page } : undefined
}

/**
 * Returns the parts of a chunk's text that are the client's code. If another plugin has changed them already, they
 * cannot be found. Then the whole text counts, because all chunks must get the same names.
 */
export function clientParts(text: string, { modules }: Chunk): string[] {
  const parts = Object.entries(modules).flatMap(([id, { code }]) => (placeOf(id) !== '' && code ? [code] : []))
  return parts.every((part) => text.includes(part)) ? parts : [text]
}

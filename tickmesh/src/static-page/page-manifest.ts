/** What the build knows about a page, and a server cannot see in its files. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { NetError } from '@tickmesh/shared'

/** In the page's folder. Like all names that begin with a dot, it is never served. */
export const MANIFEST_FILE = '.tickmesh.json'
/** In the page's folder: copies of files in Brotli, each named by `digestOf` its original. */
export const BROTLI_FOLDER = '.brotli'
/** In the name of the chunk that clients load only if Rapier's `.wasm` file fails. It is large, and seldom needed. */
export const RAPIER_FALLBACK = 'rapier-base64'

export interface PageManifest {
  /** Vite's `base`: `./`, a path such as `/boats/`, or a URL. */
  readonly base: string
  /** The files whose names have a hash of their content, such as `assets/index-BxT3k9aQ.js`. */
  readonly hashed: readonly string[]
}

/** Other bundlers write no manifest. Then no file counts as hashed. */
export function readManifest(folder: string): PageManifest {
  const file = join(folder, MANIFEST_FILE)
  if (!existsSync(file)) {
    const index = join(folder, 'index.html')
    const isAbsolute = existsSync(index) && /<script[^>]*\ssrc="\/[^/]/.test(readFileSync(index, 'utf8'))
    return { base: isAbsolute ? '/' : './', hashed: [] }
  }
  try {
    const { base, hashed } = JSON.parse(readFileSync(file, 'utf8'))
    if (typeof base !== 'string' || !Array.isArray(hashed)) throw new Error('it lacks "base" or "hashed"')
    return { base, hashed }
  } catch (error) {
    throw new NetError('BAD_ARGUMENT', `${file} cannot be read (${error}).`, 'Build the client again.')
  }
}

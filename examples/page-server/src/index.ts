/**
 * Builds and serves the page of an example. When the example starts, Vite builds the page if its sources have changed,
 * which takes about a second. In development, Vite serves the page itself and rebuilds it on every change. This is
 * tooling for the examples and no part of Tickmesh: build and serve your own game however you like.
 */
import { existsSync } from 'node:fs'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type PageOptions as HeaderOptions, servePage } from 'tickmesh/server'
import { builtPage } from './built-page.ts'

export { buildGame } from './build-game.ts'

export interface PageOptions {
  /** Folder with `index.html`, as a `file:` URL such as `new URL('..', import.meta.url)`. */
  readonly root: URL
  /** Names of the pages, without `.html`; only `index` by default. */
  readonly pages?: readonly string[]
  /** Rebuilds the page on changes; off by default. */
  readonly development?: boolean
  /**
   * True if the server is a shard of a cluster. The page may then connect to other hosts, and a header tells it that
   * there is a lobby.
   */
  readonly cluster?: boolean
  /** The sites that may show the page in an iframe; none by default. */
  readonly frameAncestors?: readonly string[] | undefined
}

export interface Page {
  /** Calls `next`, if it gets one, for a file that the page does not have. */
  handleRequest(request: IncomingMessage, response: ServerResponse, next?: () => void): void
  close(): Promise<void>
}

/**
 * Reads the built page. If another process has deleted the folder, because it built newer sources, the page
 * is built again.
 */
async function readPage(
  root: string,
  pages: readonly string[],
  headers: HeaderOptions,
): Promise<Page['handleRequest']> {
  const folder = await builtPage(root, pages)
  try {
    return servePage(folder, headers)
  } catch (error) {
    if (existsSync(join(folder, 'index.html'))) throw error
    return servePage(await builtPage(root, pages), headers)
  }
}

/** Prepares a page. Pass its `handleRequest` to `serve`. */
export async function preparePage(options: PageOptions): Promise<Page> {
  const root = fileURLToPath(options.root)
  const { cluster = false, frameAncestors } = options
  const headers = { strict: true, cluster, ...(frameAncestors && { frameAncestors }) }
  if (options.development === true) {
    // Loaded only here, because Vite takes much memory.
    const { developPage } = await import('./develop-page.ts')
    return await developPage(root, headers)
  }
  const handleRequest = await readPage(root, options.pages ?? ['index'], headers)
  return { handleRequest, close: async () => {} }
}

/** Builds an example for an image. See build-image.ts. */
export async function buildImage(root: string, program: string): Promise<void> {
  const image = await import('./build-image.ts')
  await image.buildImage(root, program)
}

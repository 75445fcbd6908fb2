/** Answers HTTP requests for a built page. */

import type { IncomingMessage, ServerResponse } from 'node:http'
import { posix, resolve } from 'node:path'
import { checkOptions } from '@tickmesh/shared/internal'
import { listFiles } from './page-files.ts'
import { framedBy, isShared, type PageOptions, pageHeaders } from './page-headers.ts'
import { readManifest } from './page-manifest.ts'
import { findFile, type PageLayout, pathOf } from './page-paths.ts'
import { sendFile, sendText } from './send-file.ts'

export interface PageServer {
  (request: IncomingMessage, response: ServerResponse, next?: () => void): void
  /** Whether a file of the page has this name, without its folder. So the server recognizes pages of other versions. */
  readonly hasFile: (name: string) => boolean
}

const ALLOW_ORIGIN = 'Access-Control-Allow-Origin'

/**
 * Lists the folder of a built client once, and returns a function that answers requests for its files:
 *
 *     await serve(game, rules, { port: 8080, handleRequest: servePage('dist/page', { strict: false }) })
 *
 * Links such as `/room/final` lead to `index.html`, whose script can read the path. Files of up to 8 MiB, and 64 MiB in
 * all, are still served after the folder is deleted. The function calls `next`, if it gets one, for a file that it
 * lacks. A shard of a cluster then asks the others.
 *
 * - Browsers keep a file for a year only if the bundler put a hash into its name. The build lists these in
 *   `.tickmesh.json`, in the client's folder. For all other files, such as those of `public/`, browsers ask each time,
 *   and get 304 if the content is the same.
 * - Text, WebAssembly and models are sent with gzip, or with Brotli if the build has compressed them.
 * - Video and audio can be fetched in parts.
 * - Dot files are never served, except the folder `.well-known`.
 */
export function servePage(folder: string, options: PageOptions = {}): PageServer {
  checkOptions('servePage', options)
  const page = framedBy(options)
  const { base, hashed } = readManifest(folder)
  const files = listFiles(resolve(folder), hashed)
  const names = new Set([...files.keys()].map((name) => posix.basename(name)))
  const folders = new Set([...files.keys()].flatMap(foldersOf))
  const layout: PageLayout = { base, hasFile: (name) => files.has(name), hasFolder: (name) => folders.has(name) }
  const policy = JSON.stringify(page)
  // Browsers load modules and fonts only with CORS if a CDN has them, or if a sandboxed frame asks.
  const isPublic = isShared(page) || /^(?:https?:)?\/\//.test(base)
  const serve = (request: IncomingMessage, response: ServerResponse, next?: () => void): void => {
    for (const [name, value] of Object.entries(pageHeaders(request.headers.host, page))) response.setHeader(name, value)
    if (request.method !== 'GET' && request.method !== 'HEAD')
      return sendText(response.setHeader('Allow', 'GET, HEAD'), 405, 'Only GET and HEAD are allowed.\n')
    const path = pathOf(request.url)
    if (path === undefined) return sendText(response, 400, 'The URL is malformed.\n')
    const found = findFile(path, request.headers.accept, layout)
    if (found === 'needsSlash') return sendText(response.setHeader('Location', withSlash(request.url)), 302, 'Found\n')
    const file = found && files.get(found.name)
    if (file !== undefined) {
      const addsCors = isPublic && !response.hasHeader(ALLOW_ORIGIN)
      if (addsCors) response.setHeader(ALLOW_ORIGIN, '*')
      if (sendFile(request, response, file, policy)) return
      if (addsCors) response.removeHeader(ALLOW_ORIGIN)
    }
    if (next === undefined) sendText(response, 404, 'Not found\n')
    else next()
  }
  return Object.assign(serve, { hasFile: (name: string) => names.has(name) })
}

function foldersOf(name: string): string[] {
  const parts = name.split('/')
  return parts.slice(1).map((_, at) => parts.slice(0, at + 1).join('/'))
}

/** The result is relative, so it is also right behind a proxy that cuts off a prefix. */
function withSlash(url = ''): string {
  const [path = ''] = url.split('?', 1)
  return `./${posix.basename(path)}/${url.slice(path.length)}`
}

/** Makes Vite's dev server answer links such as `/room/final`, and missing files, as `tickmesh start` does. */
import { statSync } from 'node:fs'
import { join } from 'node:path'
import type { Connect, ViteDevServer } from 'vite'
import {
  fileBehindLink,
  isHidden,
  isLink,
  isRelative,
  namesFile,
  type PageLayout,
  pathOf,
} from '../static-page/page-paths.ts'
import { sendText } from '../static-page/send-file.ts'

/**
 * `base` is the author's, because Vite serves a relative base as `/`. Returns the step that must follow Vite's own, which
 * have then put the page in the place of all that they did not find.
 */
export function answerAsBuilt(vite: ViteDevServer, base: string): () => void {
  const { publicDir, root } = vite.config
  const inPublic = layoutOf(publicDir === '' ? [] : [publicDir], base)
  const inProject = layoutOf(publicDir === '' ? [root] : [publicDir, root], base)
  const findBehindLink: Connect.NextHandleFunction = (request, _response, next) => {
    const { url = '', headers } = request
    const path = pathOf(url)
    const isOfVite = /^\/(?:@|node_modules\/)/.test(url) || isProxied(vite, url)
    if (
      path !== undefined &&
      !isOfVite &&
      !isHidden(path) &&
      !isLink(path, headers.accept) &&
      !inProject.hasFile(path)
    ) {
      const name = fileBehindLink(
        path,
        path.endsWith('.html') ? inProject : { ...inProject, hasFile: inPublic.hasFile },
      )
      if (name !== undefined) request.url = url.replace(/^[^?]*/, () => `/${encodeURI(name)}`)
    }
    next()
  }
  const addLastSlash: Connect.NextHandleFunction = ({ url = '' }, response, next) => {
    const location = url.replace(/^[^?]*/, '$&/')
    if (location.split('?')[0] === vite.config.base) response.writeHead(302, { location }).end()
    else next()
  }
  vite.middlewares.use(isRelative(base) ? findBehindLink : addLastSlash)
  return () => {
    vite.middlewares.use(({ url, originalUrl }, response, next) => {
      const path = pathOf(originalUrl) ?? ''
      if (url === '/index.html' && namesFile(path) && !path.endsWith(url)) sendText(response, 404, 'Not found\n')
      else next()
    })
  }
}

/** Whether `server.proxy` of Vite's configuration sends this request elsewhere. */
export function isProxied(vite: ViteDevServer, url = ''): boolean {
  const patterns = Object.keys(vite.config.server.proxy ?? {})
  return patterns.some((pattern) => (pattern.startsWith('^') ? new RegExp(pattern).test(url) : url.startsWith(pattern)))
}

export function layoutOf(folders: readonly string[], base: string): PageLayout {
  const statsOf = (name: string) =>
    folders.flatMap((folder) => {
      try {
        return [statSync(join(folder, name))]
      } catch {
        // The name is missing, too long, or has characters that no file can have.
        return []
      }
    })
  return {
    base,
    hasFile: (name) => statsOf(name).some((stats) => stats.isFile()),
    hasFolder: (name) => statsOf(name).some((stats) => stats.isDirectory()),
  }
}

/** Makes the dev server serve the files of `tickmesh.clientDir` in place of the project's sources. */
import { readFile } from 'node:fs/promises'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { join, posix } from 'node:path'
import send from 'send'
import { normalizePath, type ViteDevServer } from 'vite'
import { BROWSER_BUNDLE } from '../project/build-output-paths.ts'
import { browserBundleFile } from '../project/installed-package.ts'
import type { OwnClient } from '../project/own-client.ts'
import { isPrivate } from '../project/private-files.ts'
import { findFile, pathOf } from '../static-page/page-paths.ts'
import { sendText } from '../static-page/send-file.ts'
import { consoleScript } from './browser-log-bridge.ts'
import { NONCE } from './dev-headers.ts'
import { isProxied, layoutOf } from './dev-url-fallback.ts'
import { projectFolder } from './project-folder.ts'
import { isWithin } from './resolve-asset-paths.ts'

/** The two modules with which a page reloads after an edit, and shows the server's errors. */
const VITE_CLIENT = /^\/@vite\/client$|\/vite\/dist\/client\/env\.mjs$/
const NOT_FOUND = 'Not found. This is the game server: open the URL of your own dev server, or build the client.\n'

export function serveOwnClient(vite: ViteDevServer, client: OwnClient): void {
  const script = `<script nonce="${NONCE}">${consoleScript(vite.config.base).children}</script>`
  // The game's server may import a changed file, too. A reloaded page waits for the new server.
  const serve = ownClientFiles(vite, client, script, () => vite.ws.send({ type: 'full-reload' }))
  vite.middlewares.use((request, response, next) => {
    if (VITE_CLIENT.test(pathOf(request.url) ?? '') || isProxied(vite, request.url)) next()
    else serve(request, response).catch(next)
  })
}

/** Returns the function that answers requests for the client's files. It adds `script` to each HTML file. */
export function ownClientFiles(
  vite: ViteDevServer,
  { clientDir, browserBundle }: OwnClient,
  script: string,
  onChange: () => void,
) {
  const folder = clientDir && posix.join(projectFolder(vite.config), clientDir)
  vite.watcher.on('all', (_event, file) => {
    if (folder !== undefined && isWithin(normalizePath(file), folder)) onChange()
  })
  const layout = layoutOf(folder === undefined ? [] : [folder], './')
  return async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const path = pathOf(request.url)
    if (path === undefined) return sendText(response, 400, 'The URL is malformed.\n')
    response.setHeader('Cache-Control', 'no-cache')
    if (browserBundle && posix.basename(path) === BROWSER_BUNDLE)
      return void response
        .setHeader('Content-Type', 'text/javascript')
        .end(await readFile(browserBundleFile('development')))
    const found = findFile(path, request.headers.accept, layout)
    if (found === 'needsSlash')
      return sendText(response.setHeader('Location', `./${encodeURIComponent(posix.basename(path))}/`), 302, 'Found\n')
    if (folder === undefined || found === undefined || !layout.hasFile(found.name) || isPrivate(found.name))
      return sendText(response, 404, NOT_FOUND)
    if (!found.name.endsWith('.html'))
      return void send(request, encodeURI(found.name), { root: folder, dotfiles: 'allow' }).pipe(response)
    const html = await readFile(join(folder, found.name), 'utf8')
    // The script comes last, because some browsers ignore an import map that follows an import.
    response.setHeader('Content-Type', 'text/html; charset=utf-8').end(html + script)
  }
}

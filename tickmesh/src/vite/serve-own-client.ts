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

export function serveOwnClient(vite: ViteDevServer, { clientDir, browserBundle }: OwnClient): void {
  const folder = clientDir && posix.join(projectFolder(vite.config), clientDir)
  const layout = layoutOf(folder === undefined ? [] : [folder], './')
  const answer = async (request: IncomingMessage, response: ServerResponse, path: string): Promise<void> => {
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
    const script = `<script nonce="${NONCE}">${consoleScript(vite.config.base).children}</script>`
    response.setHeader('Content-Type', 'text/html; charset=utf-8').end(html + script)
  }
  vite.watcher.on('all', (_event, file) => {
    if (folder === undefined || !isWithin(normalizePath(file), folder)) return
    // The game's server may import this file, too. A reloaded page waits for the new server.
    vite.ws.send({ type: 'full-reload' })
  })
  vite.middlewares.use((request, response, next) => {
    const path = pathOf(request.url)
    if (path === undefined) sendText(response, 400, 'The URL is malformed.\n')
    else if (VITE_CLIENT.test(path) || isProxied(vite, request.url)) next()
    else answer(request, response, path).catch(next)
  })
}

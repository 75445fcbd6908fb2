/** The client that a dev server gives to other machines and to the friends of `--share`. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { ViteDevServer } from 'vite'
import { type OwnClient, ownClient } from '../project/own-client.ts'
import { pageHeaders } from '../static-page/page-headers.ts'
import { pageServerCache } from '../static-page/page-server-cache.ts'
import { devGameOf } from './plugin.ts'
import { projectFolder } from './project-folder.ts'
import { RELOAD_SCRIPT } from './reload-script.ts'
import { ownClientFiles } from './serve-own-client.ts'
import type { SharedPageBuilder } from './shared-page-builder.ts'

interface ClientFiles {
  /** Changes whenever the files do. */
  readonly version: string
  serve(request: IncomingMessage, response: ServerResponse): void
}

/** Waits for files that are being built. Returns undefined if there are none. */
export type CurrentClient = () => Promise<ClientFiles | undefined>

const running = (vite: ViteDevServer) => devGameOf(vite)?.reloader.running()

export function currentClient(vite: ViteDevServer, builder: SharedPageBuilder): CurrentClient {
  const client = ownClient(projectFolder(vite.config))
  return client === undefined ? builtClient(vite, builder) : ownBuiltClient(vite, client)
}

/** The page is first built when another machine asks for it. */
function builtClient(vite: ViteDevServer, builder: SharedPageBuilder): CurrentClient {
  const serverOf = pageServerCache()
  return async () => {
    const page = await builtPage(vite, builder)
    return page && { version: page.hash, serve: serverOf(page) }
  }
}

/** The author's bundler has built these files already. */
function ownBuiltClient(vite: ViteDevServer, client: OwnClient): CurrentClient {
  let changes = 0
  const send = ownClientFiles(vite, client, `<script src="/${RELOAD_SCRIPT}"></script>`, () => changes++)
  return async () => {
    const { page = { strict: false } } = (await running(vite)) ?? {}
    return {
      version: String(changes),
      serve(request, response) {
        for (const [name, value] of Object.entries(pageHeaders(request.headers.host, page)))
          response.setHeader(name, value)
        send(request, response).catch(() => response.destroy())
      },
    }
  }
}

export async function builtPage(vite: ViteDevServer, builder: SharedPageBuilder) {
  const game = await running(vite)
  const build = await builder.current(vite.config)
  return game && build && { ...build, options: game.page }
}

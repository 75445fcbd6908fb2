/** The client that `tickmesh dev` gives to other machines and to the friends of `--share`. */
import type { ViteDevServer } from 'vite'
import type { OwnClient } from '../project/own-client.ts'
import { pageHeaders } from '../static-page/page-headers.ts'
import { devGameOf } from '../vite/plugin.ts'
import { ownClientFiles } from '../vite/serve-own-client.ts'
import type { CurrentClient } from './other-machines.ts'
import { RELOAD_SCRIPT } from './reload-script.ts'
import { pageServerCache, type SharedGame } from './share-by-tunnel.ts'
import type { SharedPageBuilder } from './shared-page-builder.ts'

const running = (vite: ViteDevServer) => devGameOf(vite)?.reloader.running()

export function sharedGame(vite: ViteDevServer, builder: SharedPageBuilder): SharedGame {
  const { base } = vite.config
  // The author learns at once if the page cannot be built.
  void builder.current(base)
  return {
    base,
    async server() {
      const game = await running(vite)
      return game && `http://127.0.0.1:${game.port}`
    },
    page: () => builtPage(vite, builder),
  }
}

/** The page is first built when another machine asks for it. */
export function builtClient(vite: ViteDevServer, builder: SharedPageBuilder): CurrentClient {
  const serverOf = pageServerCache()
  return async () => {
    const page = await builtPage(vite, builder)
    return page && { version: page.hash, serve: serverOf(page) }
  }
}

/** The author's bundler has built these files already. */
export function ownBuiltClient(vite: ViteDevServer, client: OwnClient): CurrentClient {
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

async function builtPage(vite: ViteDevServer, builder: SharedPageBuilder) {
  const game = await running(vite)
  const build = await builder.current(vite.config.base)
  return game && build && { ...build, options: game.page }
}

/** The game of `tickmesh dev`, as the friends of `--share` get it. */
import type { ViteDevServer } from 'vite'
import { builtPage } from '../vite/dev-client.ts'
import { devGameOf } from '../vite/plugin.ts'
import type { SharedPageBuilder } from '../vite/shared-page-builder.ts'
import type { SharedGame } from './share-by-tunnel.ts'

export function sharedGame(vite: ViteDevServer, builder: SharedPageBuilder): SharedGame {
  const { base } = vite.config
  // The author learns at once if the page cannot be built.
  void builder.current(vite.config)
  return {
    base,
    async server() {
      const game = await devGameOf(vite)?.reloader.running()
      return game && `http://127.0.0.1:${game.port}`
    },
    page: () => builtPage(vite, builder),
  }
}

/** Serves a built game and its page in this process, until a signal stops it. */

import { type Server, stopOnSignals } from '@tickmesh/server'
import type { InnerOptions } from '@tickmesh/server/internal'
import type { PageOptions } from '../static-page/page-headers.ts'
import type { GameModule } from './game-module.ts'
import { type BuiltFolders, loadToServe } from './load-built-game.ts'
import { serveWithPage } from './serve-build.ts'

/** `settings` gets the exports of `src/server.ts`, and adds flags and variables to its options. */
export async function startBuilt(
  build: BuiltFolders,
  settings: (module: GameModule) => InnerOptions | Promise<InnerOptions>,
  regionPorts?: PageOptions['regionPorts'],
): Promise<Server> {
  const module = await loadToServe(build)
  const options = await settings(module)
  const server = await serveWithPage(
    { ...module, page: { ...module.page, ...(regionPorts && { regionPorts }) } },
    options,
    build.page,
  )
  // Shards sleep all together, when their supervisor says so.
  const { drain, drainMs, hasUnstoredMatches } = server
  stopOnSignals(server.cluster === undefined ? server : { drain, drainMs, hasUnstoredMatches }, {
    onStopping() {
      const { players, away } = server.stats
      if (players > away && options.keepMatches !== true) console.log(stoppingText(server.drainMs))
    },
  })
  return server
}

export function stoppingText(drainMs: number): string {
  return `Players may finish for up to ${Math.ceil(drainMs / 1000)} s. Press Ctrl-C again to stop at once.`
}

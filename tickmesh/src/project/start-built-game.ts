/** Serves a built game and its page in this process, until a signal stops it. */

import { type Server, stopOnSignals } from '@tickmesh/server'
import { type InnerOptions, serverNeedsDatabase } from '@tickmesh/server/internal'
import type { PageOptions } from '../static-page/page-headers.ts'
import { type GameModule, gamesOf, standInGames } from './game-module.ts'
import { type BuiltFolders, loadToServe } from './load-built-game.ts'
import { serveWithPage } from './serve-build.ts'

/** What `tickmesh cluster` changes. */
interface LocalCluster {
  readonly regionPorts?: PageOptions['regionPorts']
  readonly scratchDatabase?: string | undefined
}

/** `settings` gets the exports of `src/server.ts`, and adds flags and variables to its options. */
export async function startBuilt(
  build: BuiltFolders,
  settings: (module: GameModule) => InnerOptions | Promise<InnerOptions>,
  { regionPorts, scratchDatabase }: LocalCluster = {},
): Promise<Server> {
  const built = await loadToServe(build)
  const own = await settings(built)
  // Stand-ins never get the real database, because they would use up the effects in its outbox.
  const module = scratchDatabase === undefined ? built : { ...built, ...standInGames(built) }
  const needsScratch =
    scratchDatabase !== undefined &&
    serverNeedsDatabase(
      gamesOf(built).map(({ rules }) => rules),
      own,
    )
  const options = needsScratch ? { ...own, database: scratchDatabase } : own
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

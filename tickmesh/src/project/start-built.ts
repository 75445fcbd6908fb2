/** Serves a built game and its page in this process, until a signal stops it. */
import { type ServeOptions, type Server, stopOnSignals } from '@tickmesh/server/authors'
import type { InnerOptions } from '@tickmesh/server/internal'
import type { PageOptions } from '../static-page/page-headers.ts'
import { type BuiltFolders, loadBuiltGame } from './built-game.ts'
import { serveWithPage } from './serve-build.ts'

/** `settings` gets `options` and `page` of `src/server.ts`, and adds the options of flags and variables. */
export async function startBuilt(
  build: BuiltFolders,
  settings: (own: ServeOptions, page: PageOptions) => InnerOptions | Promise<InnerOptions>,
  regionPorts?: PageOptions['regionPorts'],
): Promise<Server> {
  process.env.NODE_ENV ??= 'production'
  // Errors then name the author's files and lines.
  process.setSourceMapsEnabled(true)
  const module = await loadBuiltGame(build)
  const options = await settings(module.options, module.page)
  const server = await serveWithPage(
    { ...module, page: { ...module.page, ...(regionPorts && { regionPorts }) } },
    options,
    build.page,
  )
  stopOnSignals(server, {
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

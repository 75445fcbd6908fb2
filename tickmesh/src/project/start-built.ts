/** Serves a built game and its page in this process, until a signal stops it. */
import { type ServeOptions, type Server, stopOnSignals } from '@tickmesh/server/authors'
import type { InnerOptions } from '@tickmesh/server/internal'
import { framedBy } from '../static-page/page-headers.ts'
import { servePage } from '../static-page/static-files.ts'
import { type BuiltFolders, builtFolders, loadBuiltGame, startOptions } from './built-game.ts'
import { serveGame } from './serve-game.ts'

export interface Start {
  /** The flags of `tickmesh start`. */
  readonly args: readonly string[]
  readonly build?: BuiltFolders
  /** Replaces the reading of flags and variables. Gets the options of `src/server.ts`. */
  readonly settings?: (own: ServeOptions) => InnerOptions | Promise<InnerOptions>
}

export async function startBuilt({ args, build = builtFolders(), settings }: Start): Promise<Server> {
  process.env.NODE_ENV ??= 'production'
  // Errors then name the author's files and lines.
  process.setSourceMapsEnabled(true)
  const module = await loadBuiltGame(build)
  const options: InnerOptions = (await settings?.(module.options)) ?? startOptions(module.options, args, process.env)
  const hasOtherHosts = options.cluster !== undefined && options.sharedPort === undefined
  const page = framedBy({ cluster: hasOtherHosts, ...module.page }, options.frameAncestors)
  if (options.handleRequest !== undefined && options.frameAncestors !== undefined)
    console.warn(
      '--frame-ancestors has no effect, because your own handleRequest serves the page. Send the header there.',
    )
  const handleRequest = options.handleRequest ?? servePage(build.page, page)
  const server = await serveGame({ ...module, options }, { handleRequest })
  stopOnSignals(server, {
    onStopping() {
      if (server.stats.players > 0) console.log(stoppingText(server.drainMs))
    },
  })
  return server
}

export function stoppingText(drainMs: number): string {
  return `Players may finish for up to ${Math.ceil(drainMs / 1000)} s. Press Ctrl-C again to stop at once.`
}

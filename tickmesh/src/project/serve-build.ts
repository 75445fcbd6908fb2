/** Lets a program of the author's own serve the built game, with all that `tickmesh start` gives it. */

import type { ServeOptions, Server } from '@tickmesh/server'
import type { InnerOptions, WithRoutes } from '@tickmesh/server/internal'
import { handlerBeforePage } from '../static-page/handler-before-page.ts'
import { framedBy } from '../static-page/page-headers.ts'
import { servePage } from '../static-page/static-files.ts'
import type { GameModule } from './game-module.ts'
import { loadBuiltGame, servedPage, startOptions } from './load-built-game.ts'
import { checkDataPaths } from './public-folder-guard.ts'
import { serveGame } from './serve-game.ts'

export interface ServeBuildOptions extends ServeOptions, WithRoutes {
  /** Flags of `tickmesh start` that set options of `serve`, usually `process.argv.slice(2)`. None by default. */
  readonly args?: readonly string[]
}

/**
 * Serves the game that `tickmesh build` has written to `dist`, as `tickmesh start` does: with its build name, client,
 * bots, `routes`, `options` and `.env` files.
 *
 *     const server = await serveBuild({ attachTo: app.listen(8080) })
 *     app.use('/play', server.answerPage)
 *
 * The given options replace those of `src/server.ts`. Flags and variables replace both.
 */
export async function serveBuild({ args = [], routes, ...given }: ServeBuildOptions = {}): Promise<Server> {
  const module = await loadBuiltGame()
  // A built game runs without the checks of development, unless NODE_ENV asks for them.
  const development = (process.env.NODE_ENV ?? 'production') !== 'production'
  const options = startOptions({ development, ...module.options, ...given }, args, process.env)
  return serveWithPage({ ...module, routes: routes ?? module.routes }, options, servedPage())
}

/** `options` replace those of the module. `folder` has the built page, unless another host serves it. */
export function serveWithPage(module: GameModule, options: InnerOptions, folder: string | undefined): Promise<Server> {
  checkDataPaths(options)
  const hasOtherHosts = options.cluster !== undefined && options.sharedPort === undefined
  const page = framedBy({ cluster: hasOtherHosts, ...module.page }, options.frameAncestors)
  const own = options.handleRequest
  if (own !== undefined && own.length < 3 && folder !== undefined)
    console.warn(
      'handleRequest has no parameter `next`, so it must serve the page and its headers itself. Call next() for requests that are not yours, or export `routes` instead.',
    )
  if (own !== undefined && options.frameAncestors !== undefined)
    console.warn('--frame-ancestors has no effect on files that your own handleRequest serves. Send the header there.')
  const all: InnerOptions = { ...options, isRtcOptional: module.options.webrtc === 'auto' }
  const handleRequest = folder === undefined ? own : handlerBeforePage(own, () => servePage(folder, page))
  return serveGame({ ...module, options: all }, handleRequest === undefined ? {} : { handleRequest })
}
